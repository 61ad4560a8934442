import { FEW_TABS } from '../../../tab/index.ts';
import { WatchTurns } from './remote-nodes.ts';
import type { KnownEntries } from './known-entries.ts';
import type { LastSeen } from './last-seen.ts';
import { withSeenCommits } from '../../model/seen-commits.ts';
import { Pace, type LabMessage } from './messages.ts';
import type { NodeTimes } from './node-times.ts';
import { observedMembers } from './observed.ts';
import type { ClusterVerdicts } from '../verdicts/cluster-verdicts.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import { formatEvent, type TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { Seen } from '../../../instruments/trace/merging/export.ts';
import type { parseTrace } from '../../../instruments/trace/events/lines.ts';
import { isFrequent } from '../../../instruments/trace/events/sample.ts';
import { deviceTime, pageTime } from '../../model/page-time.ts';
import { stopped, type EventGap, type LiveNode, type LiveNodesView } from '../../model/view.ts';
import type { KnownContent, LabStatus, WatchedByPages } from '../../node/contract.ts';
import { activityOf, isIdleEvent, missesHeartbeats } from '../../node/idle.ts';

export type NodeFaults = Pick<EventGap, 'isPaused' | 'rules'>;

/**
 * Describes the gap before a report whose `events` do not continue those of the previous report. Returns null if the
 * node only restarted while the page was polling. `faults` are the node's faults according to the page.
 */
export function gapBefore(
  { memberId, at, seq, role, detail }: LiveNode,
  events: readonly TraceEvent[],
  previous: LiveNode | undefined,
  faults: NodeFaults,
): EventGap | null {
  const isFirst = previous === undefined || previous.isRemembered === true;
  if (events[0]?.kind === 'start' && (isFirst || previous.isStale !== true)) return null;
  let { isPaused, rules } = faults;
  // Prefer the node's own events, which may include a fault change that this page has not learned of yet.
  for (const event of events) {
    if (event.kind === 'faults') rules = event.own;
    if (event.kind === 'paused' || event.kind === 'resumed') isPaused = event.kind === 'paused';
  }
  return {
    memberId,
    from: isFirst ? at : previous.at,
    to: at,
    seq,
    role,
    isPaused,
    rules,
    state: detail.custom?.state,
  };
}

/** While idle, the page waits up to this long for the remaining responses of a round, so that it renders only once. */
const GATHER_MS = 300;
/** A node that has not answered within this time is asked again. */
const RESPONSE_MS = 1000;
/** The event limits per fast polling round, in total and per node. Beyond them, events are sampled. */
const MAX_EVENTS = 240;
const MAX_EVENTS_OF_ONE = 80;
/** How many events are retained for rewinding, across all nodes. */
const MAX_KEPT = 20_000;
/** Events are evicted in batches of this size, because eviction scans the whole list. */
const SPARE = 1000;
/** How many gaps are retained. Evicting a gap also evicts the events before it, which would otherwise look complete. */
const MAX_GAPS = 2000;
/** The maximum total length of the events in one message, in characters. */
const MAX_LINES_LENGTH = 60_000;

type Live = LabMessage & { type: 'live' };
type Watch = LabMessage & { type: 'watch' };
type Report = Omit<LiveNode, 'seq'>;

export interface LiveDeps {
  /** Stores the reports across reloads and restarts. If omitted, nothing is stored. */
  readonly lastSeen?: LastSeen;
  /** Checks the events. If omitted, there are no verdicts. */
  readonly verdicts?: ClusterVerdicts;
  /** The status of this tab's node, or null if it is not running. */
  snapshot(): LabStatus | null;
  /** Polls this tab's node. Resolves with null if it does not respond. */
  watch(after: number, limit: number, known: KnownContent): Promise<WatchedByPages | null>;
  /** The other members that can be asked, and the pages that run them. */
  others(): readonly { readonly page: string; readonly memberId: string }[];
  faultsOf(memberId: string): NodeFaults;
  send(page: string, message: LabMessage): boolean;
  /** Whether to poll fast even when idle, because events must appear promptly or this tab's node may miss changes. */
  needsQuickPace(): boolean;
  /** Whether this tab's node may miss changes in the cluster, for example because it is paused or isolated. */
  isOutOfTouch?(): boolean;
  onChange(): void;
  onRejected(reason: string): void;
}

/**
 * Collects the state and events of all nodes while this page watches them. The visible page polls the nodes, because
 * timers are throttled in hidden pages. Nothing is sent while no page is watching, because polls from hidden tabs
 * would keep an unwatched cluster busy. An idle cluster is polled less often. Only its heartbeats may be sampled.
 */
export class LiveFeed {
  #nodes = new Map<string, LiveNode>();
  /** Timestamps are converted to the page's clock. */
  #events: readonly TraceEvent[] = [];
  /**
   * Events not yet merged into `#events`. Merging is deferred until the next read, because reads are less frequent than
   * arrivals, and merging a batch costs no more than merging a single event.
   */
  #newEvents: TraceEvent[] = [];
  #gaps: readonly EventGap[] = [];
  #skipped = 0;
  /** Loaded on demand, because a hidden page does not need it. */
  #parse: typeof parseTrace | null = null;
  /** Converts timestamps to page time. Null until its module has loaded. */
  #times: NodeTimes | null = null;
  /** The log entries seen so far. Null until the module has loaded. */
  #entries: KnownEntries | null = null;
  #isLoading = false;
  /** The sequence number of the last event received from each node. */
  #taken = new Map<string, number>();
  /** Each node's last report before a feed closed, until this feed has a newer one. A gap begins there. */
  #lastReports = new Map<string, LiveNode>();
  /** When each pending poll was sent, so that a slow node is not flooded with requests. */
  readonly #asked = new Map<string, number>();
  readonly #turns = new WatchTurns();
  readonly #pace = new Pace({ ask: (rounds) => this.#ask(rounds), maySlowDown: () => this.#maySlowDown() });
  #gathering: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly deps: LiveDeps) {}

  get view(): LiveNodesView {
    return {
      nodes: this.reports,
      isObserved: true,
      events: this.#allEvents(),
      gaps: this.#gaps,
      skipped: this.#skipped,
      entries: this.#entries?.list ?? [],
      ...(this.deps.verdicts?.view ?? { verdicts: [] }),
    };
  }

  /** The last report of each node. */
  get reports(): LiveNode[] {
    return [...this.#nodes.values()];
  }

  /** Continues the timeline of the closed feed of this tab's previous run. Call it before the first poll. */
  resume(earlier: LiveFeed): void {
    this.#events = earlier.#allEvents();
    this.#gaps = earlier.#gaps;
    this.#skipped = earlier.#skipped;
    this.#taken = new Map(earlier.#taken);
    this.#lastReports = new Map(earlier.#lastReports);
  }

  /** Saves the latest reports and entries, so that they survive a reload or restart. */
  remember(): void {
    if (this.#entries !== null)
      this.deps.lastSeen?.save({ nodes: this.reports, entries: this.#entries.list });
  }

  #allEvents(): readonly TraceEvent[] {
    const added = this.#newEvents;
    if (added.length > 0) {
      this.#newEvents = [];
      const before = this.#events;
      const all = inOrder([...before, ...added], before.length);
      this.#events = all.length > MAX_KEPT ? newest(all, MAX_KEPT - SPARE) : all;
    }
    return this.#events;
  }

  /** A node's last known event before `time` on the device's clock, or null if there is none. */
  lastBefore(memberId: string, time: number): Seen | null {
    const isBefore = (event: TraceEvent): boolean => deviceTime(event.time) < time;
    return seenOf(this.#allEvents().findLast((event) => event.node === memberId && isBefore(event)));
  }

  /** A node's first known event after `time` on the device's clock, or null if there is none. */
  firstAfter(memberId: string, time: number): Seen | null {
    const isAfter = (event: TraceEvent): boolean => deviceTime(event.time) > time;
    return seenOf(this.#allEvents().find((event) => event.node === memberId && isAfter(event)));
  }

  /** Starts or stops polling the nodes. */
  setWatching(isWatching: boolean): void {
    if (isWatching === this.#isWatching) return;
    if (isWatching) {
      this.#pace.start();
      void this.#load();
    } else {
      this.#pace.stop();
      this.deps.verdicts?.loseSight();
      this.remember();
      for (const [id, node] of this.#nodes) this.#nodes.set(id, { ...node, isStale: true });
    }
  }

  get #isWatching(): boolean {
    return this.#pace.state !== 'off';
  }

  /** Whether the cluster is idle and is being polled slowly. */
  get isIdle(): boolean {
    return this.#pace.state === 'idle';
  }

  /** Switches to fast polling, because something has changed. */
  wake(): void {
    this.#pace.wake();
  }

  /** Responds to a poll from another page, which already has this node's events up to `after`. */
  async onWatch(
    page: string,
    { after, askedAt, known, rounds, wantsMembers, wantsModule }: Omit<Watch, 'type'>,
  ): Promise<void> {
    const watched = await this.deps.watch(after, rounds * this.#limit, known);
    const own = this.deps.snapshot();
    if (watched === null || own === null) return;
    const { lines, untold, isCut } = linesOf(
      watched.events.filter(({ kind }) => wantsModule === true || (kind !== 'state' && kind !== 'log')),
    );
    const { role, term, leader, detail } = watched.state;
    this.deps.send(page, {
      type: 'live',
      role,
      term,
      leader,
      detail: mutable(detail),
      ...(wantsMembers === true && { members: own.members }),
      lines,
      ...(isCut && { isCut }),
      skipped: watched.skipped + untold,
      after: watched.after,
      last: watched.last,
      askedAt,
      now: watched.now,
      content: watched.content,
    });
  }

  onLive(memberId: string, { role, term, leader, detail, members, lines, askedAt, ...rest }: Live): void {
    const { isCut = false, ...watched } = rest;
    this.#asked.delete(memberId);
    // Drop the response if polling has stopped or the parser has not loaded. A later poll requests the events again.
    if (!this.#isWatching || this.#parse === null) return;
    const { events, problem } = this.#parse(lines);
    if (problem !== null) this.deps.onRejected(problem);
    const node = { memberId, role, term, leader, detail, members, at: pageTime() };
    this.#take(node, { events, ...watched }, askedAt, isCut || problem !== null);
  }

  /**
   * Marks the nodes that are not in `others` as stopped. Their last report stays until they leave the cluster. `hosted` is
   * this tab's member, which cannot record events unseen even while its node is stopped.
   */
  keep(others: readonly string[], hosted: string | null = null): void {
    const snapshot = this.deps.snapshot();
    const own = snapshot?.memberId;
    const members = snapshot && observedMembers(snapshot, this.reports);
    for (const [id, node] of this.#nodes) {
      if (id === own || others.includes(id)) continue;
      if (members?.some((member) => member.id === id) === false) {
        this.#nodes.delete(id);
        this.#entries?.forget(id);
      } else if (node.role !== 'stopped') this.#nodes.set(id, stopped(node));
      this.#times?.forget(id as MemberId);
      if (id !== hosted) this.deps.verdicts?.loseSight(id);
      this.#asked.delete(id);
    }
  }

  close(): void {
    this.#lastReports = new Map([...this.#nodes, ...this.#lastReports]);
    this.setWatching(false);
  }

  async #load(): Promise<void> {
    if (this.#isLoading || this.#parse !== null) return;
    this.#isLoading = true;
    try {
      const { NodeTimes } = await import('./node-times.ts');
      const { KnownEntries } = await import('./known-entries.ts');
      await this.deps.verdicts?.load();
      this.#times = new NodeTimes();
      const seen = this.deps.lastSeen?.load();
      this.#nodes = new Map(seen?.nodes.map((node) => [node.memberId, node]));
      this.#entries = new KnownEntries(seen?.entries);
      ({ parseTrace: this.#parse } = await import('../../../instruments/trace/events/lines.ts'));
      this.deps.onChange();
    } catch (error) {
      this.deps.onRejected(`a part of this page could not be loaded (${String(error)}); reload the page`);
    } finally {
      this.#isLoading = false;
    }
  }

  /**
   * Whether polling may slow down when idle. It may not in large clusters, where round-robin polling already reaches
   * each learner rarely.
   */
  #maySlowDown(): boolean {
    return this.deps.others().length <= FEW_TABS && !this.deps.needsQuickPace();
  }

  #ask(rounds: number): void {
    const own = this.deps.snapshot();
    if (own !== null && this.#mayAsk(own.memberId)) void this.#askOwn(own.memberId, rounds);
    const voters = own?.members.filter(({ kind }) => kind === 'voter');
    // If this tab's node is not running, the voters are unknown, so treat every member as a voter.
    const isVoter = ({ memberId }: { memberId: string }): boolean =>
      voters?.some(({ id }) => id === memberId) ?? true;
    const others = this.deps.others();
    // Idle rounds are too rare to take turns, because a node keeps only its recent events in memory.
    for (const { page, memberId } of this.isIdle ? others : this.#turns.take(others, isVoter))
      if (this.#mayAsk(memberId)) this.#askOther(page, memberId, rounds);
  }

  #askOther(page: string, memberId: string, rounds: number): void {
    const after = this.#takenOf(memberId);
    const known = this.#knownOf(memberId);
    const wantsMembers = this.deps.isOutOfTouch?.() === true;
    this.deps.send(page, {
      type: 'watch',
      after,
      askedAt: pageTime(),
      known,
      rounds,
      wantsModule: true,
      ...(wantsMembers && { wantsMembers }),
    });
  }

  async #askOwn(memberId: string, rounds: number): Promise<void> {
    const askedAt = pageTime();
    const watched = await this.deps.watch(
      this.#takenOf(memberId),
      rounds * this.#limit,
      this.#knownOf(memberId),
    );
    this.#asked.delete(memberId);
    if (watched === null || this.deps.snapshot() === null || !this.#isWatching) return;
    this.#take({ memberId, ...watched.state, at: pageTime() }, watched, askedAt);
  }

  #mayAsk(memberId: string): boolean {
    const now = performance.now();
    if (now - (this.#asked.get(memberId) ?? Number.NEGATIVE_INFINITY) < RESPONSE_MS) return false;
    this.#asked.set(memberId, now);
    return true;
  }

  /** The event limit per node. It shrinks as the cluster grows, to keep the total readable. */
  get #limit(): number {
    const members = this.deps.snapshot()?.members.length ?? 1;
    return Math.min(MAX_EVENTS_OF_ONE, Math.ceil(MAX_EVENTS / members));
  }

  #takenOf(memberId: string): number {
    return this.#taken.get(memberId) ?? 0;
  }

  #knownOf(memberId: string): KnownContent {
    return this.#entries?.knownOf(memberId) ?? { logEnd: null, lastWrite: null };
  }

  /** `isCut` means that events are missing which sampling would have kept. */
  #take(told: Report, watched: Omit<WatchedByPages, 'state'>, askedAt: number, isCut = false): void {
    const { skipped, after, last, now, content } = watched;
    const logs = this.reports.map(({ detail }) => detail.log);
    const node = { ...told, detail: withSeenCommits(told.detail, logs) };
    const id = node.memberId as MemberId;
    const taken = this.#takenOf(id);
    // Ignore a late response to a retried poll, or one that arrives before the modules have loaded.
    if (after < taken || this.#times === null) return;
    const events = this.#times.take(id, watched.events, { askedAt, heardAt: node.at, now });
    const isQuiet = isIdle(this.#nodes.get(id), node, watched);
    const report = { ...node, seq: last };
    if (taken !== after) this.#addGap(report, events);
    this.#nodes.set(id, report);
    this.#lastReports.delete(id);
    this.#entries?.take(id, node.detail.log, content);
    this.#skipped += skipped;
    this.#taken.set(id, last);
    // An incomplete batch counts as a gap, which the verdicts fill from the stored trace.
    const evidence = isCut ? { events: [], after: last } : { events, after };
    this.deps.verdicts?.take(id, { ...evidence, last, shiftMs: -this.#times.offsetOf(id) });
    for (const event of events) this.#newEvents.push(event);
    if (!isQuiet) this.#pace.wake();
    if (this.isIdle && this.#asked.size > 0) this.#gathering ??= setTimeout(() => this.#changed(), GATHER_MS);
    else this.#changed();
  }

  #addGap(report: LiveNode, events: readonly TraceEvent[]): void {
    const { memberId } = report;
    const previous = this.#lastReports.get(memberId) ?? this.#nodes.get(memberId);
    const gap = gapBefore(report, events, previous, this.deps.faultsOf(memberId));
    if (gap === null) return;
    const evicted = this.#gaps.at(-MAX_GAPS);
    if (evicted !== undefined) this.#events = this.#allEvents().filter(({ time }) => time > evicted.to);
    this.#gaps = [...this.#gaps, gap].slice(-MAX_GAPS);
  }

  #changed(): void {
    clearTimeout(this.#gathering);
    this.#gathering = undefined;
    this.deps.onChange();
  }
}

/** Whether a response shows no activity. */
function isIdle(before: Report | undefined, node: Report, watched: Omit<WatchedByPages, 'state'>): boolean {
  if (before === undefined || missesHeartbeats(node.detail)) return false;
  // A sample is enough: the leader of nine tabs has more heartbeats than fit in a response.
  return watched.events.every(isIdleEvent) && keyOf(before) === keyOf(node);
}

function keyOf({ role, term, leader, detail }: Report): string {
  return JSON.stringify([role, term, leader, activityOf(detail)]);
}

/** Keeps up to `count` events. Drops heartbeats and other messages first, because elections and changes matter more. */
export function newest(events: readonly TraceEvent[], count: number): TraceEvent[] {
  let tooMany = events.length - count;
  const kept = events.filter((event) => {
    if (tooMany === 0 || !isFrequent(event)) return true;
    tooMany -= 1;
    return false;
  });
  return kept.slice(-count);
}

function seenOf(event: TraceEvent | undefined): Seen | null {
  return event === undefined ? null : { node: event.node, seq: event.seq, time: deviceTime(event.time) };
}

/** Serializes as many events as fit in one message, preferring those that change a log, term or role. */
function linesOf(events: readonly TraceEvent[]): { lines: string; untold: number; isCut: boolean } {
  const all = events.map((event) => ({ line: `${formatEvent(event)}\n`, mayMiss: isFrequent(event) }));
  const lengthOf = (some: typeof all): number => some.reduce((sum, { line }) => sum + line.length, 0);
  let room = MAX_LINES_LENGTH - lengthOf(all.filter(({ mayMiss }) => !mayMiss));
  const told = all.filter(({ line, mayMiss }) => {
    if (!mayMiss) return true;
    room -= line.length;
    return room >= 0;
  });
  const isCut = lengthOf(told) > MAX_LINES_LENGTH;
  while (lengthOf(told) > MAX_LINES_LENGTH) told.pop();
  return { lines: told.map(({ line }) => line).join(''), untold: all.length - told.length, isCut };
}

/** An insertion sort by time. Events before `from` are sorted, and only a few of the rest are out of order. */
function inOrder(events: TraceEvent[], from: number): TraceEvent[] {
  for (let at = Math.max(1, from); at < events.length; at += 1) {
    const event = events[at];
    if (event === undefined) continue;
    let before = at - 1;
    for (; before >= 0; before -= 1) {
      const other = events[before];
      if (other === undefined || other.time <= event.time) break;
      events[before + 1] = other;
    }
    events[before + 1] = event;
  }
  return events;
}

/** Copies the detail into the mutable types that the message schema requires. */
function mutable(detail: LiveNode['detail']): Live['detail'] {
  const { log, progress } = detail;
  return {
    ...detail,
    log: { ...log, terms: log.terms.map(([index, term]) => [index, term]) },
    progress: progress.map((one) => ({ ...one })),
  };
}
