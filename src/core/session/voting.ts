import { DecodeError, type Reader, type Writer } from '../common/bytes.ts';
import { MAX_MEMBERS } from '../raft/log-entry.ts';

export const QUORUMS = ['fixed', 'dynamic'] as const;
export type Quorum = (typeof QUORUMS)[number];

/**
 * Determines how the voters change as tabs open and close (docs/decisions/membership.md). The cluster's creator sets it.
 */
export interface VotingPolicy {
  readonly quorum: Quorum;
  /** The maximum number of voters. */
  readonly voters: number;
}

/**
 * The intents that a tab can announce. `stay` means that it keeps running. `yield` gives up its vote, because it is
 * closing or is a stand-in. `leave` gives up its membership.
 */
export const DEPARTURE_INTENTS = ['stay', 'yield', 'leave'] as const;
export type DepartureIntent = (typeof DEPARTURE_INTENTS)[number];

/** Null stands for the default policy. */
export function writeVoting(writer: Writer, policy: VotingPolicy | null): void {
  writer.integer(policy?.voters ?? 0);
  if (policy !== null) writer.byte(QUORUMS.indexOf(policy.quorum));
}

export function readVoting(reader: Reader): VotingPolicy | null {
  const voters = reader.integer();
  if (voters === 0) return null;
  const quorum = QUORUMS[reader.byte()];
  if (quorum === undefined || voters > MAX_MEMBERS) throw new DecodeError('the voting policy is invalid');
  return { quorum, voters };
}
