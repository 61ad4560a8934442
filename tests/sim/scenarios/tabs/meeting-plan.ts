import { createRandom, nextFraction, nextInteger } from '../../../../src/core/common/random.ts';
import { PROBATION_MS, PROBATION_RESET_MS } from '../../../../src/rooms/library/worker/voters/roster.ts';

export const PEOPLE = { least: 3, most: 12 };
/** The mean time between two arrivals or departures. The times are exponentially distributed. */
const CHANGE_MS = 60_000;
const SILENT_SHARE = 0.1;
/** The other tabs have noticed an arrival after this time. */
const NOTICE_MS = 2000;

export interface MeetingChange {
  readonly atMs: number;
  readonly person: number;
  readonly kind: 'arrival' | 'goodbye' | 'silent departure';
}

export interface MeetingPlan {
  /** The people who are present at the start. */
  readonly first: readonly number[];
  readonly changes: readonly MeetingChange[];
}

/** Draws who comes and goes. A person who arrives may have been there before. */
export function planMeeting(seed: number, durationMs: number): MeetingPlan {
  const random = createRandom(seed ^ 0x3ee7);
  const absent = Array.from({ length: PEOPLE.most }, (_, person) => person);
  const present: number[] = [];
  const move = (from: number[], to: number[]): number => {
    const [person = 0] = from.splice(nextInteger(random, 0, from.length - 1), 1);
    to.push(person);
    return person;
  };
  const gapMs = (): number => Math.round(-CHANGE_MS * Math.log(1 - nextFraction(random)));
  const first = Array.from({ length: nextInteger(random, PEOPLE.least, PEOPLE.most) }, () =>
    move(absent, present),
  );
  const changes: MeetingChange[] = [];
  for (let atMs = gapMs(); atMs < durationMs; atMs += gapMs()) {
    const isArrival = nextFraction(random) < 0.5;
    if (present.length === PEOPLE.least || (isArrival && present.length < PEOPLE.most)) {
      changes.push({ atMs, person: move(absent, present), kind: 'arrival' });
    } else {
      const person = move(present, absent);
      changes.push({
        atMs,
        person,
        kind: nextFraction(random) < SILENT_SHARE ? 'silent departure' : 'goodbye',
      });
    }
  }
  return { first, changes };
}

/** A part of a meeting, of which the run may skip at most `spareMs`. */
interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  spareMs: number;
}

/**
 * Limits how much idle time a run may skip. The tabs' clocks miss skipped time, but they determine how long a returning
 * member waits for a vote (its probation). So returns that are far apart must stay far apart, and the probation after a
 * quick return must be simulated in full.
 */
export class SkipBudget {
  readonly #spans: Span[] = [];

  constructor({ first, changes }: MeetingPlan) {
    const arrivedAt = new Map(first.map((person) => [person, 0]));
    for (const { atMs, person } of changes.filter(({ kind }) => kind === 'arrival')) {
      const lastMs = arrivedAt.get(person);
      arrivedAt.set(person, atMs);
      if (lastMs === undefined) continue;
      const spareMs = atMs - lastMs - PROBATION_RESET_MS - NOTICE_MS;
      if (spareMs >= 0) this.#spans.push({ fromMs: lastMs, toMs: atMs, spareMs });
      else this.#spans.push({ fromMs: atMs, toMs: atMs + Math.max(...PROBATION_MS) + NOTICE_MS, spareMs: 0 });
    }
  }

  /** Returns how much of the time until the next change the run skips now. */
  take(nowMs: number, changeAtMs: number): number {
    const open = this.#spans.filter(({ fromMs, toMs }) => fromMs <= nowMs && nowMs < toMs);
    const skippedMs = Math.min(changeAtMs - nowMs, ...open.map(({ spareMs }) => spareMs));
    for (const span of open) span.spareMs -= skippedMs;
    return skippedMs;
  }
}
