import type { MemberId } from '../../../src/core/common/ids.ts';
import type { RaftMessage } from '../../../src/core/raft/message.ts';
import { SHIPPED_RULES } from '../../explore/shipped/raft.ts';
import { combinations, INDEX, type Task } from './task.ts';

type Response = 'acknowledgement' | 'vote';

/** Each level includes the previous one. Waiting for more than necessary is slower, but correct. */
const DURABILITY: readonly unknown[] = ['nothing', 'term', 'log'];
const ENVELOPE = { from: 'B' as MemberId, to: 'A' as MemberId, term: 2 };
const RESPONSES: Record<Response, RaftMessage> = {
  acknowledgement: { ...ENVELOPE, type: 'appendResponse', result: { kind: 'accepted', matchIndex: 4 } },
  vote: { ...ENVELOPE, type: 'voteResponse', granted: true },
};

const durableBefore: Task<[Response], string> = {
  name: 'durableBefore',
  section: 'Figure 2',
  parameters: ['response'],
  returns: { description: "'nothing', 'term' or 'log'", matches: (result) => DURABILITY.includes(result) },
  cases: [['acknowledgement'], ['vote']],
  shipped: (response) => SHIPPED_RULES.durableBefore(RESPONSES[response]),
  judge: (result, [response]) =>
    DURABILITY.indexOf(result) < DURABILITY.indexOf(SHIPPED_RULES.durableBefore(RESPONSES[response]))
      ? 'unsafe'
      : 'correct',
  explain: (_, [response]) =>
    response === 'vote'
      ? 'The vote may not be on disk yet, so after a restart the server could vote again in the same term.'
      : 'The entries may not be on disk yet, so the leader would count a copy that a crash can erase.',
  safety: 'Durability: a crash never undoes a vote or an acknowledgement that a server has sent',
  liveness: 'a server must respond eventually',
  searches: [
    { members: '3', operations: ['write'], slow: 2 },
    {
      members: '3',
      operations: ['campaign', 'campaign', 'crash'],
      slow: Infinity,
      only: /^([BC] campaign|A crash|(A>.|.>A) vote)/,
    },
  ],
  scenarios: ['competing-candidates'],
  claims: { file: 'section-5.2', titles: /a vote is durable before it is sent/ },
};

const nextIndexAfterRejection: Task<[number, number, number], number> = {
  name: 'nextIndexAfterRejection',
  section: '§5.3',
  parameters: ['matchIndex', 'rejectedIndex', 'hint'],
  returns: INDEX,
  cases: combinations([0, 3, 4, 10], [4, 5, 10, 1], [3, 4, 9, 0]).filter(
    ([matchIndex, rejectedIndex, hint]) => matchIndex <= rejectedIndex && hint < rejectedIndex,
  ),
  shipped: (...args) => SHIPPED_RULES.nextIndexAfterRejection(...args),
  // The hint is optional, so a result is correct if the built-in rule returns it for any hint.
  judge(result, [matchIndex, rejectedIndex]) {
    if (result < SHIPPED_RULES.nextIndexAfterRejection(matchIndex, rejectedIndex, 0)) return 'unsafe';
    return result > SHIPPED_RULES.nextIndexAfterRejection(matchIndex, rejectedIndex, Infinity)
      ? 'stalls'
      : 'correct';
  },
  explain(result, [matchIndex, rejectedIndex]) {
    if (result < 1) return 'A log starts at index 1.';
    if (result <= matchIndex) return `The follower has already acknowledged entry ${result}.`;
    if (matchIndex >= rejectedIndex)
      return `The follower may lack entry ${matchIndex + 1}, which the leader would skip.`;
    return `The next request would have prevLogIndex ${result - 1}, although the follower has just rejected ${rejectedIndex}.`;
  },
  safety: "the leader's invariant that nextIndex stays above matchIndex",
  liveness: 'the leader must move back until it finds the entry at which the two logs match',
  searches: [{ members: '2', operations: ['write', 'write', 'write'], slow: 2, only: /^(A command|.>.)/ }],
  scenarios: ['conflicting-tails'],
  claims: { file: 'section-5.3', titles: /all six followers|never lowers the next index/ },
};

export const REPLICATION: readonly Task[] = [durableBefore, nextIndexAfterRejection];
