import type { Setup } from '../../../sim/steered/script.ts';
import { APPEND_BYTES } from '../../../sim/steered/steered-run.ts';
import type { ChallengeName, ChallengeCondition } from '../../model/grade.ts';

export interface Challenge {
  readonly name: ChallengeName;
  readonly setup: Setup;
  /** A solution meets all of them. */
  readonly conditions: readonly ChallengeCondition[];
}

const SAFE = ['noViolation', 'linearizable'] as const;
/** A disk that is slower than a round trip lets an early acknowledgement reach the client before the write ends. */
const SLOW_DISK_MS = 300;

/** A change of a setup makes the links of all its solutions void. */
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

/** The challenge that the setup claims to be. Its other fields may differ. */
export function challengeNamedBy(setup: Setup): Challenge | undefined {
  return CHALLENGES.find(({ name }) => setup.kind === 'plain' && name === setup.name);
}

/** A link may name a challenge and bring an easier cluster. Only the exact setup counts. */
export function challengeOf(setup: Setup): Challenge | undefined {
  const named = challengeNamedBy(setup);
  const given = new Map(Object.entries(setup));
  return Object.entries(named?.setup ?? {}).every(([field, value]) => given.get(field) === value)
    ? named
    : undefined;
}
