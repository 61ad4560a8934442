import { withActions, type Actions, type ActionScope } from '../../../src/rooms/library/actions/index.ts';
import type { Cluster } from '../../../src/rooms/library/index.ts';
import type { TabNetwork } from '../../../src/rooms/simulated-browser/network.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import type { Referee } from '../../../src/sim/workload/referee.ts';

export const TIMER_BLOCKS = 'timer blocks';

const OPTIONS = { app: 'sim', signaling: '/signaling' };
const LOOP = 'loop';
const SETTLING_MS = 15_000;
/** Users replace three blocked pages within this time, and the remaining timers then fire. */
const TROUBLE_MS = 90_000;
/** A trial's commits and its action take at most this long together. */
const TRIAL_MS = 1500;
const LIMIT_MS = 600_000;

type Tx = ActionScope<string>;
type Rules = ReturnType<BlockedRoom['rulesOf']>;

interface Member {
  readonly cluster: Cluster;
  readonly actions: Actions<Rules, string>;
}

/**
 * A scenario in which one timer's action never returns, and the users replace each page that it blocks. In half of the
 * runs, another page crashes meanwhile. This room has its own network, because no other workload can run in a blocked
 * page.
 */
export class BlockedRoom {
  readonly #members = new Map<SimTab, Member>();
  readonly #failed = new Set<string>();
  /** When each timer's action last started. */
  readonly #rangAt = new Map<string, number>();
  /** When the users closed a blocked page whose node was still running, which can cut off the next executor. */
  readonly #cutsAt: number[] = [];
  #keeper: SimTab['browser'] | null = null;
  #invitation = '';
  #blocks = 0;
  #crashes = 0;

  constructor(
    private readonly referee: Pick<Referee, 'note' | 'check'>,
    private readonly network: TabNetwork,
  ) {}

  play(): Promise<void> {
    this.referee.note(TIMER_BLOCKS);
    return this.network.time.run(this.#play(), LIMIT_MS);
  }

  rulesOf(tab: SimTab) {
    const { time } = this.network;
    return {
      set(tx: Tx, ids: string[], stepMs: number): void {
        for (const [place, id] of ids.entries())
          tx.schedule(id, { action: 'ring', args: [id], at: tx.now + 1000 + place * stepMs });
      },
      ring: async (tx: Tx, id: string): Promise<void> => {
        this.#rangAt.set(id, time.now);
        if (id === LOOP) await this.#block(tab);
        await tab.page.sleep(time.draw([0, 300]));
        tx.put(id, `${(await tx.get(id))?.value ?? ''}rang`);
      },
    };
  }

  async #play(): Promise<void> {
    const { time } = this.network;
    const creator = this.network.openTab();
    if (time.draw([0, 2]) === 0) this.#keeper = creator.browser;
    await this.#open(creator);
    for (let left = time.draw([0, 3]); left > 0; left -= 1) await this.#open(this.network.openTab());
    await time.sleep(SETTLING_MS);

    const healthy = Array.from({ length: time.draw([0, 5]) }, (_, at) => `healthy ${at}`);
    const ids = healthy.toSpliced(time.draw([0, healthy.length]), 0, LOOP);
    await this.#members.get(creator)?.actions.run('set', ids, time.draw([0, 1]) * time.draw([1, 2000]));
    if (time.draw([0, 1]) === 0) time.after(time.draw([0, 12_000]), () => this.#crash());
    await time.sleep(TROUBLE_MS);
    await this.#check(healthy);
  }

  async #check(healthy: readonly string[]): Promise<void> {
    const check = (holds: boolean, detail: string): void => this.referee.check(holds, 'blocks', detail);
    // Allow one more blocked page per crash, because the crashed page may have been the only one that knew about the
    // first blocked executor.
    const isOver = this.#blocks <= 2 + this.#crashes;
    check(isOver, `the timer has blocked ${this.#blocks} pages`);
    check(this.#failed.has(LOOP), 'no tab has learned that the timer has failed');
    if (!isOver) return;
    for (const { cluster, actions } of this.#members.values()) {
      await actions
        .run('set', [], 0)
        .catch((error: unknown) => check(false, `a call failed with ${String(error)}`));
      for (const id of healthy) {
        const value = (await cluster.get(id))?.value;
        const isRight = this.#failed.has(id) ? value === undefined && this.#mayFail(id) : value === 'rang';
        check(isRight, `${id} has left "${value}", and the failed timers are ${[...this.#failed].join()}`);
      }
    }
  }

  /** To the next executor, one that lost its quorum during a trial looks like one that crashed. */
  #mayFail(id: string): boolean {
    const rangAt = this.#rangAt.get(id) ?? Infinity;
    return this.#crashes > 0 || this.#cutsAt.some((cutAt) => Math.abs(cutAt - rangAt) <= TRIAL_MS);
  }

  /** Simulates an infinite loop by freezing the page. Half of the time, the whole device hangs, including its node. */
  #block(tab: SimTab): Promise<never> {
    const { time } = this.network;
    this.#blocks += 1;
    this.referee.note('fault', 'a timer blocks its page');
    tab.page.freeze();
    const hasHung = time.draw([0, 1]) === 0;
    if (hasHung) tab.browser.sleep();
    this.#members.delete(tab);
    time.after(time.draw([2000, 20_000]), () => {
      if (!hasHung) this.#cutsAt.push(time.now);
      this.#replace(tab);
    });
    return new Promise(() => undefined);
  }

  #crash(): void {
    const tabs = [...this.#members.keys()];
    const tab = tabs[this.network.time.draw([0, tabs.length])];
    if (tab === undefined) return;
    this.#crashes += 1;
    this.referee.note('fault', 'a page crashes beside the timers');
    this.#members.delete(tab);
    this.#replace(tab);
  }

  #replace(tab: SimTab): void {
    tab.close();
    tab.browser.wake();
    void this.#open(this.network.openTab(tab.browser));
  }

  async #open(tab: SimTab): Promise<void> {
    const keeper = tab.browser === this.#keeper;
    const cluster = await tab.openCluster({ ...OPTIONS, invitation: this.#invitation, keeper });
    this.#invitation = cluster.invitation;
    const actions = withActions(cluster, {
      version: 1,
      actions: this.rulesOf(tab),
      onTimerError: (_error, { timer }) => void this.#failed.add(timer),
    });
    this.#members.set(tab, { cluster, actions });
  }
}
