import { expect, it } from 'vitest';
import { DurabilityChecker } from '../../../../../src/instruments/check/traces/durability.ts';
import type { MessageType } from '../../../../../src/core/message.ts';
import type { MessageFacts, TraceDetail } from '../../../../../src/instruments/trace/events/event.ts';
import { id } from '../../../../support/core-cluster.ts';

type Step = TraceDetail | 'gap';

const write: Step = { kind: 'write', ms: 1, entries: 1, registers: 0 };
const follows: Step = { kind: 'role', role: 'follower', term: 1 };
const leads: Step = { kind: 'role', role: 'leader', term: 2 };
const starts = (term: number): Step => ({
  kind: 'start',
  term,
  commitIndex: 0,
  snapshotIndex: 0,
  lastIndex: 0,
  lastTerm: 0,
});
const vote = (preVote = false): Step => ({ kind: 'vote', candidate: id('B'), term: 2, preVote });
const append = (first: number): Step => ({ kind: 'append', first, prevTerm: 1, terms: [2], digests: [0] });
const commit = (to: number, term = 2): Step => ({ kind: 'commit', from: 0, to, term });
const send = (message: MessageType, facts: MessageFacts): Step => ({
  kind: 'send',
  to: id('B'),
  message,
  facts,
});
const receive = (from: string, message: MessageType, facts: MessageFacts): Step => ({
  kind: 'receive',
  from: id(from),
  message,
  facts,
  sent: null,
  sentAt: null,
});
const grants = send('voteResponse', { term: 2, granted: true });
const request = (term: number): Step => receive('B', 'appendRequest', { term });
const acknowledges = (matchIndex: number): Step => send('appendResponse', { term: 2, matchIndex });
const storedBy = (from: string, matchIndex = 5, term = 2): Step =>
  receive(from, 'appendResponse', { term, matchIndex });
const voters = (names: string, outgoing?: string): Step => ({
  kind: 'configuration',
  index: 1,
  voters: names.split(''),
  learners: [],
  outgoing: outgoing?.split('') ?? null,
});
const leader = [voters('ABC'), leads, append(5)];

function violationsIn(steps: readonly Step[]): string[] {
  const checker = new DurabilityChecker();
  return steps.flatMap((step, at) => {
    if (step === 'gap') return [];
    return checker.feed({ ...step, seq: at + 1, node: id('A'), name: 'A', time: 0, clock: {} })?.text ?? [];
  });
}

const EARLY_VOTE = 'A sends its vote in term 2 before it has stored it';
const EARLY_COMMIT = 'A commits entry 5 with 1 of the 2 stored replicas that it needs';

it.each<[string, Step[], string]>([
  ['a vote that is sent before it is stored', [follows, write, vote(true), vote(), grants], EARLY_VOTE],
  ['an unstored vote that is sent after a node starts', [starts(1), vote(), grants], EARLY_VOTE],
  ['an unstored vote that is sent after a commit', [commit(1, 1), vote(), grants], EARLY_VOTE],
  [
    'an entry that is acknowledged before it is stored',
    [request(2), append(5), append(6), acknowledges(5)],
    'A acknowledges entry 5 before it has stored it',
  ],
  [
    'a commit that counts the leader’s unstored entry',
    [...leader, append(6), storedBy('B'), commit(5)],
    EARLY_COMMIT,
  ],
  [
    'a commit that counts one follower twice',
    [...leader, storedBy('B'), storedBy('B'), commit(5)],
    EARLY_COMMIT,
  ],
  ['a commit that counts a lagging follower', [...leader, write, storedBy('B', 4), commit(5)], EARLY_COMMIT],
  [
    'a commit that counts an acknowledgement from an earlier term',
    [...leader, write, storedBy('B', 5, 1), commit(5)],
    EARLY_COMMIT,
  ],
  [
    'a commit without a majority of the outgoing voters',
    [...leader, voters('A', 'ABC'), write, commit(5)],
    EARLY_COMMIT,
  ],
])('the checker reports %s', (_, steps, text) => {
  expect(violationsIn(steps)).toEqual([text]);
});

it.each<[string, Step[]]>([
  ['a stored vote that is repeated', [follows, vote(), write, grants, vote(), grants]],
  ['a vote that may have been stored before a restart', [starts(2), vote(), grants]],
  ['a vote that may predate the trace', [vote(), grants]],
  ['a rejection', [follows, vote(), send('voteResponse', { term: 2, granted: false })]],
  ['a pre-vote', [follows, vote(), send('preVoteResponse', { term: 2, granted: true })]],
  ['a vote whose write may fall in a gap in the trace', [follows, vote(), 'gap', grants]],
  ['an acknowledgement of earlier entries', [request(2), append(5), write, append(6), acknowledges(5)]],
  ['an acknowledgement of an entry that was replaced', [request(3), request(2), append(5), acknowledges(5)]],
  [
    'a commit of an entry stored by the leader and a follower',
    [...leader, write, storedBy('B'), storedBy('B', 4), commit(5)],
  ],
  ['a commit of an entry stored by two followers', [...leader, storedBy('B'), storedBy('C'), commit(5)]],
  ['a commit of an entry from an earlier term', [...leader, commit(4)]],
  ['a commit on a follower', [...leader, follows, append(5), commit(5)]],
  [
    'a commit under an unknown configuration',
    [voters('ABC'), { kind: 'truncate', from: 1 }, leads, append(5), write, commit(5)],
  ],
])('the checker accepts %s', (_, steps) => {
  expect(violationsIn(steps)).toEqual([]);
});
