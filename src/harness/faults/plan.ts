import { drawOne, nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import type { Clock } from '../../shared/base/clock.ts';

export type Link = readonly [from: string, to: string];

/** A fault, or the end of one. `restart` starts a crashed node, and does nothing to a running one. */
export type Fault =
  /** Replaces the directed links that deliver nothing. */
  | { readonly kind: 'cut'; readonly links: readonly Link[] }
  /** Replaces the probabilities with which any message is lost, duplicated or delayed by up to `lateMs`. */
  | {
      readonly kind: 'noise';
      readonly loss: number;
      readonly duplication: number;
      readonly late: number;
      readonly lateMs: number;
    }
  | { readonly kind: 'crash' | 'restart' | 'pause' | 'resume'; readonly member: string };

export const NO_NOISE: Fault = { kind: 'noise', loss: 0, duplication: 0, late: 0, lateMs: 0 };

/** The cluster on which a plan acts, in the simulator or in real tabs. */
export interface Stage {
  readonly members: readonly string[];
  readonly clock: Pick<Clock, 'after' | 'now'>;
  /** The module's own time scale, such as its election timeout. */
  readonly paceMs: number;
  /** The longest that a message and a write usually take together. */
  readonly hopMs: number;
  inject(fault: Fault): void;
  /** Makes one of the workload's calls. Resolves with whether it has succeeded. */
  call(member: string, kind: 'read' | 'write'): Promise<boolean>;
}

const STRIKES = ['isolate', 'split', 'cut-link', 'crash', 'bounce', 'pause', 'crash-all'] as const;
const RECENT_SENDERS = 8;

/**
 * Decides when faults strike and clients call. It knows nothing about the algorithm: it compares message types, but
 * never reads them. Each seed draws its own subset of faults and rates, because a bug often needs some faults to be
 * absent (swarm testing, Groce et al. 2012).
 */
export class FaultPlan {
  #isOver = false;
  readonly #senders: string[] = [];
  readonly #types: string[] = [];
  readonly #requestTypes: string[] = [];
  readonly #lastSentMs = new Map<string, Map<string, number>>();
  readonly #down = new Map<string, 'restart' | 'resume'>();
  #isolated: string | null = null;
  readonly #mix: Mix;

  constructor(
    private readonly stage: Stage,
    private readonly random: Random,
    hasFaults = true,
  ) {
    this.#mix = hasFaults ? drawMix(random) : CALM;
    const { loss, duplication, late, strikes, clients } = this.#mix;
    if (loss + duplication + late > 0)
      stage.inject({ kind: 'noise', loss, duplication, late, lateMs: 3 * stage.paceMs });
    if (strikes.length > 0) this.#within(2 * stage.paceMs, () => this.#strike());
    for (let client = 0; client < clients; client += 1) this.#think();
  }

  /** Ends the plan. The caller heals the faults. */
  stop(): void {
    this.#isOver = true;
  }

  /** Tells the plan that a member has sent a message. */
  onSent(member: string, type: string, isResponse: boolean): void {
    if (this.#isOver) return;
    const { stage } = this;
    const mix = this.#mix;
    if (!this.#types.includes(type)) {
      this.#types.push(type);
      if (!isResponse) this.#requestTypes.push(type);
    }
    // Each seed chooses one type, so that rare types are hit as often as heartbeats.
    const chosen = (types: readonly string[]): boolean => type === types[Math.floor(mix.type * types.length)];
    if (chosen(this.#types) && this.#chance(mix.bounceAfterType)) this.#bounce(member);
    if (isResponse) return;
    if (this.#senders.push(member) > RECENT_SENDERS) this.#senders.shift();
    const lastSentMs = this.#lastSentMs.get(member) ?? new Map<string, number>();
    this.#lastSentMs.set(member, lastSentMs);
    const silentMs = stage.clock.now() - (lastSentMs.get(type) ?? -Infinity);
    lastSentMs.set(type, stage.clock.now());
    // A member that starts to send a type of request has probably taken on a role.
    const hasNewRole = silentMs > stage.paceMs / 2 && chosen(this.#requestTypes) && member !== this.#isolated;
    if (!hasNewRole || !this.#chance(mix.isolateOnRole)) return;
    const hops = this.#pick(mix.hops);
    if (hops === 0) this.#isolate(member);
    else this.#within(hops * stage.hopMs, () => this.#isolate(member));
  }

  #think(): void {
    const { stage } = this;
    this.#within(this.#mix.think * stage.paceMs, () => {
      let isWaiting = true;
      const goOn = (): void => {
        if (isWaiting) this.#think();
        isWaiting = false;
      };
      // A client does not wait forever, but its call stays open.
      stage.clock.after(4 * stage.paceMs, goOn);
      void this.#call(this.#pick(stage.members), this.#chance(this.#mix.reads) ? 'read' : 'write').then(goOn);
    });
  }

  async #call(member: string, kind: 'read' | 'write'): Promise<void> {
    const isOk = await this.stage.call(member, kind);
    if (!isOk || this.#isOver || kind === 'read' || !this.#chance(this.#mix.strikeOnAcknowledgement)) return;
    if (this.#mix.crashesOnAcknowledgement) for (const one of this.stage.members) this.#bounce(one);
    else this.#isolate(this.#victim());
  }

  #strike(): void {
    const { members, paceMs } = this.stage;
    const strike = this.#chance(0.25) ? 'heal' : this.#pick(this.#mix.strikes);
    const victim = this.#victim();
    if (strike === 'heal' || strike === 'crash' || strike === 'pause') this.#heal();
    if (strike === 'crash' || strike === 'pause') this.#takeDown(strike, victim);
    else if (strike === 'isolate') this.#isolate(victim);
    else if (strike === 'cut-link') this.#cut([victim], [this.#pick(members)], this.#chance(0.3));
    else if (strike === 'split') this.#split(members.filter(() => this.#chance(0.5)));
    else if (strike === 'bounce') this.#bounce(victim);
    else if (strike === 'crash-all') for (const member of members) this.#bounce(member);
    this.#within(this.#mix.interval * paceMs, () => this.#strike());
  }

  /** Usually a member that has been sending requests, which is how a leader looks from outside. */
  #victim(): string {
    return this.#pick(this.#senders.length > 0 && this.#chance(0.6) ? this.#senders : this.stage.members);
  }

  /** Clients may crowd at the isolated member, so that it collects work that the others never see. */
  #isolate(member: string): void {
    const others = this.stage.members.filter((other) => other !== member);
    // A larger cluster needs a larger minority, or its majorities would always overlap in more than one member.
    const companions = others.length > 3 && this.#chance(0.5) ? [this.#pick(others)] : [];
    this.#split([member, ...companions]);
    this.#isolated = member;
    for (let left = this.#pick(this.#mix.crowds); left > 0; left -= 1)
      this.#within(this.stage.paceMs / 10, () => void this.#call(member, 'write'));
  }

  #split(side: readonly string[]): void {
    this.#cut(
      side,
      this.stage.members.filter((member) => !side.includes(member)),
      false,
    );
  }

  #cut(senders: readonly string[], receivers: readonly string[], isOneWay: boolean): void {
    const links = senders.flatMap((from) =>
      receivers.filter((to) => to !== from).map((to): Link => [from, to]),
    );
    this.#isolated = null;
    this.stage.inject({
      kind: 'cut',
      links: isOneWay ? links : [...links, ...links.map(([from, to]): Link => [to, from])],
    });
  }

  #takeDown(kind: 'crash' | 'pause', member: string): void {
    this.#down.set(member, kind === 'crash' ? 'restart' : 'resume');
    this.stage.inject({ kind, member });
  }

  #bounce(member: string): void {
    this.stage.inject({ kind: 'crash', member });
    this.#within(this.stage.paceMs / 10, () => this.stage.inject({ kind: 'restart', member }));
  }

  #heal(): void {
    this.#split([]);
    for (const [member, kind] of this.#down) this.stage.inject({ kind, member });
    this.#down.clear();
  }

  /** Runs a step at a random time within `ms`, unless the plan has ended by then. */
  #within(ms: number, step: () => void): void {
    this.stage.clock.after(nextInteger(this.random, 1, Math.ceil(ms)), () => this.#isOver || step());
  }

  #chance(probability: number): boolean {
    return probability > 0 && nextFraction(this.random) < probability;
  }

  #pick<T>(choices: readonly T[]): T {
    return drawOne(this.random, choices) as T;
  }
}

/** One seed's faults and rates. Times are in multiples of the pace. */
interface Mix {
  readonly loss: number;
  readonly duplication: number;
  readonly late: number;
  readonly strikes: readonly (typeof STRIKES)[number][];
  /** The longest time between two strikes. */
  readonly interval: number;
  readonly clients: number;
  /** The longest time between a client's calls. */
  readonly think: number;
  readonly reads: number;
  /** Chooses the message type that the triggers watch, as a fraction of the types seen so far. */
  readonly type: number;
  readonly bounceAfterType: number;
  readonly isolateOnRole: number;
  /** How many hops after its new role a member may be isolated. */
  readonly hops: readonly number[];
  /** How many writes an isolated member may get. */
  readonly crowds: readonly number[];
  readonly strikeOnAcknowledgement: number;
  readonly crashesOnAcknowledgement: boolean;
}

const CALM: Mix = {
  loss: 0,
  duplication: 0,
  late: 0,
  strikes: [],
  interval: 0,
  clients: 4,
  think: 0.5,
  reads: 0.5,
  type: 0,
  bounceAfterType: 0,
  isolateOnRole: 0,
  hops: [0],
  crowds: [0],
  strikeOnAcknowledgement: 0,
  crashesOnAcknowledgement: false,
};

function drawMix(random: Random): Mix {
  const pick = <const T>(...choices: T[]): T => drawOne(random, choices) as T;
  const type = nextFraction(random);
  // One seed in four only chases whichever member takes on a role, while the other clients are nearly silent.
  if (nextFraction(random) < 0.25)
    return {
      ...CALM,
      type,
      clients: 1,
      think: pick(4, 20),
      isolateOnRole: pick(0.7, 0.9),
      hops: pick([0], [0, 0, 4], [0, 2, 4]),
      crowds: pick([1], [0, 1], [1, 3]),
      strikeOnAcknowledgement: pick(0.5, 1),
    };
  return {
    loss: pick(0, 0, 0.05, 0.3),
    duplication: pick(0, 0, 0.1),
    late: pick(0, 0.02, 0.2),
    strikes: STRIKES.filter(() => nextFraction(random) < 0.35),
    interval: pick(1, 4, 8),
    clients: 4,
    think: pick(0.2, 1, 1, 4, 10),
    reads: pick(0.2, 0.5),
    type,
    bounceAfterType: pick(0, 0, 0, 0.2, 1),
    isolateOnRole: pick(0, 0.6, 0.9),
    hops: [0, 0, 1, 2, 4],
    crowds: pick([0], [0, 1], [0, 2, 8]),
    strikeOnAcknowledgement: pick(0, 0, 0, 0.3),
    crashesOnAcknowledgement: pick(false, true),
  };
}
