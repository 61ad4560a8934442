import {
  createRandom,
  drawOne,
  nextFraction,
  nextInteger,
  type Random,
} from '../../../src/core/common/random.ts';
import {
  ACTION_TRANSITIONS,
  APP_FAULT_KINDS,
  GUEST_FAULT_KINDS,
  GUEST_TRANSITIONS,
  HIDDEN_SLEEP_KIND,
  HOST_STALL_KIND,
  PATH_FAULT_KINDS,
  TAB_FAULT_KINDS,
  TAB_TRANSITIONS,
  TIMING_FAULT_KINDS,
  type ScheduledFault,
} from '../../../src/sim/common/fault-kinds.ts';
import { drawAimedFaults } from './aimed-faults.ts';
import { drawSeries } from './fault-series.ts';

/** Faults of whole tabs start within this time. */
export const TABS_BUSY_MS = 30_000;

/** Draws the faults of a whole-tab run, in the order in which they start. */
export function drawTabSchedule(seed: number, algorithm: 'tabs' | 'guests'): ScheduledFault[] {
  const random = createRandom(seed ^ 0x5eed);
  return drawFaultsOfTabs(seed, random, algorithm === 'guests').sort((a, b) => a.atMs - b.atMs);
}

function drawFaultsOfTabs(seed: number, random: Random, hasGuests: boolean): ScheduledFault[] {
  const transitions = hasGuests ? GUEST_TRANSITIONS : hasActions(seed) ? ACTION_TRANSITIONS : TAB_TRANSITIONS;
  const faults = [
    ...drawTabFaults(seed, random),
    ...drawPathFaults(seed),
    ...drawAppFaults(seed),
    ...drawHiddenSleep(seed),
  ];
  if (!isCalm(seed) && !hasLastingFaults(seed))
    faults.push(...drawAimedFaults(seed, transitions, TABS_BUSY_MS));
  const first = hasGuests
    ? [...faults.filter(({ kind }) => kind !== 'deploy'), ...drawGuestFaults(seed), ...drawHostStalls(seed)]
    : faults;
  if (!hasSeries(seed)) return first;
  const endMs = Math.max(...first.map(({ atMs, forMs }) => atMs + forMs));
  return [...first, ...drawSeries(seed, endMs, transitions)];
}

/** About one in three whole-tab runs continues with a series of identical faults. */
export function hasSeries(seed: number): boolean {
  return seed % 17 >= 10 && !isCalm(seed);
}

/** In one in three whole-tab runs, a tab's links have different speeds throughout the run. */
export function hasUnevenLinks(seed: number): boolean {
  return seed % 9 >= 6;
}

/** Draws two long faults, one after the other. Leases and receipts expire only during a long, uninterrupted fault. */
function drawLastingFaults(seed: number, random: Random): ScheduledFault[] {
  return [0, 1].map((turn) => ({
    kind:
      hasActions(seed) && nextFraction(random) < 0.6
        ? 'watches-stalled'
        : (drawOne(random, ['offline', 'worker-hang', 'sleep'] as const) ?? 'sleep'),
    atMs: turn * 19_000 + nextInteger(random, 2000, 4000),
    forMs: nextInteger(random, 11_000, 16_000),
    pick: nextInteger(random, 500, 1000),
    strength: 1,
  }));
}

/** Each run uses only some fault kinds, so that those overlap often. One run in seven has no faults. */
function drawTabFaults(seed: number, random: Random): ScheduledFault[] {
  if (hasLastingFaults(seed)) return drawLastingFaults(seed, random);
  const kinds = [...TAB_FAULT_KINDS, ...TIMING_FAULT_KINDS].filter(() => nextFraction(random) < 0.25);
  // `close-for-good` needs a browser with several tabs, which these seeds have.
  if (seed % 6 === 1 || seed % 6 === 3) kinds.push('close-for-good', 'close-for-good');
  return Array.from({ length: isCalm(seed) ? 0 : nextInteger(random, 1, 8) }, () => ({
    kind: drawOne(random, kinds) ?? 'reload',
    atMs: nextInteger(random, 1000, TABS_BUSY_MS),
    forMs: nextFraction(random) < 0.6 ? nextInteger(random, 1, 3000) : nextInteger(random, 5000, 18_000),
    pick: nextInteger(random, 0, 1000),
    strength: nextFraction(random),
  }));
}

/** Some runs also switch paths. These faults begin early, so that tabs can return to a direct path while they are busy. */
function drawPathFaults(seed: number): ScheduledFault[] {
  const random = createRandom(seed ^ 0x9a75);
  if (hasLastingFaults(seed) || isCalm(seed) || ![3, 4, 5, 6].includes(seed % 11)) return [];
  // Use only one kind besides `direct-broken`. With all kinds in one run, few circuits would last until a direct link
  // replaces them.
  const own = PATH_FAULT_KINDS[Math.floor(seed / 11) % PATH_FAULT_KINDS.length] ?? 'direct-broken';
  return Array.from({ length: nextInteger(random, 2, 5) }, (_, at) => ({
    kind: at % 2 === 0 ? own : 'direct-broken',
    atMs: nextInteger(random, 0, TABS_BUSY_MS / 2),
    forMs: nextInteger(random, 500, 12_000),
    pick: nextInteger(random, 0, 1000),
    strength: nextFraction(random),
  }));
}

/**
 * Whether a whole-tab run uses actions. Only about half do, because their traffic hides bugs that need an idle cluster.
 */
export function hasActions(seed: number): boolean {
  return seed % 13 >= 7;
}

/** A run with actions and faults has each of these kinds with a chance of one half. */
function drawAppFaults(seed: number): ScheduledFault[] {
  const random = createRandom(seed ^ 0xac75);
  const kinds = APP_FAULT_KINDS.filter(() => hasActions(seed) && !isCalm(seed) && nextFraction(random) < 0.5);
  return kinds.flatMap((kind) =>
    Array.from({ length: nextInteger(random, 1, kind === 'deploy' ? 2 : 4) }, () => ({
      kind,
      atMs: nextInteger(random, 1000, TABS_BUSY_MS),
      forMs: kind === 'date-set' ? 0 : nextInteger(random, 500, 10_000),
      pick: nextInteger(random, 0, 1000),
      strength: nextFraction(random),
    })),
  );
}

/** One in four runs with faults has a sleep that outlasts a lease, hidden by setting the date back. */
function drawHiddenSleep(seed: number): ScheduledFault[] {
  const random = createRandom(seed ^ 0x51ee);
  if (isCalm(seed) || nextFraction(random) >= 0.25) return [];
  return [
    {
      kind: HIDDEN_SLEEP_KIND,
      atMs: nextInteger(random, 1000, TABS_BUSY_MS / 2),
      forMs: nextInteger(random, 13_000, 18_000),
      pick: nextInteger(random, 0, 1000),
      strength: nextFraction(random),
    },
  ];
}

function drawGuestFaults(seed: number): ScheduledFault[] {
  const random = createRandom(seed ^ 0x6e57);
  return Array.from({ length: isCalm(seed) ? 0 : nextInteger(random, 1, 6) }, () => ({
    kind: drawOne(random, GUEST_FAULT_KINDS) ?? 'member-cut',
    atMs: nextInteger(random, 1000, TABS_BUSY_MS),
    forMs: nextInteger(random, 500, 10_000),
    pick: nextInteger(random, 0, 1000),
    strength: nextFraction(random),
  }));
}

function drawHostStalls(seed: number): ScheduledFault[] {
  const random = createRandom(seed ^ 0x57a1);
  return Array.from({ length: isCalm(seed) ? 0 : nextInteger(random, 0, 2) }, () => ({
    kind: HOST_STALL_KIND,
    atMs: nextInteger(random, 1000, TABS_BUSY_MS),
    forMs: nextInteger(random, 1000, 10_000),
    pick: nextInteger(random, 0, 1000),
    strength: nextFraction(random),
  }));
}

export function hasLastingFaults(seed: number): boolean {
  return seed % 8 === 4 || (hasActions(seed) && seed % 8 === 0);
}

function isCalm(seed: number): boolean {
  return seed % 7 === 3;
}
