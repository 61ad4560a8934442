import type { MessageType } from '../../../../core/message.ts';
import type { Decision, Exchange } from '../../findings/exchange.ts';

export const message = 'Message';
export const none = 'No messages are in flight.';
export const deliver = 'Deliver';
export const drop = 'Drop';
export const delay = 'Delay 1 s';
export const dropNext = 'Drop future messages';
export const delayNext = 'Delay future messages';
export const arrived = 'Delivered.';
export const unanswered = 'Delivered, with no response yet.';

export const ends = {
  arrives: 'Not delivered yet.',
  dropped: 'Dropped by a fault rule.',
  held: 'Held by a fault rule.',
};

/** What each message is for. */
export const about: Readonly<Record<MessageType, string>> = {
  preVoteRequest: 'asks whether the receiver would grant a vote, without changing any node’s term.',
  preVoteResponse: 'says whether the sender would vote for the receiver.',
  voteRequest: 'requests a vote (RequestVote in the paper).',
  voteResponse: 'grants or denies a vote.',
  appendRequest: 'carries the entries after prevIndex, and the commit index (AppendEntries in the paper).',
  appendResponse: 'says whether the follower’s log matches the leader’s.',
  heartbeat: 'tells a follower that the leader is alive, and carries the commit index.',
  heartbeatResponse: 'tells the leader the sender’s term.',
  snapshotRequest: 'carries a snapshot chunk to replace compacted entries (InstallSnapshot in the paper).',
  snapshotResponse: 'requests the next snapshot chunk.',
  forwardRequest: 'forwards a client request to the leader.',
  forwardResponse: 'returns the leader’s response to a forwarded request.',
  commitOffer: 'says that the leader has stored these entries, so that the follower can commit them.',
  readIndexRequest: 'asks the leader which entry must be applied before a read.',
  readIndexResponse: 'returns the index that must be applied before the read.',
  timeoutNow: 'tells the receiver to start an election immediately.',
  joinRequest: 'asks to become a member.',
  removedNotice: 'tells the receiver that it is no longer a member.',
  registerQuery: 'asks a replica for its value and tag (phase 1).',
  registerQueryResponse: 'returns the replica’s value and tag (phase 1).',
  registerStore: 'asks a replica to store a value, unless it has a higher tag (phase 2).',
  registerStoreResponse: 'confirms that the replica has this tag on disk, or a higher one (phase 2).',
  registerTransferRequest: 'asks a former replica for its registers.',
  registerTransferResponse: 'transfers registers to a new replica.',
  custom: 'is a message of your algorithm.',
  ping: 'measures the round-trip time.',
  pong: 'answers a ping.',
};

export function title(type: string, from: string, to: string): string {
  return `${type} from ${from} to ${to}`;
}

export function another(inFlight: number): string {
  return `Another (${inFlight} in flight)`;
}

export function ofNext(deed: string, type: string, from: string, to: string): string {
  return `${deed}: ${title(type, from, to)}`;
}

export function arrivesIn(ms: number): string {
  return `It arrives in ${ms} ms.`;
}

/** Explains how `node` responded to a request from `asker`. */
export function decision(
  decided: Decision,
  { message: type, facts }: Exchange['request'],
  asker: string,
  node: string,
): string {
  const term = String(facts['term']);
  const isPreVote = type === 'preVoteRequest';
  switch (decided.kind) {
    case 'refused':
      return `Rejected by ${node}: ${decided.reason}.`;
    case 'older-term':
      return `Rejected: ${node} is already in term ${decided.term}, so ${asker}’s term is stale.`;
    case 'granted': {
      if (!decided.isByRules) return `Granted by ${node}.`;
      const free = isPreVote
        ? 'has not heard from a leader'
        : `has not voted for anyone else in term ${term}`;
      return `Granted: ${node} ${free}, and ${asker}’s log is at least as up to date as its own.`;
    }
    case 'voted':
      return `Denied: ${node} already voted for ${decided.votedFor} in term ${term}.`;
    case 'newer-log':
      return (
        `Denied: ${node}’s log is more up to date. It ends with entry ${decided.lastIndex} from term ` +
        `${decided.lastTerm}, while ${asker}’s ends with entry ${String(facts['lastIndex'])} from term ` +
        `${String(facts['lastTerm'])}.`
      );
    case 'has-leader':
      return `Denied: ${node} is the leader, or has recently heard from one.`;
    case 'denied':
      return `Denied by ${node}.`;
    case 'stored':
      return (
        `Accepted: ${node} has entry ${String(facts['prevIndex'])} from term ${String(facts['prevTerm'])}, ` +
        `so its log now matches up to entry ${decided.matchIndex}.`
      );
    case 'no-match':
      return (
        `Rejected: ${node} has no entry ${String(facts['prevIndex'])} from term ` +
        `${String(facts['prevTerm'])}, so ${asker} will retry from an earlier index.`
      );
    case 'follows':
      return `Accepted: ${node} has seen no term higher than ${term}. It follows ${asker} and resets its election timer.`;
  }
}
