import { cellAt } from '../../model/cells.ts';
import type { Moment } from '../../playback/moments.ts';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { ClientCall, LiveNode } from '../../model/view.ts';

/** The duration of one message's animation. */
const HOP_MS = 600;
/** The pause between an entry appearing in a log and its next step. */
const PAUSE_MS = 200;
/** The animation ends after this time, even if the write has not reached every member. */
const MAX_MS = 7000;

/** A new entry written by a client. Members are identified by id. */
export interface DrawnWrite {
  readonly index: number;
  readonly term: number;
  readonly label: string;
  readonly leader: string;
  /** Null if another page made the call. */
  readonly call: { readonly askedAt: number; readonly member: string } | null;
}

/** One message of the write. Null in `from` or `to` means the client. */
export interface Leg {
  readonly from: string | null;
  readonly to: string | null;
  readonly carries: 'write' | 'stored' | 'ok';
  readonly end: 'arrives' | 'dropped';
  readonly leavesAt: number;
}

/** What the stage shows of the cluster. */
export interface Shown {
  readonly moment: Moment;
  readonly calls: readonly ClientCall[];
}

/**
 * Replays one write in slow motion, because real tabs complete it in milliseconds. A step is shown only after the
 * members have reported it and its causes have been shown, so the animation never invents an event.
 *
 * Stretching the trace would not work, because it is sampled under load, and clock skew exceeds message latency.
 */
export class FollowedWrite {
  /** The time at which each step is shown. Steps that have not happened yet are absent. */
  readonly #steps = new Map<string, number>();
  readonly #legs = new Map<string, Leg>();
  /** Each member's last report from before it applied the entry. */
  readonly #earlier = new Map<string, LiveNode>();
  #isComplete = false;

  /** `before` is the last state of the cluster before the entry was appended. */
  constructor(
    readonly write: DrawnWrite,
    before: Moment,
    private readonly startedAt: number,
  ) {
    this.#remember(before);
  }

  isOver(now: number): boolean {
    const lastAt = Math.max(this.startedAt, ...this.#steps.values());
    return now > this.startedAt + MAX_MS || (this.#isComplete && now >= lastAt);
  }

  /** The messages in flight, each with its progress from 0 to 1. */
  legsAt(now: number): (Leg & { readonly progress: number })[] {
    const legs = [...this.#legs.values()].map((leg) => ({ ...leg, progress: (now - leg.leavesAt) / HOP_MS }));
    return legs.filter(({ progress }) => progress >= 0 && progress < 1);
  }

  /** Returns the cluster's state, rewound to hide the steps that the animation has not reached yet. */
  show(truth: Shown, events: readonly TraceEvent[], now: number): Shown {
    this.#remember(truth.moment);
    this.#plan(truth, events, now);
    const isShown = (step: string): boolean => (this.#steps.get(step) ?? Infinity) <= now;
    const { moment, calls } = truth;
    const nodes = moment.nodes.map((node) =>
      this.#has(node) && !isShown(`commit ${node.memberId}`) ? this.#heldBack(node, moment, isShown) : node,
    );
    const isAnswerHidden = (call: ClientCall): boolean =>
      call.askedAt === this.write.call?.askedAt && call.answer?.outcome === 'ok' && !isShown('answer');
    return {
      moment: { ...moment, nodes },
      calls: calls.map((call) => (isAnswerHidden(call) ? { ...call, answer: null } : call)),
    };
  }

  /** Schedules each step that has happened and whose causes are already scheduled. */
  #plan({ moment, calls }: Shown, events: readonly TraceEvent[], now: number): void {
    const { index, leader, call } = this.write;
    const step = (
      name: string,
      causeAt: number | null,
      hasHappened: boolean,
      leg?: Omit<Leg, 'leavesAt'>,
    ): number | null => {
      if (!this.#steps.has(name) && causeAt !== null && hasHappened) {
        const at = Math.max(causeAt, now);
        if (leg !== undefined) this.#legs.set(name, { ...leg, leavesAt: at });
        this.#steps.set(name, leg === undefined ? at : at + HOP_MS);
      }
      return this.#steps.get(name) ?? null;
    };
    const send = (from: string | null, to: string | null, carries: Leg['carries'] = 'write') =>
      ({ from, to, carries, end: 'arrives' }) as const;
    const reportOf = (id: string): LiveNode | undefined =>
      moment.nodes.find(({ memberId }) => memberId === id);
    const hasCommitted = (id: string): boolean => {
      const node = reportOf(id);
      return this.#has(node) && node.detail.log.commitIndex >= index;
    };

    let requestAt: number | null = this.startedAt;
    if (call !== null) requestAt = step('request', requestAt, true, send(null, call.member));
    if (call !== null && call.member !== leader)
      requestAt = step('forward', requestAt, true, send(call.member, leader));
    const appendAt = step(`append ${leader}`, requestAt, this.#has(reportOf(leader)));

    const followers = moment.members.filter(({ id }) => id !== leader);
    const progress = reportOf(leader)?.detail.progress ?? [];
    const votesAt = followers.flatMap(({ id, name, kind }) => {
      const hasIt = this.#has(reportOf(id));
      const isLost = !hasIt && this.#wasDropped(events, id);
      step(`drop ${id}`, rested(appendAt), isLost, { ...send(leader, id), end: 'dropped' });
      const landsAt = step(`append ${id}`, rested(appendAt), hasIt, send(leader, id));
      const isMatched = progress.some((one) => one.name === name && one.matchIndex >= index);
      const storedAt = step(`stored ${id}`, rested(landsAt), isMatched, send(id, leader, 'stored'));
      return kind === 'voter' && storedAt !== null ? storedAt : [];
    });

    // The number of other voters that the leader needs for a majority.
    const others = Math.floor(moment.members.filter(({ kind }) => kind === 'voter').length / 2);
    const majorityAt =
      others === 0 ? rested(appendAt) : (votesAt.sort((one, other) => one - other)[others - 1] ?? null);
    const commitAt = step(`commit ${leader}`, majorityAt, hasCommitted(leader));
    for (const { id } of followers) {
      const landsAt = this.#steps.get(`append ${id}`);
      const knowsAt =
        commitAt === null || landsAt === undefined ? null : Math.max(commitAt + PAUSE_MS, landsAt);
      step(`commit ${id}`, knowsAt, hasCommitted(id));
    }

    const outcome = calls.find(({ askedAt }) => askedAt === call?.askedAt)?.answer?.outcome;
    if (call !== null)
      step(
        'answer',
        this.#steps.get(`commit ${call.member}`) ?? null,
        outcome === 'ok',
        send(call.member, null, 'ok'),
      );
    const isSettled = (node: LiveNode): boolean =>
      !this.#has(node) || this.#steps.has(`commit ${node.memberId}`);
    const isAnswered = call === null || outcome === 'failed' || this.#steps.has('answer');
    this.#isComplete = commitAt !== null && isAnswered && moment.nodes.every(isSettled);
  }

  #remember({ nodes }: Moment): void {
    for (const node of nodes)
      if (node.detail.log.appliedIndex < this.write.index) this.#earlier.set(node.memberId, node);
  }

  #has(node: LiveNode | undefined): node is LiveNode {
    return node !== undefined && cellAt(node.detail.log, this.write.index).term === this.write.term;
  }

  /** Whether a fault rule has dropped an append that carried the entry to this member. */
  #wasDropped(events: readonly TraceEvent[], to: string): boolean {
    const { leader, index } = this.write;
    const dropped = new Set<number>();
    for (let at = events.length - 1; at >= 0; at -= 1) {
      const event = events[at];
      if (event === undefined || event.time < this.startedAt - MAX_MS) break;
      if (event.node !== leader) continue;
      if (event.kind === 'proxy' && event.act === 'dropped' && event.to === to) dropped.add(event.sent);
      if (event.kind !== 'send' || event.message !== 'appendRequest' || !dropped.has(event.seq)) continue;
      const prevIndex = Number(event.facts['prevIndex']);
      if (prevIndex < index && index <= prevIndex + Number(event.facts['entries'])) return true;
    }
    return false;
  }

  /** Rewinds a member's report to before the member committed the entry. */
  #heldBack(node: LiveNode, { members }: Moment, isShown: (step: string) => boolean): LiveNode {
    const { index } = this.write;
    const { log, progress } = node.detail;
    // Take the value and the indexes from the same earlier report, so that they are consistent.
    const earlier = this.#earlier.get(node.memberId)?.detail;
    const last = isShown(`append ${node.memberId}`) ? index : index - 1;
    const isStored = (name: string): boolean =>
      members.some((member) => member.name === name && isShown(`stored ${member.id}`));
    const detail = {
      ...node.detail,
      copy: earlier?.copy,
      progress: progress.map((one) => ({
        ...one,
        matchIndex: Math.min(one.matchIndex, isStored(one.name) ? index : index - 1),
        nextIndex: Math.min(one.nextIndex, last + 1),
      })),
      log: {
        ...log,
        last,
        durableIndex: Math.min(log.durableIndex, last),
        commitIndex: Math.min(earlier?.log.commitIndex ?? index, index - 1),
        appliedIndex: earlier?.log.appliedIndex ?? index - 1,
      },
    };
    return { ...node, detail };
  }
}

function rested(at: number | null): number | null {
  return at === null ? null : at + PAUSE_MS;
}
