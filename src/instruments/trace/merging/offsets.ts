import type { MemberId } from '../../../core/common/ids.ts';
import { RUN_LENGTH, runOf, type TraceEvent } from '../events/event.ts';
import { ClockLead } from './clock-offset.ts';

/** For each sender and receiver, only the fastest message in each period of this length is kept. */
export const CELL_MS = 1000;
/**
 * A drop in apparent message delay of more than this suggests that the receiver slept. The messages before and after
 * the drop are then both kept, even within one `CELL_MS` period.
 */
const LEAST_SLEEP_MS = 1000;
/**
 * The assumed maximum time between a device waking and the first incoming message that reveals its changed clock
 * offset.
 */
export const SIGN_MS = 500;
/**
 * Timing contradictions (messages that appear to arrive before they were sent) within this interval are attributed to a
 * single sleep.
 */
const ONE_SLEEP_MS = 2000;
/**
 * An interval between a node's events counts as a pause if it exceeds this. A running node with peers records events
 * more often.
 */
export const PAUSE_MS = 400;
/**
 * The maximum delay between the end of a pause and the `gap` event that reports it. The node may record other events in
 * between.
 */
const NOTICING_MS = 1000;
const MAX_ROUNDS = 16;
/**
 * The uncertainty assigned to a sleep duration that the node itself reports. It is large so that estimates from
 * messages take priority, because a node cannot tell sleep from its clock being set forward.
 */
const OWN_WORD_MS = 1000;

export interface Offset {
  readonly node: MemberId;
  readonly run: number;
  /** The first event of the run that has this offset, counted from 1. Each device sleep starts a new offset. */
  readonly from: number;
  /** The time of the event `from` on the node's clock, or 0 for the start of the run. */
  readonly since: number;
  /** How many milliseconds this clock is ahead of the reference clock. */
  readonly offsetMs: number;
  /** The maximum error of `offsetMs`, or null if it is unknown because messages did not travel in both directions. */
  readonly uncertaintyMs: number | null;
}

/** One run of a node. */
interface Process {
  readonly node: MemberId;
  readonly run: number;
  lastSeq: number;
  lastTime: number;
  /** The most recent pause between events, on the node's own clock. */
  pause: { readonly from: number; readonly to: number };
  /** The sleeps that the node reported in `gap` events. `ms` is how long its clock was stopped. */
  readonly sleeps: (Jump & { readonly ms: number })[];
}

/**
 * A point at which a node's clock offset changed: the `seq` and local time of the first event after the clock was
 * stopped.
 */
interface Jump {
  readonly seq: number;
  readonly time: number;
}
type Jumps = ReadonlyMap<Process, readonly Jump[]>;

interface Passage {
  readonly from: Process;
  readonly sent: number;
  readonly sentAt: number;
  readonly to: Process;
  readonly received: number;
  readonly receivedAt: number;
}

/** A part of a run in which the node's clock never stopped, and so has a single offset. */
interface Stretch {
  readonly process: Process;
  /** The stretch's first event: its number, and its time on the node's clock. Both are 0 at the start of a run. */
  readonly from: number;
  readonly since: number;
  /** The last local time that certainly belongs to this stretch. Later events may belong to the next one. */
  readonly surelyUntil: number;
  /** How long the clock stood still before this stretch, if the node noticed it. */
  readonly sleptMs: number | null;
  readonly links: Link[];
}

interface Link {
  readonly to: Stretch;
  /** How far the clock of `to` is ahead of the clock of the stretch that has this link. */
  readonly aheadMs: number;
  readonly uncertaintyMs: number;
}

interface Found {
  readonly offsetMs: number;
  readonly uncertaintyMs: number;
}

const delayOf = ({ sentAt, receivedAt }: Passage): number => receivedAt - sentAt;

/**
 * Estimates the offsets between the clocks of all nodes, from the messages in their traces. `clock-offset.ts` explains
 * the method. Each stretch between two sleeps counts as a separate clock, with its own offset. Events just after a
 * sleep may appear too early, until a message establishes their order.
 */
export class ClockOffsets {
  readonly #processes = new Map<MemberId, Map<number, Process>>();
  /** The sampled message timings, keyed by sender and then by receiver, in order of arrival. */
  readonly #passages = new Map<Process, Map<Process, Passage[]>>();

  /** Adds an event. Each node's events must be added in order, but different nodes may be interleaved in any way. */
  add(event: TraceEvent): void {
    const { node, seq, time } = event;
    const to = this.#process(node, seq);
    if (to.lastSeq > 0 && time - to.lastTime > PAUSE_MS) to.pause = { from: to.lastTime, to: time };
    if (event.kind === 'gap') noteSleep(to, event);
    to.lastSeq = seq;
    to.lastTime = time;
    if (event.kind !== 'receive' || event.sent === null || event.sentAt === null) return;
    const { from, sent, sentAt } = event;
    this.#learn({ from: this.#process(from, sent), sent, sentAt, to, received: seq, receivedAt: time });
  }

  #process(node: MemberId, seq: number): Process {
    let runs = this.#processes.get(node);
    if (runs === undefined) this.#processes.set(node, (runs = new Map<number, Process>()));
    const run = runOf(seq);
    let process = runs.get(run);
    if (process === undefined) runs.set(run, (process = newProcess(node, run)));
    return process;
  }

  #learn(passage: Passage): void {
    const { from, to, receivedAt } = passage;
    let receivers = this.#passages.get(from);
    if (receivers === undefined) this.#passages.set(from, (receivers = new Map<Process, Passage[]>()));
    let kept = receivers.get(to);
    if (kept === undefined) receivers.set(to, (kept = []));
    const last = kept.at(-1);
    const cellOf = (time: number): number => Math.floor(time / CELL_MS);
    if (last === undefined || cellOf(last.receivedAt) !== cellOf(receivedAt)) kept.push(passage);
    else if (delayOf(passage) < delayOf(last) - LEAST_SLEEP_MS) kept.push(passage);
    else if (delayOf(passage) < delayOf(last)) kept[kept.length - 1] = passage;
  }

  /**
   * Returns each clock's offset from the reference clock, for every stretch between sleeps. Offsets between pairs of
   * clocks are summed along the path with the least uncertainty. The reference is the run that exchanged messages with
   * the most others. Ties are broken by taking the median clock, to avoid a device whose date is far off.
   */
  estimate(): Offset[] {
    const stretches = this.#stretches();
    const all = [...stretches.values()].flat();
    const known = spread(referenceOf(all));
    return all
      .filter(({ process }) => process.lastSeq > 0)
      .map((stretch): Offset => {
        const { node, run } = stretch.process;
        const found = known.get(stretch);
        const offsetMs = found?.offsetMs ?? this.#guess(stretch, stretches, known);
        const from = Math.max(1, stretch.from - run * RUN_LENGTH);
        return {
          node,
          run,
          from,
          since: stretch.since,
          offsetMs,
          uncertaintyMs: found?.uncertaintyMs ?? null,
        };
      });
  }

  /**
   * Splits each run into stretches at the points where its clock stopped, and estimates the offset between each pair of
   * stretches that exchanged messages in both directions.
   */
  #stretches(): Map<Process, Stretch[]> {
    const processes = [...this.#processes.values()].flatMap((runs) => [...runs.values()]);
    const jumps = this.#findJumps();
    const stretches = new Map(
      processes.map((process) => [process, stretchesOf(process, jumps.get(process))]),
    );
    const delays = new Map<Stretch, Map<Stretch, number>>();
    for (const passage of this.#all()) {
      const { from, sent, sentAt, to, received, receivedAt } = passage;
      const sender = stretchAt(stretches.get(from), sent);
      const receiver = stretchAt(stretches.get(to), received);
      if (sentAt > sender.surelyUntil || receivedAt > receiver.surelyUntil) continue;
      let least = delays.get(sender);
      if (least === undefined) delays.set(sender, (least = new Map<Stretch, number>()));
      const delayMs = delayOf(passage);
      if (delayMs < (least.get(receiver) ?? Number.POSITIVE_INFINITY)) least.set(receiver, delayMs);
    }
    for (const [from, receivers] of delays)
      for (const [to, there] of receivers) {
        const back = delays.get(to)?.get(from);
        if (back === undefined) continue;
        from.links.push({ to, aheadMs: (there - back) / 2, uncertaintyMs: Math.max(0, (there + back) / 2) });
      }
    return stretches;
  }

  *#all(): Generator<Passage> {
    for (const receivers of this.#passages.values()) for (const kept of receivers.values()) yield* kept;
  }

  /**
   * Finds the points at which each clock stopped. A single sleep makes messages from every peer appear to arrive too
   * early. Each pass therefore adds only one jump for contradictions within `ONE_SLEEP_MS`, and the next pass checks
   * whether any remain.
   */
  #findJumps(): Jumps {
    const jumps = new Map<Process, Jump[]>();
    for (const runs of this.#processes.values())
      for (const process of runs.values())
        if (process.sleeps.length > 0) jumps.set(process, inOrder(process.sleeps));
    const pairs = this.#pairs();
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const signs = new Map<Process, Passage[]>();
      for (const [one, passages] of pairs)
        for (const sign of contradictions(one, passages, jumps))
          signs.set(sign.to, [...(signs.get(sign.to) ?? []), sign]);
      if (signs.size === 0) break;
      for (const [process, found] of signs) {
        const all = [...(jumps.get(process) ?? [])];
        let until = Number.NEGATIVE_INFINITY;
        for (const { received: seq, receivedAt: time } of found.sort((a, b) => a.received - b.received)) {
          if (time < until) continue;
          until = time + ONE_SLEEP_MS;
          all.push({ seq, time });
        }
        jumps.set(process, inOrder(all));
      }
    }
    return jumps;
  }

  /**
   * For each pair of processes with messages in both directions, returns one of the two, and the messages in the order
   * in which it sent or received them.
   */
  #pairs(): [Process, Passage[]][] {
    const pairs: [Process, Passage[]][] = [];
    const done = new Set<Process>();
    for (const [one, receivers] of this.#passages) {
      done.add(one);
      for (const [other, there] of receivers) {
        const back = this.#passages.get(other)?.get(one);
        if (back === undefined || done.has(other)) continue;
        const at = ({ from, sent, received }: Passage): number => (from === one ? sent : received);
        pairs.push([one, [...there, ...back].sort((a, b) => at(a) - at(b))]);
      }
    }
    return pairs;
  }

  /**
   * Guesses the offset of a stretch that no two-way message exchange connects to the reference. It uses the offset of a
   * nearby stretch of the same run if one is known, and otherwise the value closest to zero that one-way messages
   * allow.
   */
  #guess(
    stretch: Stretch,
    stretches: ReadonlyMap<Process, readonly Stretch[]>,
    known: ReadonlyMap<Stretch, Found>,
  ): number {
    const same = stretches.get(stretch.process) ?? [];
    const place = same.indexOf(stretch);
    const near =
      same.slice(place).find((other) => known.has(other)) ??
      same.slice(0, place).findLast((other) => known.has(other));
    if (near !== undefined) return known.get(near)?.offsetMs ?? 0;
    let least = Number.NEGATIVE_INFINITY;
    let most = Number.POSITIVE_INFINITY;
    for (const passage of this.#all()) {
      const { from, to, sent, received } = passage;
      if (from !== stretch.process && to !== stretch.process) continue;
      const sender = stretchAt(stretches.get(from), sent);
      const receiver = stretchAt(stretches.get(to), received);
      const other = known.get(sender === stretch ? receiver : sender);
      if (other === undefined) continue;
      if (sender === stretch) least = Math.max(least, other.offsetMs - delayOf(passage));
      else if (receiver === stretch) most = Math.min(most, other.offsetMs + delayOf(passage));
    }
    return Math.max(least, Math.min(most, 0));
  }
}

function newProcess(node: MemberId, run: number): Process {
  return { node, run, lastSeq: 0, lastTime: 0, pause: { from: 0, to: 0 }, sleeps: [] };
}

/**
 * Records a sleep if a `gap` event reports more time than passed on the node's clock. If the two agree, the node was
 * only paused and its clock kept running.
 */
function noteSleep(
  { lastTime, pause, sleeps }: Process,
  { seq, time, ms }: TraceEvent & { kind: 'gap' },
): void {
  const since = time - pause.to < NOTICING_MS ? pause.from : lastTime;
  const sleptMs = ms - (time - since);
  if (since > 0 && sleptMs > OWN_WORD_MS / 2 && !sleeps.some((known) => known.seq === seq))
    sleeps.push({ seq, time, ms: sleptMs });
}

/** Yields the messages that appear to arrive before they were sent, even after allowing for the known `jumps`. */
function* contradictions(one: Process, passages: readonly Passage[], jumps: Jumps): Generator<Passage> {
  /** Bounds on how far the other process's clock is ahead of that of `one`, for each pair of stretches. */
  const leads = new Map<string, ClockLead>();
  for (const passage of passages) {
    const { from, to, sent, received } = passage;
    const places = [placeIn(jumps.get(from), sent), placeIn(jumps.get(to), received)];
    const key = (from === one ? places : places.reverse()).join();
    let lead = leads.get(key);
    if (lead === undefined) leads.set(key, (lead = new ClockLead()));
    const delayMs = delayOf(passage);
    const isSame =
      from === one
        ? lead.learn(Number.NEGATIVE_INFINITY, delayMs)
        : lead.learn(-delayMs, Number.POSITIVE_INFINITY);
    if (!isSame) yield passage;
  }
}

/** Counts the jumps up to the event `seq`, which gives the index of the stretch that contains the event. */
function placeIn(jumps: readonly Jump[] = [], seq: number): number {
  let place = jumps.length;
  while (place > 0 && (jumps[place - 1]?.seq ?? 0) > seq) place -= 1;
  return place;
}

function inOrder(jumps: readonly Jump[]): Jump[] {
  return [...jumps].sort((a, b) => a.seq - b.seq);
}

function stretchesOf(process: Process, jumps: readonly Jump[] = []): Stretch[] {
  const stretches = [{ seq: 0, time: 0 }, ...jumps].map(({ seq: from, time: since }, at): Stretch => {
    const sleptMs = process.sleeps.find(({ seq }) => seq === from)?.ms ?? null;
    const next = jumps[at];
    const isExact = next === undefined || process.sleeps.some(({ seq }) => seq === next.seq);
    const surelyUntil = isExact ? Number.POSITIVE_INFINITY : next.time - SIGN_MS;
    return { process, from, since, surelyUntil, sleptMs, links: [] };
  });
  for (const [at, after] of stretches.entries()) {
    const before = stretches[at - 1];
    if (before === undefined || after.sleptMs === null) continue;
    const link = { aheadMs: -after.sleptMs, uncertaintyMs: OWN_WORD_MS };
    before.links.push({ ...link, to: after });
    after.links.push({ ...link, aheadMs: after.sleptMs, to: before });
  }
  return stretches;
}

function stretchAt(stretches: readonly Stretch[] | undefined, seq: number): Stretch {
  const found = stretches?.findLast(({ from }) => from <= seq) ?? stretches?.[0];
  if (found === undefined) throw new Error('a process has no clock');
  return found;
}

/**
 * Chooses the reference clock. Only the first stretch of each run is eligible, because later ones lag by the time spent
 * asleep.
 */
function referenceOf(stretches: readonly Stretch[]): Stretch | undefined {
  const firsts = stretches.filter(({ from }) => from === 0);
  const most = Math.max(...firsts.map(({ links }) => links.length));
  const best = firsts.filter(({ links }) => links.length === most);
  if (best.length <= 2) return best[0];
  const known = spread(best[0]);
  const offsetOf = (stretch: Stretch): number => known.get(stretch)?.offsetMs ?? 0;
  return best.sort((a, b) => offsetOf(a) - offsetOf(b))[Math.floor((best.length - 1) / 2)];
}

/** Computes each clock's offset from the reference, along the path of least uncertainty (Dijkstra's algorithm). */
function spread(reference: Stretch | undefined): Map<Stretch, Found> {
  const known = new Map<Stretch, Found>();
  const open = new Map<Stretch, Found>();
  if (reference !== undefined) open.set(reference, { offsetMs: 0, uncertaintyMs: 0 });
  while (open.size > 0) {
    let next: [Stretch, Found] | null = null;
    for (const one of open) if (next === null || one[1].uncertaintyMs < next[1].uncertaintyMs) next = one;
    if (next === null) break;
    const [stretch, found] = next;
    open.delete(stretch);
    known.set(stretch, found);
    for (const { to, aheadMs, uncertaintyMs } of stretch.links) {
      const sum = found.uncertaintyMs + uncertaintyMs;
      if (known.has(to) || sum >= (open.get(to)?.uncertaintyMs ?? Number.POSITIVE_INFINITY)) continue;
      open.set(to, { offsetMs: found.offsetMs + aheadMs, uncertaintyMs: sum });
    }
  }
  return known;
}
