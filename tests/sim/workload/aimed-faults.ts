/** Aimed faults wait for a transition and hit the tab that is making it. Randomly timed faults would rarely do so. */

import { createRandom, drawOne, nextFraction, nextInteger } from '../../../src/core/common/random.ts';
import type {
  ScheduledFault,
  ScheduledFaultKind,
  TabTransition,
} from '../../../src/sim/common/fault-kinds.ts';

interface Aim {
  /** One of these faults is injected first, to trigger the transition. */
  readonly causes: readonly ScheduledFaultKind[];
  /** The kind of fault most likely to disrupt the transition. Half of the aimed faults use it. */
  readonly sharpest: ScheduledFaultKind;
}

const AIMS: Readonly<Record<TabTransition, Aim>> = {
  'path-switch': { causes: ['link-reset'], sharpest: 'socket-cut' },
  'time-request': { causes: ['sleep', 'leader-closes'], sharpest: 'sleep' },
  start: { causes: ['worker-crash', 'reload', 'arrive'], sharpest: 'reopen' },
  departure: { causes: ['reopen', 'leave'], sharpest: 'worker-crash' },
  takeover: { causes: ['leader-closes'], sharpest: 'overtaken' },
  'action-call': { causes: ['burst'], sharpest: 'sleep' },
  'action-commit': { causes: ['burst'], sharpest: 'overtaken' },
  sweep: { causes: ['burst'], sharpest: 'overtaken' },
  admission: { causes: ['leader-closes'], sharpest: 'overtaken' },
};

const KINDS: readonly ScheduledFaultKind[] = [
  'sleep',
  'offline',
  'link-reset',
  'worker-crash',
  'reload',
  'close-tab',
  'page-blocked',
  'ports-stalled',
  'watches-stalled',
  'overtaken',
];

/** Draws aimed faults, each paired with a fault that triggers its transition. All start before `untilMs`. */
export function drawAimedFaults(
  seed: number,
  transitions: readonly TabTransition[],
  untilMs: number,
): ScheduledFault[] {
  const random = createRandom(seed ^ 0xa1ed);
  const draw = (kinds: readonly ScheduledFaultKind[], atMs: number, isLong: boolean): ScheduledFault => ({
    kind: drawOne(random, kinds) ?? 'sleep',
    atMs,
    forMs: isLong ? nextInteger(random, 12_000, 16_000) : nextInteger(random, 300, 2500),
    pick: nextInteger(random, 0, 1000),
    strength: nextFraction(random),
  });
  return transitions
    .filter(() => nextFraction(random) < 0.5)
    .flatMap((aim) => {
      const { causes, sharpest } = AIMS[aim];
      // Make some faults long enough to exceed the time limits that the seed has lowered.
      const isLong = nextFraction(random) < 0.2;
      const atMs = nextInteger(random, 1000, isLong ? untilMs / 2 : untilMs);
      const kinds = nextFraction(random) < 0.5 ? [sharpest] : KINDS;
      return [{ ...draw(kinds, atMs, isLong), aim }, draw(causes, atMs, false)];
    });
}
