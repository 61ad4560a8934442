import { ROUND_TRIPS, SILENCE, type CallKind, type Limit } from './limits.ts';
import type { WaitingPerson, WaitRoom } from './room.ts';
import { Stopwatch } from './stopwatch.ts';

export const EPISODE_KINDS = [
  'step-for-one',
  'step-for-all',
  'stall',
  'reload',
  'crash',
  'lid',
  'absence',
  'departure',
] as const;
type Kind = (typeof EPISODE_KINDS)[number];

/** The extra round-trip times that a latency step chooses from. Each step may raise or lower the latency. */
const EXTRA_ROUND_TRIPS_MS = [0, 0, 300, 1200, 2400, 4000, 5700];
/** How long the only voter stays away while the others make calls. All have begun by the lower bound. */
const OUTAGE_MS = [3001, 20_000] as const;
const HOUR_MS = 3_600_000;
/** After this time, the tabs have measured the round trips, and have placed the votes and the guests. */
const REST: Limit = { floorMs: 10_000, roundTrips: 12 };

/** Injects the faults of a run. After each, all tabs make calls, some of them immediately. */
export class Episodes {
  readonly counts = new Map<string, number>();
  readonly #stopwatch: Stopwatch;
  /** The previous episode's kind, which one episode in three repeats. */
  #lastKind: Kind | null = null;
  /** The calls that were made while the room's only voter was away. */
  readonly #waitingCalls: Promise<unknown>[] = [];

  constructor(private readonly room: WaitRoom) {
    this.#stopwatch = new Stopwatch(room);
  }

  async play(): Promise<void> {
    const { room } = this;
    const drawn = room.pick([...EPISODE_KINDS, 'step-for-one', 'step-for-all'] as const);
    const kind = room.pick([drawn, drawn, this.#lastKind ?? drawn]);
    this.#lastKind = kind;
    const person = room.pick(kind === 'departure' ? room.members : room.people);
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    room.referee.note('fault', `${kind} of ${person.name}`);
    await this.#faults[kind](person);
    await this.rest();
  }

  /** Lets the cluster recover, and then times calls by the limits that apply without a fault. */
  async rest(): Promise<void> {
    await this.room.sleep(this.#stopwatch.msOf(REST));
    this.#stopwatch.onRecovered();
    this.room.referee.note('rest');
    await this.#callEverywhere();
  }

  readonly #faults: Record<Kind, (person: WaitingPerson) => Promise<unknown>> = {
    'step-for-one': (person) => this.#step([person]),
    'step-for-all': () => this.#step(this.room.people),
    stall: (person) => {
      const { room } = this;
      const forMs = room.draw([500, 10_000]);
      for (const { tab } of room.pick([[person], room.people]))
        tab.browser.stalledUntil = room.referee.time.now + forMs;
      this.#stopwatch.onFault(forMs);
      return this.#callEverywhere();
    },
    reload: (person) => {
      this.#close(person);
      return this.#reopen(person);
    },
    crash: async (person) => {
      this.#onDeparture(person);
      person.tab.crash();
      this.#stopwatch.onFault(this.#stopwatch.msOf(SILENCE));
      await this.#callInAbsence();
      await this.#reopen(person);
    },
    lid: async (person) => {
      const { opening, tab } = person;
      this.#onDeparture(person);
      tab.browser.sleep();
      this.#stopwatch.onFault(this.#stopwatch.msOf(SILENCE));
      await this.#passTime();
      person.opening = opening;
      tab.browser.wake();
      await this.#onReturn(person);
    },
    absence: async (person) => {
      this.#close(person);
      await this.#passTime();
      await this.#reopen(person);
    },
    departure: async (person) => {
      const { room } = this;
      await this.#stopwatch.time(person, room.allowsLeave ? room.pick(['close', 'leave']) : 'close');
      this.#close(person);
      await this.#reopen(person);
    },
  };

  async #step(people: readonly WaitingPerson[]): Promise<void> {
    const extraMs = this.room.pick(EXTRA_ROUND_TRIPS_MS);
    for (const { tab } of people) tab.browser.extraDelayMs = extraMs / 2;
    this.room.referee.note('extra round trip', `${extraMs} ms`);
    this.#stopwatch.onFault();
    await this.#callEverywhere();
  }

  /** Simulates a few seconds, and then advances the dates by hours or days. Open tabs make calls. */
  async #passTime(): Promise<void> {
    const { room } = this;
    await room.sleep(room.draw([1000, 20_000]));
    const hours = room.pick([0, 3, 72]);
    for (const { tab } of room.people) tab.browser.epochMs += hours * HOUR_MS;
    room.referee.note('hours pass', String(hours));
    this.#stopwatch.onFault();
    await this.#callInAbsence();
  }

  #close(person: WaitingPerson): void {
    this.#onDeparture(person);
    person.tab.closeWithGoodbye();
    this.#stopwatch.onFault();
  }

  async #reopen(person: WaitingPerson): Promise<void> {
    await this.room.open(person);
    await this.#onReturn(person);
  }

  #onDeparture(person: WaitingPerson): void {
    this.#stopwatch.isVoterAway = this.room.dependsOn(person);
    person.opening = null;
  }

  /** The remaining tabs make calls. If the only voter is away, those can finish only after its return. */
  async #callInAbsence(): Promise<void> {
    const { room } = this;
    const calls = this.#callEverywhere();
    if (this.#stopwatch.isVoterAway) {
      room.referee.note('sole voter away');
      this.#waitingCalls.push(calls);
      await room.sleep(room.draw(OUTAGE_MS));
    } else await calls;
  }

  async #onReturn(person: WaitingPerson): Promise<void> {
    this.#stopwatch.isVoterAway = false;
    this.#stopwatch.onFault();
    // The limits assume that a tab makes one call at a time.
    const waiting = this.#waitingCalls.splice(0);
    if (waiting.length > 0) await Promise.all([...waiting, this.#callIn(person, true)]);
    else await this.#callEverywhere(person);
  }

  #callEverywhere(hasty?: WaitingPerson): Promise<unknown> {
    return Promise.all(this.room.people.map((person) => this.#callIn(person, person === hasty)));
  }

  /** Makes two calls, one after the other, if the tab is open. A hasty person begins at once. */
  async #callIn(person: WaitingPerson, isHasty: boolean): Promise<void> {
    const { room } = this;
    const kinds = (Object.keys(ROUND_TRIPS[person.role]) as CallKind[]).filter(
      (kind) => kind !== 'close' && kind !== 'leave',
    );
    if (!isHasty) await room.sleep(room.pick([0, room.draw([0, 3000])]));
    await this.#stopwatch.time(person, room.pick(kinds));
    await this.#stopwatch.time(person, room.pick(kinds));
  }
}
