import type { Cluster, Quorum } from '../../../library/index.ts';
import { TabNetwork } from '../../platform/network.ts';
import type { SimTab } from '../../platform/tab.ts';
import { PEOPLE, planMeeting, SkipBudget, type MeetingChange, type MeetingPlan } from './meeting-plan.ts';

export interface MeetingPolicy {
  readonly quorum: Quorum;
  readonly voters: 3 | 5;
}

export interface MeetingResult {
  /** The total time in which the people present could not write. */
  readonly outageMs: number;
  readonly longestOutageMs: number;
  readonly departures: number;
}

/** The writer pauses this long between two writes. A gap of more than `OUTAGE_MS` between two successes is an outage. */
const WRITE_MS = 100;
const OUTAGE_MS = 250;
const WRITE_TIMEOUT_MS = 1000;
/**
 * How long all voters must be present before the run skips ahead, assuming that nothing changes until the next arrival
 * or departure. It waits because the status shows new voters before the configuration change is complete.
 */
const HEALTHY_MS = 2000;
/**
 * How long the run waits before skipping ahead while a voter is missing: the longest that a leader waits for a silent
 * voter.
 */
const QUIET_MS = 12_000;

interface Guest {
  readonly tab: SimTab;
  /** The tab's cluster, or null while it is opening. */
  cluster: Cluster | null;
}

/**
 * People join and leave at random, each with one tab in a separate browser. The person present for longest keeps
 * writing.
 */
export async function runMeeting(
  seed: number,
  policy: MeetingPolicy,
  durationMs: number,
): Promise<MeetingResult> {
  const meeting = new Meeting(seed, policy, planMeeting(seed, durationMs));
  return meeting.network.time.run(meeting.play(durationMs), 2 * durationMs + 60_000);
}

class Meeting {
  readonly network: TabNetwork;
  readonly #budget: SkipBudget;
  /** The tab of each person. */
  readonly #tabs: SimTab[];
  readonly #present: Guest[] = [];
  #invitation = '';
  #isOver = false;
  /** The offset of the meeting's clock from the tabs' clocks. It grows when time is skipped. */
  #aheadMs = 0;
  /** When the last write succeeded, in meeting time. */
  #writtenAt = 0;
  readonly #result = { outageMs: 0, longestOutageMs: 0, departures: 0 };

  constructor(
    seed: number,
    private readonly policy: MeetingPolicy,
    private readonly plan: MeetingPlan,
  ) {
    this.network = new TabNetwork({ seed });
    this.#budget = new SkipBudget(plan);
    this.#tabs = Array.from({ length: PEOPLE.most }, () => this.network.openTab());
  }

  get #now(): number {
    return this.network.time.now + this.#aheadMs;
  }

  async play(durationMs: number): Promise<MeetingResult> {
    const { time } = this.network;
    for (const person of this.plan.first) await this.#arrive(person);
    while (!this.#isHealthy() || this.#voters().length < PEOPLE.least) await time.sleep(WRITE_MS);
    this.#aheadMs = -time.now;
    const writing = this.#write();
    for (const change of this.plan.changes) {
      await this.#passUntil(change.atMs);
      this.#change(change);
    }
    await this.#passUntil(durationMs);
    this.#isOver = true;
    this.#noteGap();
    await writing;
    return this.#result;
  }

  #change({ person, kind }: MeetingChange): void {
    if (kind === 'arrival') {
      void this.#arrive(person);
      return;
    }
    const at = this.#present.findIndex(({ tab }) => tab === this.#tabs[person]);
    const [guest] = this.#present.splice(at, 1);
    if (kind === 'goodbye') guest?.tab.closeWithGoodbye();
    else guest?.tab.crash();
    this.#result.departures += 1;
  }

  async #arrive(person: number): Promise<void> {
    const tab = this.#tabs[person];
    if (tab === undefined) return;
    const guest: Guest = { tab, cluster: null };
    this.#present.push(guest);
    guest.cluster = await tab.openCluster({
      app: 'meeting',
      signaling: '/signaling',
      invitation: this.#invitation,
      ...this.policy,
    });
    this.#invitation = guest.cluster.invitation;
  }

  async #passUntil(at: number): Promise<void> {
    const start = this.#now;
    const isWritten = (): boolean => this.#now - this.#writtenAt <= OUTAGE_MS;
    let healthySince = start;
    const isQuiet = (): boolean => {
      if (!isWritten() || !this.#isHealthy()) healthySince = this.#now;
      const isSteady = isWritten() || this.#now - this.#writtenAt >= QUIET_MS;
      return this.#now - healthySince >= HEALTHY_MS || (isSteady && this.#now - start >= QUIET_MS);
    };
    while (this.#now < at) {
      const skippedMs = isQuiet() ? this.#budget.take(this.#now, at) : 0;
      if (isWritten()) this.#writtenAt += skippedMs;
      this.#aheadMs += skippedMs;
      if (this.#now < at) await this.network.time.sleep(Math.min(WRITE_MS, Math.ceil(at - this.#now)));
    }
  }

  #voters(): string[] {
    const members = this.#present[0]?.cluster?.status.members ?? [];
    return members.filter(({ kind }) => kind === 'voter').map(({ name }) => name);
  }

  #isHealthy(): boolean {
    const names = this.#present.map(({ cluster }) =>
      cluster?.status.phase === 'ready' ? cluster.status.name : null,
    );
    const voters = this.#voters();
    return (
      !names.includes(null) && voters.length >= PEOPLE.least && voters.every((name) => names.includes(name))
    );
  }

  async #write(): Promise<void> {
    const { time } = this.network;
    while (!this.#isOver) {
      const [writer] = this.#present;
      const state = { isWritten: null as boolean | null };
      writer?.cluster?.put('turn', 'next', { timeoutMs: WRITE_TIMEOUT_MS }).then(
        () => (state.isWritten = true),
        () => (state.isWritten = false),
      );
      // Stop waiting if the writer's tab closes, because its calls then never settle.
      while (state.isWritten === null && writer?.cluster && writer === this.#present[0]) await time.sleep(10);
      if (state.isWritten === true) this.#noteGap();
      await time.sleep(WRITE_MS);
    }
  }

  #noteGap(): void {
    const gapMs = this.#now - this.#writtenAt;
    this.#writtenAt = this.#now;
    if (gapMs <= OUTAGE_MS) return;
    this.#result.outageMs += gapMs - WRITE_MS;
    this.#result.longestOutageMs = Math.max(this.#result.longestOutageMs, gapMs);
  }
}
