import type { MessageType } from '../../../../core/message.ts';
import type { Decision, Exchange } from '../../findings/exchange.ts';

export const message = 'Message';
export const none = 'No message is in flight at this moment.';
export const deliver = 'Deliver';
export const drop = 'Drop';
export const delay = 'Delay 1 s';
export const dropNext = 'Drop the next ones';
export const delayNext = 'Delay the next ones';
export const arrived = 'It has arrived.';
export const unanswered = 'It has arrived, and got no answer so far.';

export const ends = {
  arrives: 'It has not arrived.',
  dropped: 'A fault rule has dropped it.',
  held: 'A fault rule holds it back.',
};

/** What each message is for. */
export const about: Readonly<Record<MessageType, string>> = {
  preVoteRequest: 'asks: would you vote for me in this term? It changes nobody’s term.',
  preVoteResponse: 'says whether the sender would vote for the receiver.',
  voteRequest: 'asks for a vote (RequestVote in the paper).',
  voteResponse: 'grants or denies a vote.',
  appendRequest: 'carries the entries after prevIndex, and the commit index (AppendEntries in the paper).',
  appendResponse: 'says whether the follower’s log matches the leader’s.',
  heartbeat: 'says that the leader is alive, and what is committed.',
  heartbeatResponse: 'tells the leader the sender’s term.',
  snapshotRequest: 'carries a part of a snapshot, in place of entries that the leader has compacted.',
  snapshotResponse: 'asks for the next part of a snapshot.',
  forwardRequest: 'passes a client’s request to the leader.',
  forwardResponse: 'returns the leader’s answer for a client.',
  commitOffer: 'says that the leader has stored these entries, so that the follower can commit them.',
  readIndexRequest: 'asks the leader up to which entry a read must wait.',
  readIndexResponse: 'names the entry for which a read must wait.',
  timeoutNow: 'tells the receiver to campaign at once.',
  joinRequest: 'asks to become a member.',
  removedNotice: 'tells the receiver that it is no member any more.',
  registerQuery: 'asks a replica for its value and tag (phase 1).',
  registerQueryResponse: 'returns the replica’s value and tag (phase 1).',
  registerStore: 'asks a replica to store a value, unless it has a higher tag (phase 2).',
  registerStoreResponse: 'confirms that the replica has this tag on disk, or a higher one (phase 2).',
  registerTransferRequest: 'asks a former replica for its registers.',
  registerTransferResponse: 'hands registers to a new replica.',
  ping: 'measures the round trip.',
  pong: 'answers a ping.',
};

export function title(type: MessageType, from: string, to: string): string {
  return `${type} from ${from} to ${to}`;
}

export function another(inFlight: number): string {
  return `Another (${inFlight} in flight)`;
}

export function ofNext(deed: string, type: MessageType, from: string, to: string): string {
  return `${deed}: ${title(type, from, to)}`;
}

export function arrivesIn(ms: number): string {
  return `It arrives in ${ms} ms.`;
}

/** `asker` has sent the request, and `node` has decided. */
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
      return `Rejected: ${node} is in term ${decided.term} already, so ${asker} is out of date.`;
    case 'granted': {
      if (!decided.isByRules) return `Granted by ${node}.`;
      const free = isPreVote ? 'hears no leader' : `has given no other vote in term ${term}`;
      return `Granted: ${node} ${free}, and the log of ${asker} is at least as up to date as its own.`;
    }
    case 'voted':
      return `Denied: ${node} has voted for ${decided.votedFor} in term ${term}, and has only one vote.`;
    case 'newer-log':
      return `Denied: the log of ${node} is more up to date. It ends with entry ${decided.lastIndex} of term ${decided.lastTerm}, and that of ${asker} with entry ${String(facts['lastIndex'])} of term ${String(facts['lastTerm'])}.`;
    case 'has-leader':
      return `Denied: ${node} leads, or has just heard from a leader.`;
    case 'denied':
      return `Denied by ${node}.`;
    case 'stored':
      return `Accepted: ${node} has entry ${String(facts['prevIndex'])} of term ${String(facts['prevTerm'])}, so its log now matches up to entry ${decided.matchIndex}.`;
    case 'no-match':
      return `Rejected: ${node} has no entry ${String(facts['prevIndex'])} of term ${String(facts['prevTerm'])}. So ${asker} will try an earlier one.`;
    case 'follows':
      return `Accepted: ${node} knows no later term than ${term}. It follows ${asker}, and resets its election timer.`;
  }
}
