import type { Setup } from '../../../sim/steered/script.ts';
import { APPEND_BYTES } from '../../../sim/steered/steered-run.ts';
import type { ChallengeName, ChallengeCondition } from '../../model/grade.ts';

export interface Challenge {
  readonly name: ChallengeName;
  readonly setup: Setup;
  /** A solution must meet all of these conditions. */
  readonly conditions: readonly ChallengeCondition[];
}

const SAFE = ['noViolation', 'linearizable'] as const;
/** A disk latency longer than a round trip, so that a premature acknowledgement arrives before the write is durable. */
const SLOW_DISK_MS = 300;

/** Defines a challenge. Changing its setup invalidates all existing links to its solutions. */
function challenge(
  name: ChallengeName,
  conditions: readonly ChallengeCondition[],
  mutant: string | null = null,
  diskMs = 10,
): Challenge {
  const cluster = { seed: 1, nodes: 3, learners: 0, diskMs, appendBytes: APPEND_BYTES };
  return { name, conditions, setup: { kind: 'plain', name, ...cluster, mutant } };
}

export const CHALLENGES: readonly Challenge[] = [
  challenge('two-at-once', ['twoLeaders', ...SAFE]),
  challenge('shorter-log', ['shorterLogWins', ...SAFE]),
  challenge('unknown-write', ['unknownWrite', 'unknownIsRead', ...SAFE]),
  challenge('stale-read', ['acknowledged', 'staleRead', 'notLinearizable'], 'read-without-quorum'),
  challenge(
    'lost-write',
    ['acknowledged', 'leaderLacksWrite', 'staleRead', 'notLinearizable'],
    'ack-before-durable',
    SLOW_DISK_MS,
  ),
];

/** Finds a challenge by the setup's name alone, without comparing the other fields. */
export function challengeNamedBy(setup: Setup): Challenge | undefined {
  return CHALLENGES.find(({ name }) => setup.kind === 'plain' && name === setup.name);
}

/** Requires an exact match, because a link could combine a challenge's name with an easier setup. */
export function challengeOf(setup: Setup): Challenge | undefined {
  const named = challengeNamedBy(setup);
  const given = new Map(Object.entries(setup));
  return Object.entries(named?.setup ?? {}).every(([field, value]) => given.get(field) === value)
    ? named
    : undefined;
}
