/** Faults that a page causes for its node. */

import { createRandom, drawOne, nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import {
  LINK_FAULT_KINDS,
  MOVE_VOTES_KIND,
  type ScheduledFault,
  type ScheduledFaultKind,
} from './fault-kinds.ts';

/** The faults that interrupt a move of the votes. */
const INTERRUPTIONS = ['crash', 'flicker', 'isolate', 'campaign', 'campaign', 'pause'] as const;
/** A series of moves starts and ends within this time. */
const SERIES_MS = 15_000;

/** All faults start between `fromMs` and `untilMs`. */
export function drawPageFaults(
  seed: number,
  isRoom: boolean,
  fromMs: number,
  untilMs: number,
): ScheduledFault[] {
  const random = createRandom(seed ^ 0x9a6e);
  const faults: ScheduledFault[] = [];
  for (const kind of LINK_FAULT_KINDS.filter(() => nextFraction(random) < 0.4)) {
    for (let left = nextInteger(random, 1, 6); left > 0; left -= 1)
      faults.push(drawFault(random, kind, nextInteger(random, fromMs, untilMs)));
  }
  for (let left = isRoom ? nextInteger(random, 0, 3) : 0; left > 0; left -= 1)
    faults.push(...drawMoves(random, nextInteger(random, fromMs, untilMs - SERIES_MS)));
  return faults;
}

/**
 * Schedules back-to-back changes to the set of voters, with other faults around each. The room then returns to its
 * usual number of voters.
 */
function drawMoves(random: Random, fromMs: number): ScheduledFault[] {
  const faults = drawFaultsAround(random, fromMs);
  let atMs = fromMs;
  for (let left = nextInteger(random, 1, 4); left > 0; left -= 1) {
    const move = drawFault(random, MOVE_VOTES_KIND, atMs);
    atMs += move.forMs;
    faults.push(move, ...drawFaultsAround(random, atMs));
  }
  return faults;
}

/**
 * Draws faults close to the membership change at `atMs`. The change takes only a few milliseconds, so randomly timed
 * faults would rarely hit it.
 */
function drawFaultsAround(random: Random, atMs: number): ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  if (nextFraction(random) < 0.5)
    faults.push(drawFault(random, 'disk-slow', atMs - nextInteger(random, 0, 500)));
  if (nextFraction(random) < 0.5)
    faults.push(
      drawFault(random, drawOne(random, INTERRUPTIONS) ?? 'crash', atMs + nextInteger(random, 0, 100)),
    );
  return faults.map((fault) => (nextFraction(random) < 0.7 ? { ...fault, hitsLeader: true } : fault));
}

function drawFault(random: Random, kind: ScheduledFaultKind, atMs: number): ScheduledFault {
  return {
    kind,
    atMs,
    forMs: nextInteger(random, 100, 3000),
    pick: nextInteger(random, 0, 0xffff),
    strength: nextFraction(random),
  };
}
