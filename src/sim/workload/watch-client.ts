import type { KeyChange, Shared } from '../../tab/index.ts';
import type { App } from './app.ts';
import { describeKeys } from './oracle.ts';

/** The size of a room's history, as the manual states it. */
const HISTORY_CHARS = 262_144;

const describe = (changes: readonly KeyChange<string>[]): string =>
  changes.map(({ revision, key, previous, value }) => `${revision}:${key}:${previous}>${value}`).join(' ');

interface WatchConditions {
  /** True if some writes in this run are too large for the cluster's change history. */
  readonly hasBulk?: boolean;
  /** Whether a guest has resumed the watch over another connection. */
  readonly hasResumed?: () => boolean;
  /** The revision of a guest's invitation. The guest may not replay earlier changes. */
  readonly grantedAt?: number;
}

/** Builds a mirror from one watch, and compares each change with the log. */
export class WatchClient {
  readonly #mirror = new Map<string, string | null>();
  readonly #end = new AbortController();
  readonly #startedAt: number;
  #hasEnded = false;

  /** A `prefix` that ends in a digit is a single key. */
  constructor(
    private readonly app: App<Pick<Shared, 'watch'>>,
    private readonly prefix: string,
    private readonly conditions: WatchConditions = {},
  ) {
    this.#startedAt = app.referee.time.now;
    app.referee.finalChecks.push(() => this.#checkEnd());
    if (app.chance(0.4)) void app.pause([0, 20_000]).then(() => this.#end.abort());
  }

  async run(): Promise<void> {
    const { app } = this;
    try {
      await (app.chance(0.5) || app.referee.oracle.changes.length === 0
        ? this.#readBatches()
        : this.#readChanges());
      app.referee.check(
        app.isClosed || this.#end.signal.aborted,
        'watch',
        `a watch of ${app.name} has ended`,
      );
    } catch (error) {
      const known = app.documented(`${app.name}: watch`, error);
      app.referee.check(app.isFinal(known), 'watch', `a watch of ${app.name} threw: ${known.message}`);
    }
    this.#hasEnded = true;
  }

  get #scope(): { key: string } | { prefix: string } {
    return /\d$/.test(this.prefix) ? { key: this.prefix } : { prefix: this.prefix };
  }

  async #readBatches(): Promise<void> {
    const { cluster, referee } = this.app;
    const { oracle } = referee;
    const options = { batch: true, previous: true, signal: this.#end.signal } as const;
    const committed = oracle.changes.at(-1)?.revision ?? 0;
    let reached: number | null = null;
    for await (const { type, revision, changes } of cluster.watch(this.#scope, options)) {
      referee.note(`watched ${type}`, `${this.app.name} ${revision}`);
      referee.check(
        revision > (reached ?? -1),
        'watch',
        `${this.app.name} went from ${reached} to ${revision}`,
      );
      if (type === 'state') {
        // A cluster without revisions reports 0.
        const isCurrent = revision >= committed || committed < oracle.revisionsFrom;
        if (reached !== null) this.#onMissed(reached, revision);
        else
          referee.check(isCurrent, 'watch', `${this.app.name} started at ${revision}, before ${committed}`);
        this.#mirror.clear();
      } else {
        this.#compare(describe(changes), describe(oracle.between(this.prefix, revision, revision)));
        this.#compare('', describe(oracle.between(this.prefix, (reached ?? 0) + 1, revision - 1)));
      }
      for (const { key, value } of changes) this.#mirror.set(key, value);
      this.#compare(describeKeys(this.#mirror), describeKeys(oracle.at(revision).values, this.prefix));
      reached = revision;
      if (this.app.chance(0.03)) await this.app.pause([1, 1500]);
    }
  }

  /** Resumes with a mirror of an earlier revision, as a reloaded tab does. */
  async #readChanges(): Promise<void> {
    const { cluster, referee } = this.app;
    const { oracle } = referee;
    // The history starts with the first change that has a revision.
    const first = Math.max(oracle.changes[0]?.revision ?? oracle.latest.revision, oracle.revisionsFrom);
    // Often start at the latest revision, which the tab's node may not have yet.
    let reached = referee.time.draw([
      this.app.chance(0.5) ? first : oracle.latest.revision,
      oracle.latest.revision,
    ]);
    for (const [key, value] of oracle.at(reached).values) this.#mirror.set(key, value);
    let expected: KeyChange<string>[] = [];
    let delivered = reached;
    let stateAt = 0;
    let isFirst = true;
    const onMissed = (revision: number, keys: readonly string[]): void => {
      this.#onMissed(delivered, revision, isFirst);
      for (const key of this.#mirror.keys()) if (!keys.includes(key)) this.#mirror.delete(key);
      reached = revision;
      delivered = revision;
      stateAt = revision;
      expected = [];
    };
    const options = { previous: true, signal: this.#end.signal, onMissed };
    for await (const change of cluster.watch({ ...this.#scope, from: reached + 1 }, options)) {
      isFirst = false;
      this.#mirror.set(change.key, change.value);
      if (change.revision <= stateAt) continue;
      delivered = change.revision;
      expected.push(...oracle.between(this.prefix, reached + 1));
      reached = oracle.latest.revision;
      this.#compare(describe([change]), describe(expected.splice(0, 1)));
      if (this.app.chance(0.03)) await this.app.pause([1, 1500]);
    }
  }

  /** Checks that the watch had a valid reason to skip from the revision `delivered` to `revision`. */
  #onMissed(delivered: number, revision: number, isFromThePast = false): void {
    const { referee, name } = this.app;
    referee.note('watch missed', name);
    const { hasBulk = false, hasResumed, grantedAt = 0 } = this.conditions;
    if (referee.oracle.between(this.prefix, delivered + 1, grantedAt).length > 0) return;
    const { historyChanges = Infinity } = referee.limits;
    const skipped = referee.oracle.between('', delivered + 1, revision);
    if (hasResumed?.() === true && skipped.length > historyChanges) return;
    const skippedChars = skipped.reduce(
      (sum, { key, value, previous }) => sum + key.length + (value?.length ?? 0) + (previous?.length ?? 0),
      0,
    );
    if ((isFromThePast || hasResumed?.() === true) && skippedChars > HISTORY_CHARS) return;
    const isHistoryShort = hasBulk || historyChanges < Infinity;
    const isExcused = isHistoryShort && (isFromThePast || !referee.isCalmSince(this.#startedAt));
    referee.check(isExcused, 'watch', `${name} kept up, but missed changes`);
  }

  #compare(found: string, expected: string): void {
    this.app.referee.check(found === expected, 'watch', `${this.app.name} got "${found}", not "${expected}"`);
  }

  #checkEnd(): void {
    const { referee, page, name, isClosed } = this.app;
    if (this.#hasEnded || !page.isAlive) return;
    referee.check(!isClosed && !this.#end.signal.aborted, 'settles', `a watch of ${name} does not end`);
    const [found, state] = [this.#mirror, referee.oracle.latest.values].map((keys) =>
      describeKeys(keys, this.prefix),
    );
    referee.note('mirror checked');
    referee.check(found === state, 'mirror', `${name} has "${found}", not "${state}"`);
  }
}
