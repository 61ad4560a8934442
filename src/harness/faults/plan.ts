import { drawOne, nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { CALM, drawMix, type Mix } from './mix.ts';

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

const RECENT_SENDERS = 8;
/** A module that sends as it starts could otherwise be bounced every millisecond. */
const MAX_BOUNCES = 1000;

/**
 * Decides when faults strike and clients call. It knows nothing about the algorithm: it compares message types, but
 * never reads them.
 */
export class FaultPlan {
  /** How long a simulated run should follow this plan. */
  readonly durationMs: number;
  #isOver = false;
  readonly #senders: string[] = [];
  readonly #types: string[] = [];
  readonly #requestTypes: string[] = [];
  readonly #responseTypes: string[] = [];
  readonly #lastSentMs = new Map<string, Map<string, number>>();
  readonly #down = new Map<string, 'restart' | 'resume'>();
  #isolated: string | null = null;
  #bounces = 0;
  #crowdEndMs = -Infinity;
  readonly #mix: Mix;

  constructor(
    private readonly stage: Stage,
    private readonly random: Random,
    hasFaults = true,
  ) {
    this.#mix = hasFaults ? drawMix(random) : CALM;
    const { loss, duplication, late, lateness, strikes, clients, duration } = this.#mix;
    this.durationMs = duration * stage.paceMs;
    if (loss + duplication + late > 0)
      stage.inject({ kind: 'noise', loss, duplication, late, lateMs: Math.ceil(lateness * stage.paceMs) });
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
      (isResponse ? this.#responseTypes : this.#requestTypes).push(type);
    }
    // Each seed chooses one type, so that rare types are hit as often as heartbeats.
    const chosen = (types: readonly string[]): boolean => type === types[Math.floor(mix.type * types.length)];
    // A response is usually a promise to remember something.
    const promises = this.#responseTypes.length > 0 && mix.hasVolleys ? this.#responseTypes : this.#types;
    const isFragile = !mix.bouncesOne || member === stage.members.at(-1);
    if (isFragile && chosen(promises) && this.#chance(mix.bounceAfterType)) this.#bounce(member);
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
      const members = this.#mix.hasVolleys ? stage.members : [this.#pick(stage.members)];
      const calls = members.map((member) =>
        this.#call(member, this.#chance(this.#mix.reads) ? 'read' : 'write'),
      );
      void Promise.all(calls).then(goOn);
    });
  }

  async #call(member: string, kind: 'read' | 'write'): Promise<void> {
    const isOk = await this.stage.call(member, kind);
    if (!isOk || this.#isOver) return;
    if (kind === 'write' && this.#chance(this.#mix.isolateOnAnswer)) this.#isolateAfterAnswer();
    if (this.#chance(this.#mix.crashOnAnswer))
      for (const one of this.#pick([[member], [this.#victim()], this.stage.members])) this.#bounce(one);
  }

  /** A module may answer while it is cut off. Each crowd would then cause several more, unless it is ignored. */
  #isolateAfterAnswer(): void {
    const { clock, paceMs } = this.stage;
    if (clock.now() < this.#crowdEndMs) return;
    this.#crowdEndMs = clock.now() + paceMs / 5;
    this.#isolate(this.#victim());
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
    if (strike === 'pause-all') this.#pauseAll();
    else this.#within(this.#mix.interval * paceMs, () => this.#strike());
  }

  /** The members' timers then expire together. */
  #pauseAll(): void {
    const { members, paceMs, clock } = this.stage;
    for (const member of members) this.#takeDown('pause', member);
    clock.after(2 * paceMs, () => {
      if (this.#isOver) return;
      this.#heal();
      this.#within(4 * paceMs, () => this.#strike());
    });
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
    if (this.#down.has(member)) return;
    this.#down.set(member, kind === 'crash' ? 'restart' : 'resume');
    this.stage.inject({ kind, member });
  }

  #bounce(member: string): void {
    if (this.#bounces >= MAX_BOUNCES) return;
    this.#bounces += 1;
    this.stage.inject({ kind: 'crash', member });
    this.#within(this.#mix.downtime * this.stage.paceMs, () =>
      this.stage.inject({ kind: 'restart', member }),
    );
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
