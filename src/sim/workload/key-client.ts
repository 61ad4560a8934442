import { ClusterError, type Change, type TransactionResult } from '../../tab/index.ts';
import type { App } from './app.ts';
import { describeKeys, type Version } from './oracle.ts';

export const KEYS = 'key/';
const KEY_COUNT = 4;

/** The log positions at which a call may have taken effect. */
interface Effect {
  readonly what: string;
  readonly isWrite: boolean;
  /** The possible revisions in ascending order, or null if the call has not succeeded. */
  revisions: number[] | null;
}

/** Reads and writes keys. It checks that each outcome is true, and that the log has the calls in their order. */
export class KeyClient {
  readonly #effects: Effect[] = [];

  constructor(private readonly app: App) {
    app.referee.finalChecks.push(() => this.#checkOrder());
  }

  /** Makes several calls without awaiting them. */
  burst(): void {
    for (let left = this.app.referee.time.draw([1, 6]); left > 0; left -= 1) void this.call(true);
  }

  /** In a burst, some calls have a short timeout, and transactions change two keys. */
  async call(isInBurst = false): Promise<void> {
    const { app } = this;
    const { cluster, referee } = app;
    const key = `${KEYS}${referee.time.draw([1, KEY_COUNT])}`;
    const value = app.uniqueName();
    const ephemeral = app.chance(0.2);
    const timeoutMs = isInBurst && app.chance(0.1) ? referee.time.draw([1, 300]) : 5000;
    const options = { timeoutMs };
    if (app.chance(0.35)) {
      const prefix = app.chance(0.5) ? key : KEYS;
      const read =
        prefix === key
          ? cluster.get(key, options).then((entry) => (entry ? [entry] : []))
          : cluster.entries({ prefix }, options);
      return this.#read(
        prefix,
        read.then((entries) => {
          referee.checkEntries(app.name, entries);
          return describeKeys(entries.map((entry) => [entry.key, entry.value]));
        }),
        timeoutMs,
      );
    }
    if (app.chance(0.2)) return this.#write(key, null, cluster.delete(key, options), timeoutMs);
    if (app.chance(0.5))
      return this.#write(key, value, cluster.put(key, value, { ephemeral, timeoutMs }), timeoutMs);
    const then: Change<string>[] = [{ put: key, value, ephemeral }];
    if (isInBurst) then.unshift({ put: `${KEYS}last`, value: `${value}!` });
    const { value: expected = null, modified = 0, version = 0 } = referee.oracle.items.get(key) ?? {};
    const kind = this.#effects.length % 3;
    if (kind === 0)
      return this.#write(
        key,
        value,
        cluster.transact({ if: [{ key, value: expected }], then }, options),
        timeoutMs,
      );
    const condition = kind === 1 ? { key, revision: modified } : { key, version };
    const otherwise = `else/${key}`;
    const transaction = { if: [condition], then, else: [{ put: otherwise, value }] };
    return this.#write(key, value, cluster.transact(transaction, options), timeoutMs, otherwise);
  }

  async #read(prefix: string, read: Promise<string>, timeoutMs: number): Promise<void> {
    const { oracle } = this.app.referee;
    const effect = this.#begin(`read ${prefix}`, false);
    const first = oracle.versions.length - 1;
    const found = await this.app.call(effect.what, read, timeoutMs);
    if (found instanceof ClusterError) return;
    const fits = ({ values }: Version): boolean => describeKeys(values, prefix) === found;
    effect.revisions = oracle.versions
      .slice(first)
      .filter(fits)
      .map(({ revision }) => revision);
  }

  /** `otherwise`: the key that gets the value if a condition does not hold. */
  async #write(
    key: string,
    value: string | null,
    write: Promise<Partial<TransactionResult>>,
    timeoutMs: number,
    otherwise?: string,
  ): Promise<void> {
    const { referee } = this.app;
    const effect = this.#begin(`write ${key}=${value}`, true);
    const result = await this.app.call(effect.what, write, timeoutMs);
    if (!(result instanceof ClusterError)) effect.revisions = [result.revision ?? 0];
    referee.finalChecks.push(() => {
      const found = referee.oracle.changes
        .filter((change) => value !== null && change.value === value)
        .map((change) => `${change.key} at ${change.revision}`);
      let isTrue: boolean;
      if (result instanceof ClusterError) isTrue = found.length <= Number(result.outcome === 'unknown');
      else if (value === null) isTrue = !referee.oracle.at(result.revision ?? 0).values.has(key);
      else {
        const written = result.applied === false ? otherwise : key;
        isTrue = found.join() === (written === undefined ? '' : `${written} at ${result.revision}`);
      }
      referee.check(
        isTrue,
        'outcome',
        `${effect.what} returned ${JSON.stringify(result)}, but the log has [${found.join()}]`,
      );
    });
  }

  #begin(what: string, isWrite: boolean): Effect {
    const effect = { what: `${what} (call ${this.#effects.length + 1})`, isWrite, revisions: null };
    this.#effects.push(effect);
    return effect;
  }

  /**
   * Checks that the calls took effect in call order, by assigning each its earliest possible revision. If this greedy
   * assignment fails, no other can succeed.
   */
  #checkOrder(): void {
    let reached = 0;
    for (const { what, isWrite, revisions } of this.#effects) {
      if (revisions === null) continue;
      const found = revisions.find((revision) => revision >= reached + Number(isWrite));
      const detail = `${this.app.name}: ${what} matches revisions [${revisions.join()}], but an earlier call is at ${reached}`;
      this.app.referee.check(found !== undefined, 'order', detail);
      reached = found ?? reached;
    }
  }
}

/** Holds an ephemeral key to keep the tab's lease alive, so that lease expiry cannot hide a leaked lock request. */
export async function stayPresent(app: App): Promise<void> {
  const { cluster, referee } = app;
  const key = `here/${app.name}`;
  const isThere = (): boolean => referee.oracle.latest.values.has(key);
  referee.finalChecks.push(() =>
    referee.check(isThere() === app.isOpen, 'ephemeral', `${key} exists: ${isThere()}`),
  );
  let setAt: number | null = null;
  await app.pause([0, 8000]);
  while (app.isOpen) {
    if (!isThere()) {
      referee.check(setAt === null || !referee.isCalmSince(setAt), 'ephemeral', `${key} is gone`);
      const calledAt = referee.time.now;
      const result = await app.call(`put ${key}`, cluster.put(key, 'yes', { ephemeral: true }));
      // A seed with a low limit of pending requests may reject the write without any fault.
      setAt = result instanceof ClusterError ? null : calledAt;
    }
    await app.pause([500, 1000]);
  }
}

/** Writes more at once than the cluster's history holds. One small change of a watched key comes first. */
export async function writeBulk(app: App): Promise<void> {
  const keys = ['bulk/1', 'bulk/2', 'bulk/3', 'bulk/4', 'bulk/5'];
  await app.repeat([5000, 40_000], async () => {
    const then = [
      { put: `${KEYS}last`, value: app.uniqueName() },
      ...keys.map((put) => ({ put, value: 'x'.repeat(55_000) })),
    ];
    await app.call('bulk', app.cluster.transact({ then }));
  });
}
