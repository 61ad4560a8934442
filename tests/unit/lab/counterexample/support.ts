import type {
  RaftMember,
  RecordedMessage,
  RecordedMistake,
  Recording,
} from '../../../../src/lab/counterexample/recording.ts';

export function server(name: string, change: Partial<RaftMember> = {}): RaftMember {
  return {
    algorithm: 'raft',
    name,
    disk: 'term 2',
    role: 'follower',
    term: 2,
    votedFor: 'A',
    granted: [],
    voters: { current: ['A', 'B'], outgoing: null },
    progress: [],
    first: 1,
    log: [{ term: 2, content: 'noop' }],
    commitIndex: 1,
    durableIndex: 1,
    value: null,
    ...change,
  };
}

export function message(sentAt: number, ...receivedAt: number[]): RecordedMessage {
  return { from: 'B', to: 'A', type: 'voteRequest', text: 'vote request', facts: {}, sentAt, receivedAt };
}

export const MISTAKE: RecordedMistake = {
  step: 1,
  member: 'B',
  rule: 'isElected',
  arguments: [{ name: 'votes', value: '[]' }],
  edited: 'true',
  throws: false,
  shipped: 'false',
};

export const TWO_STEPS: Recording = {
  start: 'A leads.',
  members: [server('A', { role: 'leader' }), server('B')],
  steps: [
    { text: 'B campaigns.', member: server('B', { role: 'candidate', term: 3, granted: ['B'] }) },
    { text: 'B wins.', member: server('B', { role: 'leader', term: 3 }) },
  ],
  messages: [message(1, 2)],
  calls: [{ at: 'A', kind: 'write', value: '1', askedAt: 1, answer: { outcome: 'ok', at: 2 } }],
  violation: { invariant: 'durability', detail: 'B is wrong', members: ['B'], index: 1, term: null },
};
