import { ClusterError, type Cluster, type Entry } from '../../../src/rooms/library/index.ts';
import type { App } from '../../../src/sim/workload/app.ts';
import { PresenceClient } from './presence-client.ts';
import { checkViewStart } from './view-start.ts';

const PURSES = 'purse/';
const PURSE_COUNT = 4;
const PAIR = 'pair/';
const COUNTER = 'counter';
const PEOPLE = 'people';
const TIMEOUT_MS = 20_000;

/** The number of counter increments across all tabs. */
export interface Tally {
  /** `certain` counts the increments that have succeeded. `possible` also counts those that may have. */
  certain: number;
  possible: number;
}

/** Sums the balances. The total must always be 0, because each purse starts at 0 and transfers only move money. */
const sumOf = (entries: readonly Pick<Entry<string>, 'key' | 'value'>[]): number =>
  entries.filter(({ key }) => key.startsWith(PURSES)).reduce((sum, { value }) => sum + Number(value), 0);

/** Uses the calls that are built on transactions and watches: updates, views, presence, prefixes and backups. */
export class BankClient {
  readonly #purses;

  constructor(
    private readonly app: App<Cluster>,
    private readonly tally: Tally,
  ) {
    const { cluster, referee } = app;
    this.#purses = cluster.live({ prefix: PURSES });
    checkViewStart(app, this.#purses, (key) => key.startsWith(PURSES));
    this.#purses.subscribe(({ entries, revision }) => {
      referee.check(sumOf(entries) === 0, 'sum', `${app.name} sees ${sumOf(entries)} at ${revision}`);
      referee.checkEntries(app.name, entries);
    });
    cluster
      .live({ prefix: PAIR })
      .subscribe(({ entries: { length }, revision }) =>
        referee.check(length !== 1, 'sum', `${app.name} sees half of a pair at ${revision}`),
      );
    const acts = [
      () => this.#transfer(),
      () => this.#count(),
      () => this.#togglePair(),
      () => this.#export(),
    ];
    app.keepCalling([1, 4000], () => acts[app.chance(0.5) ? 0 : referee.time.draw([1, 3])]?.());
    const onError = (error: unknown): void => void app.documented(`${app.name}: presence`, error);
    const people = new PresenceClient(app, PEOPLE, () => app.uniqueName(), onError);
    referee.finalChecks.push(() => {
      const { stale, error } = this.#purses.getSnapshot();
      referee.check(!stale || !app.isOpen || error !== null, 'stale', `the view of ${app.name} stays stale`);
    });
    referee.finalChecks.push(() => people.check('presence'));
  }

  async #transfer(): Promise<void> {
    const { app } = this;
    const first = app.referee.time.draw([1, PURSE_COUNT]);
    const keys = [first, (first % PURSE_COUNT) + 1].map((number) => `${PURSES}${number}`);
    const transfer = app.cluster.runTransaction(
      async (tx) => {
        for (const [at, key] of keys.entries()) {
          const value = Number((await tx.get(key))?.value ?? 0) + (at === 0 ? -1 : 1);
          if (value === 0) tx.delete(key);
          else tx.put(key, String(value));
        }
      },
      { timeoutMs: TIMEOUT_MS },
    );
    await app.call('transfer', transfer, TIMEOUT_MS);
  }

  async #count(): Promise<void> {
    const { app, tally } = this;
    const { cluster, referee } = app;
    const view = cluster.live({ key: COUNTER });
    checkViewStart(app, view, (key) => key === COUNTER);
    const calledAt = referee.time.now;
    tally.possible += 1;
    // Sometimes use a short timeout, so that it expires during the read, the commit, or the backoff after a conflict.
    const timeoutMs = app.chance(0.25) ? referee.time.draw([1, 400]) : TIMEOUT_MS;
    const update = cluster.update(COUNTER, (count = '0') => String(Number(count) + 1), { timeoutMs });
    const result = await app.call('update', update, timeoutMs);
    const shown = Number(view.getSnapshot().entries[0]?.value ?? 0);
    view.close();
    if (result instanceof ClusterError) {
      if (result.outcome === 'failed') tally.possible -= 1;
      return;
    }
    tally.certain += 1;
    // The view must show the tab's own write, unless the node may have closed or been cut off just after the commit.
    const isShown = shown >= Number(result.value) || !app.isOpen || !referee.isCalmSince(calledAt);
    referee.check(isShown, 'ownWrites', `${app.name} has written ${result.value}, but sees ${shown}`);
    referee.finalChecks.push(() => {
      const count = Number(referee.oracle.latest.values.get(COUNTER));
      const detail = `the counter is ${count} after ${tally.certain} to ${tally.possible} increments`;
      referee.check(count >= tally.certain && count <= tally.possible, 'outcome', detail);
    });
  }

  async #togglePair(): Promise<void> {
    const { app } = this;
    const then = ['left', 'right'].map((side) => ({ put: `${PAIR}${side}`, value: 'yes' }));
    await app.call(
      'pair',
      app.chance(0.5) ? app.cluster.transact({ then }) : app.cluster.delete({ prefix: PAIR }),
    );
  }

  /**
   * Exports a backup and checks it. Reading the blob takes real time, so it is not awaited, which keeps the run
   * deterministic.
   */
  async #export(): Promise<void> {
    const { app } = this;
    const file = await app.call('export', app.cluster.export(), { idleMs: TIMEOUT_MS });
    if (file instanceof ClusterError) return;
    void file.text().then((text) => {
      const lines = text.trimEnd().split('\n').slice(1, -1);
      const entries = lines.map((line) => JSON.parse(line) as Entry<string>);
      const isRight = sumOf(entries) === 0 && !entries.some(({ key }) => key.startsWith(PEOPLE));
      app.referee.finalChecks.push(() =>
        app.referee.check(isRight, 'sum', `a backup of ${app.name} is wrong`),
      );
    });
  }
}
