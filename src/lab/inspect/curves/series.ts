import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { LiveNode, LiveNodesView } from '../../model/view.ts';
import type { Latency } from '../../model/findings.ts';

/** The length of the time window that the charts show, in seconds. */
const SHOWN_S = 120;

/** A longer gap between updates counts as an interruption, because a visible page updates more often than this. */
const MAX_PAUSE_MS = 3000;

/** What happened in one second. */
interface Second {
  readonly second: number;
  latencies: number[];
  /** The number of entries committed, or null if this second was not observed. */
  committed: number | null;
  lag: number | null;
}

/** Time series with one value for each of `seconds` (since the epoch). Null means there was nothing to measure. */
export interface CurveSeries {
  readonly seconds: readonly number[];
  /** The time from the leader's append to its commit: the median and the longest, in milliseconds. */
  readonly medianMs: readonly (number | null)[];
  readonly worstMs: readonly (number | null)[];
  /** Entries committed in the second. */
  readonly throughput: readonly (number | null)[];
  /** How many entries the slowest follower was behind the leader's log, at worst. */
  readonly lag: readonly (number | null)[];
}

/** Collects the curves from the events of all nodes. It leaves gaps where events are missing. */
export class CurveCollector {
  readonly #seconds: Second[] = [];
  readonly #taken = new Map<string, number>();
  /** The appends that await a commit at each node, oldest first. */
  readonly #appended = new Map<string, { readonly last: number; readonly time: number }[]>();
  #committed = 0;
  /** The members whose reports were current at `#takenAt`. */
  #current: readonly string[] = [];
  #takenAt = Number.NEGATIVE_INFINITY;
  #seen: readonly TraceEvent[] = [];

  /** Adds the latest reports and events to the charts. `now` is in milliseconds since the epoch. */
  take({ nodes: reports, events, isObserved }: LiveNodesView, now: number): void {
    if (this.#seconds.length === 0) this.#addPast(events[0]?.time ?? now, now);
    const nodes = reports.filter(({ isStale }) => isStale !== true);
    // Restart counting after an interruption, because the entries committed during it cannot be assigned to a second.
    if (isObserved === true && now - this.#takenAt > MAX_PAUSE_MS) this.#current = [];
    const followed = nodes.filter(({ memberId }) => this.#current.includes(memberId));
    this.#current = nodes.map(({ memberId }) => memberId);
    this.#takenAt = now;
    const second = this.#at(now, followed.length > 0 ? 0 : null);
    const leader = leaderOf(nodes);
    this.#takeEvents(events, leader);
    if (followed.length > 0)
      second.committed = (second.committed ?? 0) + Math.max(0, commitIndexOf(followed) - this.#committed);
    this.#committed = Math.max(this.#committed, commitIndexOf(nodes));
    const lag = leader === null ? null : lagOf(leader, nodes);
    if (lag !== null) second.lag = Math.max(second.lag ?? 0, lag);
  }

  get curves(): CurveSeries {
    // Omit the current second, whose data is still incomplete.
    const over = this.#seconds.slice(0, -1);
    return {
      seconds: over.map(({ second }) => second),
      medianMs: over.map(({ latencies }) => sorted(latencies)[Math.floor(latencies.length / 2)] ?? null),
      worstMs: over.map(({ latencies }) => sorted(latencies).at(-1) ?? null),
      throughput: over.map(({ committed }) => committed),
      lag: over.map(({ lag }) => lag),
    };
  }

  /** The commit latency over the charted period, or null if no commit was measured. */
  get latency(): Latency | null {
    const all = sorted(this.#seconds.slice(0, -1).flatMap(({ latencies }) => latencies));
    const medianMs = all[Math.floor(all.length / 2)];
    const worstMs = all.at(-1);
    return medianMs === undefined || worstMs === undefined
      ? null
      : { commits: all.length, medianMs, worstMs };
  }

  /** Adds the seconds before the charts were opened, whose latency can be computed from the retained events. */
  #addPast(since: number, now: number): void {
    const end = Math.floor(now / 1000);
    for (let second = Math.max(Math.floor(since / 1000), end - SHOWN_S); second < end; second += 1)
      this.#seconds.push({ second, latencies: [], committed: null, lag: null });
  }

  /** Returns the bucket for `now`, and adds buckets for any skipped seconds so that pauses show in the charts. */
  #at(now: number, committed: 0 | null): Second {
    const wanted = Math.floor(now / 1000);
    const newest = this.#seconds.at(-1);
    if (newest !== undefined && wanted <= newest.second) return newest;
    const from = Math.max(newest === undefined ? wanted : newest.second + 1, wanted - SHOWN_S);
    for (let second = from; second <= wanted; second += 1)
      this.#seconds.push({ second, latencies: [], committed, lag: null });
    while (this.#seconds.length > SHOWN_S + 1) this.#seconds.shift();
    return this.#seconds.at(-1) ?? { second: wanted, latencies: [], committed, lag: null };
  }

  #takeEvents(events: readonly TraceEvent[], leader: LiveNode | null): void {
    if (events === this.#seen) return;
    const before = this.#seen.at(-1);
    this.#seen = events;
    // Events that arrive late are inserted shortly before the last one seen, so rescan that part.
    const from = before === undefined ? 0 : Math.max(0, events.lastIndexOf(before) - 1000);
    for (const event of events.slice(from)) {
      if (event.seq <= (this.#taken.get(event.node) ?? 0)) continue;
      this.#taken.set(event.node, event.seq);
      if (event.node === leader?.memberId) this.#takeLeaderEvent(event, leader.term);
    }
  }

  #takeLeaderEvent(event: TraceEvent, term: number): void {
    let waiting = this.#appended.get(event.node);
    if (waiting === undefined) this.#appended.set(event.node, (waiting = []));
    // Ignore entries from earlier terms, which this node may have appended as a follower.
    if (event.kind === 'append' && event.terms.at(-1) === term) {
      waiting.push({ last: event.first + event.terms.length - 1, time: event.time });
      if (waiting.length > 10_000) waiting.shift();
    }
    if (event.kind === 'truncate') waiting.length = 0;
    if (event.kind !== 'commit') return;
    const second = this.#seconds.find((one) => one.second === Math.floor(event.time / 1000));
    while ((waiting[0]?.last ?? Number.POSITIVE_INFINITY) <= event.to) {
      const appended = waiting.shift();
      // Skip an append that was committed before this event. The page missed that commit, so its latency is unknown.
      if (appended === undefined || appended.last <= event.from) continue;
      second?.latencies.push(event.time - appended.time);
    }
  }
}

/** The indexes of values with a gap on both sides. They need a point, because a line would not show them. */
export function placesAlone(values: ArrayLike<number | null | undefined>): number[] {
  const isGap = (at: number): boolean => (values[at] ?? null) === null;
  const places = Array.from({ length: values.length }, (_, at) => at);
  return places.filter((at) => !isGap(at) && isGap(at - 1) && isGap(at + 1));
}

function commitIndexOf(nodes: readonly LiveNode[]): number {
  return Math.max(0, ...nodes.map(({ detail }) => detail.log.commitIndex));
}

/** The leader of the highest term, if there are several. */
function leaderOf(nodes: readonly LiveNode[]): LiveNode | null {
  const leaders = nodes.filter(({ role }) => role === 'leader');
  return leaders.reduce<LiveNode | null>(
    (best, node) => (best === null || node.term > best.term ? node : best),
    null,
  );
}

/**
 * How many entries the slowest follower is behind, or null if unknown. If the leader has not reached every member yet,
 * the members' own reports are used as well.
 */
function lagOf({ memberId, detail: { log, progress } }: LiveNode, nodes: readonly LiveNode[]): number | null {
  const known = progress.filter(({ state, matchIndex }) => state !== 'probe' || matchIndex > 0);
  const reports = known.length < progress.length ? nodes.filter((node) => node.memberId !== memberId) : [];
  const ends = [
    ...known.map(({ matchIndex }) => matchIndex),
    ...reports.map(({ detail }) => detail.log.last),
  ];
  return ends.length === 0 ? null : Math.max(0, log.last - Math.min(...ends));
}

function sorted(values: readonly number[]): number[] {
  return [...values].sort((a, b) => a - b);
}
