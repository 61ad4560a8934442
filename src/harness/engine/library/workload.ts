import type { HistoryEvent } from '../../../instruments/check/history/history.ts';
import { nextFraction, nextInteger } from '../../../core/common/random.ts';
import type { TestRun } from '../test-run.ts';
import { plural } from '../../../shared/text/plural.ts';
import { Bank, describeChanges, TestMirror } from './mirror.ts';
import { Caller } from './caller.ts';
import type { Lock } from '../../../tab/index.ts';

const PROBE_MS = 250;

export interface Holding {
  readonly member: string;
  readonly name: string;
  readonly mode: Lock['mode'];
  /** The holder works until this returns true, or until it loses the lock. */
  isDone(heldForMs: number): boolean;
}

/**
 * Requests a lock, writes under it, and holds it for a while. The history records the lock as held until the last probe
 * that found its signal not aborted, so the checker can detect two tabs that both believe they hold it. Returns whether
 * the lock was granted.
 */
async function holdLock(caller: Caller, holding: Holding): Promise<boolean> {
  const { member, name, mode } = holding;
  const { recorder, releases, run } = caller;
  const turn = caller.uniqueName();
  const id = name + turn;
  const request = { f: 'acquire', key: name, value: { mode, ifAvailable: false, steal: false } } as const;
  let heldAt = performance.now();
  recorder.record('invoke', request);
  const response = await caller.call(member, 'acquire', id, name, mode);
  const token = response.outcome === 'ok' ? response.value : null;
  // A grant that the client never saw can be recorded as a failure, because it only delays other clients.
  recorder.record(token === null ? 'fail' : 'ok', request, { value: token });
  if (token === null) return false;

  const grantedAt = performance.now();
  const then = [{ put: name, value: turn }];
  const written = await caller.transact(member, { if: [{ lock: name, token }], then, else: [] });
  const isHeld = async (call: 'holds' | 'end'): Promise<boolean> => {
    const calledAt = performance.now();
    const found = await caller.call(member, call, id);
    if (found.outcome !== 'ok' || !found.value) return false;
    heldAt = calledAt;
    return true;
  };
  while (!holding.isDone(performance.now() - grantedAt) && (await isHeld('holds'))) await run.nap(PROBE_MS);
  // If the write's outcome is unknown, it may still be applied under the lock, so record `lose` instead of `release`.
  const isReleased = (await isHeld('end')) && written.outcome !== 'unknown';
  const ending = { f: isReleased ? 'release' : 'lose', key: name, value: token } as const;
  releases.record('invoke', ending, {}, heldAt);
  releases.record(isReleased ? 'ok' : 'info', ending);
  return true;
}

const TELLERS = 2;
const LOCKS = 2;
const HOLDERS = 3;
const THINK_MS = 250;
const WATCH_POLL_MS = 600;
/** Most holders keep a lock briefly. The others keep it through a fault or two. */
const HOLD_MS = { short: [0, 400], long: [3000, 12_000] } as const;
/** The recovery timeout: several times as long as it takes to expire a killed tab's lease and elect a leader. */
const RECOVERY_MS = 60_000;

/** Clients that make the calls of an app: single keys, transactions, watches and locks. */
export class LibraryWorkload {
  readonly #history: HistoryEvent[] = [];
  readonly #bank: Bank;
  readonly #locks: readonly string[];
  readonly #mirrors: readonly TestMirror[];
  readonly #loops: Promise<void>[] = [];
  #grants = 0;
  #isStopped = false;

  constructor(private readonly run: TestRun) {
    this.#bank = new Bank(run.key('account/'));
    for (const number of this.#bank.keys.keys()) run.key(`account/${number + 1}`);
    this.#locks = Array.from({ length: LOCKS }, (_, number) => run.key(`lock-${number + 1}`));
    this.#mirrors = run.members.map((member) => {
      const mirror = new TestMirror(this.#caller(`watcher at ${member}`), this.#bank);
      this.#repeat(WATCH_POLL_MS, () => mirror.update(member));
      return mirror;
    });
    this.#start('teller', TELLERS, (caller) => this.#bank.transfer(caller));
    this.#start('holder', HOLDERS, (caller) => this.#hold(caller));
    this.#start('writer', 1, (caller) => this.#useKey(caller));
  }

  /** The events that are not in the run's history yet. */
  get history(): readonly HistoryEvent[] {
    return this.#history;
  }

  /** Stops the clients and merges their history into the run's. Rejects if a watch has broken its guarantees. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.allSettled(this.#loops);
    this.run.addHistory(this.#history.splice(0));
    await Promise.all(this.#loops);
  }

  /** Call this after `stop`, once all faults have ended. Every lock must be free, and every mirror must catch up. */
  async finish(): Promise<void> {
    const { run } = this;
    const transfers = this.#bank.applied.size;
    const grants = this.#grants;
    const caller = this.#caller('last caller');
    try {
      for (const name of this.#locks)
        await this.#eventually(`the lock ${name} is not granted`, () =>
          holdLock(caller, { member: run.pick(run.members), name, mode: 'exclusive', isDone: () => true }),
        );
      // Make one more change, which reveals whether a watch missed the previous one.
      await this.#eventually('no transaction is applied', async () => {
        await this.#bank.transfer(caller);
        return this.#bank.applied.size > transfers;
      });
      for (const mirror of this.#mirrors) {
        await this.#eventually('a watch does not catch up with the accounts', async () => {
          await mirror.update('');
          const entries = await this.#bank.read(caller, run.pick(run.members));
          return entries !== null && describeChanges(entries) === mirror.content;
        });
        mirror.checkAgainstWriters();
      }
    } finally {
      run.addHistory(this.#history.splice(0));
    }
    const batches = this.#mirrors.reduce((sum, { batches: { length } }) => sum + length, 0);
    run.step(
      `library calls: ${plural(transfers, 'transaction')}, ${plural(grants, 'lock')}, ${plural(batches, 'watch batch', 'watch batches')}`,
    );
    // Require progress only with the default faults, because a custom selection may prevent all progress.
    if (run.options.faults.length === 0)
      this.run.need(transfers > 0 && grants > 0, 'no transaction or no lock succeeded during the faults');
  }

  async endWatches(): Promise<void> {
    await Promise.all(this.#mirrors.map((mirror) => mirror.end()));
  }

  #caller(name: string): Caller {
    return new Caller(this.run, name, this.#history);
  }

  #start(role: string, count: number, act: (caller: Caller) => Promise<void>): void {
    for (let number = 1; number <= count; number += 1) {
      const caller = this.#caller(`${role} ${number}`);
      this.#repeat(THINK_MS, () => act(caller));
    }
  }

  get #isOver(): boolean {
    return this.#isStopped || this.run.signal.aborted;
  }

  #repeat(pauseMs: number, act: () => Promise<void>): void {
    const loop = async (): Promise<void> => {
      while (!this.#isOver) {
        await act();
        await this.run.nap(nextInteger(this.run.random, 0, 2 * pauseMs));
      }
    };
    const running = loop();
    running.catch(() => undefined); // `stop` reports the error
    this.#loops.push(running);
  }

  async #hold(caller: Caller): Promise<void> {
    const { run } = this;
    const [min, max] = nextFraction(run.random) < 0.1 ? HOLD_MS.long : HOLD_MS.short;
    const forMs = nextInteger(run.random, min, max);
    const isGranted = await holdLock(caller, {
      member: run.pick(run.members),
      name: run.pick(this.#locks),
      mode: nextFraction(run.random) < 0.25 ? 'shared' : 'exclusive',
      isDone: (heldForMs) => heldForMs >= forMs || this.#isOver,
    });
    if (isGranted) this.#grants += 1;
  }

  /** Puts or deletes a key at one tab, and gets it at another. */
  async #useKey(caller: Caller): Promise<void> {
    const { run } = this;
    const key = run.key('single');
    const value = nextFraction(run.random) < 0.1 ? null : caller.uniqueName();
    await caller.recorded(
      { f: 'put', key, value },
      () => caller.call(run.pick(run.members), 'put', key, value),
      () => ({}),
    );
    await caller.recorded(
      { f: 'get', key, value: null },
      () => caller.call(run.pick(run.members), 'get', key),
      (entry) => ({ value: entry?.value ?? null }),
    );
  }

  async #eventually(otherwise: string, attempt: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + RECOVERY_MS;
    while (!(await attempt())) {
      this.run.expectInTime(performance.now() < deadline, `${otherwise}, although all faults have ended`);
      await this.run.pause(THINK_MS);
    }
  }
}
