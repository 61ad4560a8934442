/** Repeats one fault, so that each round runs into any state left over from the previous recovery. */

import { createRandom, drawOne, nextFraction, nextInteger } from '../../../src/core/common/random.ts';
import type {
  ScheduledFault,
  ScheduledFaultKind,
  TabTransition,
} from '../../../src/sim/common/fault-kinds.ts';

interface Series {
  readonly kinds: readonly ScheduledFaultKind[];
  readonly forMs: readonly [number, number];
}

const TAKEOVERS: Series = { kinds: ['leader-closes'], forMs: [300, 2000] };
/** Each outage lasts longer than an election timeout. */
const OUTAGES: Series = { kinds: ['all-offline', 'all-offline', 'server-down'], forMs: [2500, 6000] };
const OTHERS: Series = {
  kinds: ['worker-crash', 'link-reset', 'storage-full', 'sleep', 'freeze', 'reopen'],
  forMs: [300, 4000],
};

/** The time between the end of a round and the start of the next one. */
const RECOVERY_MS = [3000, 6000] as const;
const ABSENCES: readonly ScheduledFaultKind[] = ['sleep', 'sleep', 'offline', 'page-blocked'];

/** Draws three or four rounds after `fromMs`. Usually one tab misses them, and returns as the last one ends. */
export function drawSeries(
  seed: number,
  fromMs: number,
  transitions: readonly TabTransition[],
): ScheduledFault[] {
  const random = createRandom(seed ^ 0x5e71);
  const series = drawOne(random, [TAKEOVERS, TAKEOVERS, OUTAGES, OTHERS]) ?? TAKEOVERS;
  const draw = (kinds: readonly ScheduledFaultKind[]): Omit<ScheduledFault, 'atMs' | 'forMs'> => ({
    kind: drawOne(random, kinds) ?? 'sleep',
    pick: nextInteger(random, 0, 1000),
    strength: nextFraction(random),
  });
  const repeated = draw(series.kinds);
  const startMs = fromMs + nextInteger(random, ...RECOVERY_MS);
  const faults: ScheduledFault[] = [];
  let atMs = startMs;
  let forMs = 0;
  for (let left = nextInteger(random, 3, 4); left > 0; left -= 1) {
    atMs += forMs + nextInteger(random, ...RECOVERY_MS);
    forMs = nextInteger(random, ...series.forMs);
    faults.push({ ...repeated, atMs, forMs });
  }
  if (nextFraction(random) < 0.25) return faults;

  const absence = { ...draw(ABSENCES), atMs: startMs, forMs: atMs + forMs - startMs };
  if (!transitions.includes('action-call')) return [absence, ...faults];
  // Aim the absence at about one network delay after an action call, when the call has arrived but its response has
  // not.
  const aimed = { ...absence, aim: 'action-call', strength: 0.55 + 0.15 * absence.strength } as const;
  return [aimed, { ...draw(['burst']), atMs: startMs, forMs: 0 }, ...faults];
}
