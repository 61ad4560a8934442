import type { MemberId } from '../../core/common/ids.ts';
import type { Message } from '../../core/message.ts';
import { nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import type { Stamp } from '../../instruments/trace/log/tracer.ts';
import { decodeMessage, encodeMessage } from '../../core/message-codec.ts';
import type { Scheduler } from '../common/scheduler.ts';

/** A message in flight. `stamp` is its trace metadata, or null if tracing is off. */
export interface Parcel {
  readonly message: Message;
  readonly stamp: Stamp | null;
}

/** A message in flight. Messages are numbered within the run. */
export interface SimFlight extends Parcel {
  readonly id: number;
  readonly leftAt: number;
  arrivesAt: number;
}

/** How the network disturbs messages. Probabilities are from 0 to 1. */
export interface NetworkFaults {
  lossProbability: number;
  duplicateProbability: number;
  /** The chance that a message takes up to `reorderMs` longer, so that later ones may overtake it. */
  reorderProbability: number;
  reorderMs: number;
  /** The chance that a message is held until `releaseHeld` is called. */
  holdProbability: number;
}

export const NO_NETWORK_FAULTS: NetworkFaults = {
  lossProbability: 0,
  duplicateProbability: 0,
  reorderProbability: 0,
  reorderMs: 0,
  holdProbability: 0,
};

const MAX_HELD = 500;

export type NetworkEvent = 'loss' | 'duplicate' | 'reorder' | 'hold' | 'late-delivery' | 'cut';

/** Carries messages between members. It may delay, drop or duplicate them, according to its current faults. */
export class SimNetwork {
  faults: NetworkFaults = { ...NO_NETWORK_FAULTS };
  /** Whether a directed link is cut. */
  isCut: (from: MemberId, to: MemberId) => boolean = () => false;
  /** Selects messages that are always held. */
  isHeld: (message: Message) => boolean = () => false;
  /** The messages in flight, by number. Only a watched network keeps them. */
  readonly flights = new Map<number, SimFlight>();
  #lastFlight = 0;
  #held: Parcel[] = [];
  /** The arrival time of the last message on each link. Links keep their order unless a fault reorders them. */
  readonly #lastArrival = new Map<MemberId, Map<MemberId, number>>();

  constructor(
    private readonly scheduler: Scheduler,
    private readonly random: Random,
    private readonly options: {
      readonly latencyMs: readonly [number, number];
      readonly codec: boolean;
      readonly isWatched?: boolean;
    },
    private readonly deliver: (parcel: Parcel) => void,
    private readonly onEvent: (event: NetworkEvent, message: Message) => void,
  ) {}

  send(parcel: Parcel): void {
    const { random, faults } = this;
    const { from, to } = parcel.message;
    if (this.isCut(from, to)) {
      this.onEvent('cut', parcel.message);
      return;
    }
    if (this.isHeld(parcel.message)) {
      this.#hold(parcel);
      return;
    }
    if (faults.lossProbability > 0 && nextFraction(random) < faults.lossProbability) {
      this.onEvent('loss', parcel.message);
      return;
    }
    if (faults.holdProbability > 0 && nextFraction(random) < faults.holdProbability) {
      this.#hold(parcel);
      return;
    }
    this.#carry(parcel);
    if (faults.duplicateProbability > 0 && nextFraction(random) < faults.duplicateProbability) {
      this.onEvent('duplicate', parcel.message);
      this.#carry(parcel);
    }
  }

  /** Delivers the held messages, in any order. */
  releaseHeld(): void {
    const held = this.#held;
    this.#held = [];
    for (const parcel of held) {
      this.onEvent('late-delivery', parcel.message);
      this.#arriveIn(parcel, nextInteger(this.random, 0, 200));
    }
  }

  #hold(parcel: Parcel): void {
    if (this.#held.length >= MAX_HELD) return;
    this.onEvent('hold', parcel.message);
    this.#held.push(parcel);
  }

  #carry(parcel: Parcel): void {
    const { random, faults } = this;
    const { message } = parcel;
    const [min, max] = this.options.latencyMs;
    const delayMs = nextInteger(random, min, max);
    if (faults.reorderProbability > 0 && nextFraction(random) < faults.reorderProbability) {
      this.onEvent('reorder', message);
      this.#arriveIn(parcel, delayMs + nextInteger(random, 0, faults.reorderMs));
      return;
    }
    let links = this.#lastArrival.get(message.from);
    if (links === undefined) this.#lastArrival.set(message.from, (links = new Map<MemberId, number>()));
    const arrival = Math.max(this.scheduler.now + delayMs, links.get(message.to) ?? 0);
    links.set(message.to, arrival);
    this.#arriveIn(parcel, arrival - this.scheduler.now);
  }

  #arriveIn({ message, stamp }: Parcel, delayMs: number): void {
    const received = this.options.codec ? decodeMessage(encodeMessage(message)) : message;
    const { scheduler, flights } = this;
    if (this.options.isWatched !== true) {
      scheduler.at(scheduler.now + delayMs, () => this.deliver({ message: received, stamp }));
      return;
    }
    const flight = {
      id: (this.#lastFlight += 1),
      message,
      stamp,
      leftAt: scheduler.now,
      arrivesAt: scheduler.now + delayMs,
    };
    flights.set(flight.id, flight);
    // Check again on arrival, because a lab user may have delayed or dropped the message meanwhile.
    const arrive = (): void => {
      if (scheduler.now < flight.arrivesAt) scheduler.at(flight.arrivesAt, arrive);
      else if (flights.delete(flight.id)) this.deliver({ message: received, stamp });
    };
    scheduler.at(flight.arrivesAt, arrive);
  }
}
