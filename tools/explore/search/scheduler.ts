import { requestIdOf, type OperationKind } from './model.ts';
import { USED, type State, type Transitions } from './transitions.ts';

/** An event's id, or its unitwise complement for the delivery of a copy, which leaves the message in flight. */
export type Step = number;

export const eventOf = (step: Step): number => (step < 0 ? ~step : step);

/** A scenario's operations of one kind. They are interchangeable, so a state only counts how many it has used. */
interface Slot {
  readonly kind: OperationKind;
  readonly requests: readonly number[];
  /** The count is one digit of the state's `USED` number, and this is the digit's place value. */
  readonly unit: number;
}

type Visit = (state: State) => void;

/** Which schedules a search covers. A channel is a disk, or one direction of a link. */
export interface Channels {
  /** How many channels may have a backlog at a time. The others deliver at once. Infinity: all interleavings. */
  readonly slow: number;
  /** True: a link delivers its backlog in order. False: in any order, so it can also lose single messages. */
  readonly isOrdered: boolean;
}

/** With these channels, each successor of a state is exactly one step away. */
export const UNRESTRICTED: Channels = { slow: Infinity, isOrdered: false };

/** Enumerates what can happen next. */
export class Scheduler {
  /** The steps from the expanded state to the one being visited, or to a violation. */
  readonly trail: Step[] = [];
  readonly #slots: Slot[] = [];

  /** `operations` is sorted. `allows` restricts the steps that the scheduler chooses. */
  constructor(
    readonly transitions: Transitions,
    readonly operations: readonly OperationKind[],
    private readonly channels: Channels,
    readonly allows?: (step: Step) => boolean,
  ) {
    let unit = 1;
    for (const kind of new Set(operations)) {
      const requests = operations.filter((each) => each === kind).map((_, at) => requestIdOf(kind, at));
      this.#slots.push({ kind, requests, unit });
      unit *= requests.length + 1;
    }
  }

  /** Visits each state that follows from one choice: an event from the backlog, or an operation. */
  expand(state: State, visit: Visit): void {
    const { transitions } = this;
    for (let at = transitions.backlogStart; at < state.length; at += 1)
      if (this.#isNext(state, at)) this.#choose(state.toSpliced(at, 1), state[at] ?? 0, 0, visit);
    const used = state[USED] ?? 0;
    for (const { kind, requests, unit } of this.#slots) {
      const request = requests[Math.floor(used / unit) % (requests.length + 1)];
      if (request === undefined) continue;
      if (kind === 'duplicate') this.#duplicate(state, unit, visit);
      else
        for (let node = 0; node < transitions.model.ids.length; node += 1)
          for (const event of transitions.choices(state, node, kind, request))
            this.#choose(state.slice(), event, unit, visit);
    }
  }

  #duplicate(state: State, unit: number, visit: Visit): void {
    const { events, backlogStart } = this.transitions;
    for (let at = backlogStart; at < state.length; at += 1)
      if (this.#isNext(state, at) && events.row(state[at]).event.kind === 'message')
        this.#choose(state.slice(), ~(state[at] ?? 0), unit, visit);
  }

  /** The backlog is sorted by this key, and events with equal keys happen in order. */
  #keyOf(event = 0): number {
    return this.channels.isOrdered ? this.transitions.events.row(event).channel : event;
  }

  #isNext(state: State, at: number): boolean {
    return at === this.transitions.backlogStart || this.#keyOf(state[at]) !== this.#keyOf(state[at - 1]);
  }

  #choose(state: State, step: Step, unit: number, visit: Visit): void {
    if (this.allows?.(step) === false) return;
    const queue: number[] = [];
    state[USED] = (state[USED] ?? 0) + unit;
    this.#rewind(0);
    // A step without effect only uses something up. That matters only if it frees a channel.
    const freesChannel = unit === 0 && (this.channels.isOrdered || this.channels.slow !== Infinity);
    if (this.#apply(state, step, queue) || freesChannel) this.#settle(state, queue, visit);
  }

  /** Applies the queued events of fast channels. Before each, its channel may become slow instead. */
  #settle(state: State, queue: number[], visit: Visit): void {
    const slowChannels = this.channels.slow === Infinity ? null : this.#slowChannels(state);
    for (let at = 0; at < queue.length; at += 1) {
      const event = queue[at] ?? 0;
      if (slowChannels === null || slowChannels.includes(this.transitions.events.row(event).channel)) {
        this.#hold(state, event);
        continue;
      }
      if (slowChannels.length < this.channels.slow) {
        const { length } = this.trail;
        this.#settle(this.#hold(state.slice(), event), queue.slice(at + 1), visit);
        this.#rewind(length);
      }
      this.#apply(state, event, queue);
    }
    visit(state);
  }

  #apply(state: State, step: Step, queue: number[]): boolean {
    this.trail.push(step);
    const hasEffect = this.transitions.apply(state, eventOf(step), queue);
    if (!hasEffect) this.trail.pop();
    return hasEffect;
  }

  #rewind(length: number): void {
    while (this.trail.length > length) this.trail.pop();
  }

  #slowChannels(state: State): number[] {
    const channels: number[] = [];
    for (let at = this.transitions.backlogStart; at < state.length; at += 1) {
      const { channel } = this.transitions.events.row(state[at]);
      if (!channels.includes(channel)) channels.push(channel);
    }
    return channels;
  }

  #hold(state: State, event: number): State {
    const key = this.#keyOf(event);
    let at = state.length;
    for (; at > this.transitions.backlogStart && this.#keyOf(state[at - 1]) > key; at -= 1)
      state[at] = state[at - 1] ?? 0;
    state[at] = event;
    return state;
  }
}
