import type { NodeStatus } from '../../node/contract.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { AppHandle } from './app-handle.ts';
import { nullIfGone } from './node-calls.ts';
import type { RunOptions } from './node-handle.ts';
import { compareLogs, logEndOf, missingVotes, reachableOf, votersOf } from './votes.ts';

/** Without a leader for this long, the tab's own configuration may be outdated. It then looks into the other copies. */
const SEARCH_AFTER_MS = 2500;
/** Each stand-in holds the whole state in memory. A joint configuration of five voters needs no more. */
const MAX_RUNNING = 6;
/** A stand-in whose vote does not move ends after this time, if the others can do without it. */
const LINGER_MS = 10_000;
/** The pause before a stand-in that has failed starts again. It doubles with each failure. */
const RETRY_MS = { first: 250, most: 30_000 };
const REVIEW_MS = 250;

interface StandInsDeps {
  readonly clock: Clock;
  /** `onChange` is called whenever something of the run has changed. */
  createRun(options: Omit<RunOptions, 'keys'>, onChange: () => void): AppHandle;
}

interface StandIn {
  readonly run: AppHandle;
  readonly startedAt: number;
  isEnding: boolean;
}

/**
 * Runs the members of this browser's closed tabs while the cluster needs their votes (docs/decisions/0049). To Raft, a
 * stand-in is a restart of that member. The member's Web Lock keeps it from running twice.
 */
export class StandIns {
  readonly #running = new Map<string, StandIn>();
  readonly #failures = new Map<string, { readonly retryAt: number; readonly pauseMs: number }>();
  /** The copies that were opened during this outage, and were of no use. */
  readonly #searched = new Set<string>();
  #host: NodeStatus | null = null;
  #leaderlessSince: number | null = null;
  #cancel: (() => void) | null = null;
  isClosed = false;

  constructor(private readonly deps: StandInsDeps) {}

  get members(): string[] {
    return [...this.#running.keys()];
  }

  /** This browser has copies that may still bring the quorum back. */
  get isSearching(): boolean {
    const isStarting = [...this.#running.values()].some(({ run }) => run.status === null);
    return isStarting || this.#available().some((member) => !this.#searched.has(member));
  }

  /** `host` is the status of this tab's own node. Null: it does not run now. */
  setHost(host: NodeStatus | null): void {
    this.#host = host;
    this.#plan(0);
  }

  /** The page is unloaded or frozen. */
  depart(): void {
    this.#host = null;
    for (const { run } of this.#running.values()) run.depart();
    this.#running.clear();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.#cancel?.();
    await Promise.all(this.members.map((member) => this.#end(member)));
  }

  /** A review starts and ends runs, which report changes. So it never runs within such a report. */
  #plan(delayMs: number): void {
    const { clock } = this.deps;
    this.#cancel?.();
    this.#cancel = null;
    if (this.isClosed) return;
    if (delayMs === 0) clock.soon(() => this.#review());
    else this.#cancel = clock.after(delayMs, () => this.#review());
  }

  #review(): void {
    // While the tab's own node does not run, a stand-in's view must do for ending them.
    const host = this.#host ?? [...this.#running.values()][0]?.run.status ?? null;
    if (host === null || this.isClosed) return;
    const hasMajority = missingVotes(host, reachableOf(host)) === 0;
    if (!hasMajority) this.#startVoters(host);
    if (host.hasQuorum && hasMajority) this.#endUnneeded(host);
    else if (host === this.#host) this.#search(host);
    const isWaiting = !(host.hasQuorum && hasMajority) && this.#available().length + this.#failures.size > 0;
    if (this.#running.size > 0 || isWaiting) this.#plan(REVIEW_MS);
  }

  /** The closed members of this browser that may be started now. */
  #available(): string[] {
    const now = this.deps.clock.now();
    if (this.#running.size >= MAX_RUNNING) return [];
    return (this.#host?.voting?.siblings?.closed ?? []).filter(
      (member) => !this.#running.has(member) && (this.#failures.get(member)?.retryAt ?? 0) <= now,
    );
  }

  #startVoters(host: NodeStatus): void {
    for (const member of votersOf(host)) {
      const isNeeded = missingVotes(host, [...reachableOf(host), ...this.members]) > 0;
      if (isNeeded && this.#available().includes(member)) this.#start(member);
    }
  }

  #endUnneeded(host: NodeStatus): void {
    this.#leaderlessSince = null;
    this.#searched.clear();
    this.#failures.clear();
    if (host.voting?.isSettled !== true) return;
    const others = reachableOf(host).filter((member) => !this.#running.has(member));
    for (const [member, { startedAt }] of this.#running) {
      const hasLingered = this.deps.clock.now() - startedAt >= LINGER_MS && missingVotes(host, others) === 0;
      // A host that is behind does not know yet that the stand-in votes.
      const hasNoVote = (status: NodeStatus): boolean => !votersOf(status).includes(member);
      if (hasLingered || this.#statuses(host).every(hasNoVote)) void this.#end(member);
    }
  }

  /** Opens one further copy at a time. It keeps the newest log, and the voters that this log names. */
  #search(host: NodeStatus): void {
    const now = this.deps.clock.now();
    this.#leaderlessSince ??= now;
    if (now - this.#leaderlessSince < SEARCH_AFTER_MS) return;
    const statuses = this.#statuses(host);
    const newest = statuses.reduce((one, other) =>
      compareLogs(logEndOf(other), logEndOf(one)) > 0 ? other : one,
    );
    const trusted = statuses.filter(({ memberId }) => votersOf(newest).includes(memberId));
    const useful = [newest.memberId, ...[host, newest, ...trusted].flatMap(votersOf)];
    for (const member of useful) if (this.#available().includes(member)) this.#start(member);
    if (statuses.length <= this.#running.size) return; // One is still starting.
    for (const member of this.members.filter((each) => !useful.includes(each))) {
      this.#searched.add(member);
      void this.#end(member);
    }
    const next = this.#available().find((member) => !this.#searched.has(member));
    if (next !== undefined) this.#start(next);
  }

  #statuses(host: NodeStatus): NodeStatus[] {
    return [host, ...[...this.#running.values()].flatMap(({ run }) => run.status ?? [])];
  }

  #start(member: string): void {
    const { clock } = this.deps;
    const options: Omit<RunOptions, 'keys'> = {
      ...{
        preferredMember: member,
        isSameMember: true,
        isStandIn: true,
        bootstrap: false,
        initialState: null,
      },
      onJoined: () => undefined,
      onObsolete: () => clock.soon(() => void this.#end(member, run, true)),
      onStopped: ({ reason }) => {
        this.#noteFailure(member);
        clock.soon(() => void this.#end(member, run));
        return { reason, isRestarting: false };
      },
    };
    let run: AppHandle;
    try {
      run = this.deps.createRun(options, () => this.#plan(0));
    } catch {
      this.#noteFailure(member); // The browser refuses another worker. The status says that voters are missing.
      return;
    }
    this.#running.set(member, { run, startedAt: clock.now(), isEnding: false });
    void run.start();
    void run.node.untilWanted().then(() => this.#giveBack(member, run), nullIfGone);
  }

  /** The member's own tab has come back, and waits for the lock. */
  #giveBack(member: string, run: AppHandle): void {
    run.depart();
    this.#noteFailure(member);
    if (this.#running.get(member)?.run === run) this.#running.delete(member);
  }

  #noteFailure(member: string): void {
    const pauseMs = Math.min(2 * (this.#failures.get(member)?.pauseMs ?? RETRY_MS.first / 2), RETRY_MS.most);
    this.#failures.set(member, { pauseMs, retryAt: this.deps.clock.now() + pauseMs });
  }

  async #end(member: string, run = this.#running.get(member)?.run, wipe = false): Promise<void> {
    const standIn = this.#running.get(member);
    if (standIn === undefined || standIn.run !== run || standIn.isEnding) return;
    standIn.isEnding = true;
    await run.end(wipe);
    if (this.#running.get(member) === standIn) this.#running.delete(member);
    this.#plan(0);
  }
}
