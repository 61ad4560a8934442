import type { ChallengeName } from '../../src/lab/model/simulation.ts';

/**
 * A solution of each challenge. A step is a move and its node, `commit` for the button Next commit, or `wait` for the
 * time in which everything settles.
 */
export const SOLUTIONS: Readonly<Record<ChallengeName, string>> = {
  'two-at-once': 'elect A, wait, cutOff A, elect B, wait',
  'shorter-log': 'elect A, wait, cutOff A, write A, elect B, wait',
  'unknown-write': 'elect A, wait, cutOff A, write A, wait, heal A, wait, read A, wait',
  'stale-read': 'elect A, wait, cutOff A, elect B, wait, write B, wait, read A, wait',
  'lost-write':
    'elect A, wait, write A, commit, crash A, crash B, crash C, restart B, restart C, wait, elect B, wait, read B, wait',
};

export const WAIT_MS = 2500;
