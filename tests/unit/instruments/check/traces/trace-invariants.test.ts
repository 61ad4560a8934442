import { describe, expect, it } from 'vitest';
import {
  TraceInvariants,
  type TraceInvariant,
} from '../../../../../src/instruments/check/traces/trace-invariants.ts';
import { RUN_LENGTH, type TraceDetail } from '../../../../../src/instruments/trace/events/event.ts';
import { id } from '../../../../support/core-cluster.ts';

/** What happened, in order: of whom, and what. `run`: from there on it is in that run; `skip`: so many are missing. */
type Step = readonly [string, TraceDetail | { readonly run: number } | { readonly skip: number }];

const leads = (term: number): TraceDetail => ({ kind: 'role', role: 'leader', term });
const votes = (candidate: string, term: number, preVote = false): TraceDetail => ({
  kind: 'vote',
  candidate: id(candidate),
  term,
  preVote,
});
const tells = (candidate: string, term: number): TraceDetail => ({
  kind: 'send',
  to: id(candidate),
  message: 'voteResponse',
  facts: { term, granted: true },
});
/** Entries from `first` on, with these terms; what they hold follows from index, term and `salt`. */
const appends = (first: number, prevTerm: number | null, terms: number[], salt = 0): TraceDetail => ({
  kind: 'append',
  first,
  prevTerm,
  terms,
  digests: terms.map((term, offset) => 1000 * term + first + offset + salt),
});
const truncates = (from: number): TraceDetail => ({ kind: 'truncate', from });
const commits = (from: number, to: number, term: number): TraceDetail => ({ kind: 'commit', from, to, term });
const starts = (lastIndex: number, lastTerm: number | null, commitIndex = 0): TraceDetail => ({
  kind: 'start',
  term: 1,
  commitIndex,
  snapshotIndex: 0,
  lastIndex,
  lastTerm,
});
const installs = (index: number, term: number): TraceDetail => ({
  kind: 'snapshot',
  index,
  term,
  origin: 'installed',
});

function judge(steps: readonly Step[], isSampled = false): TraceInvariants {
  const invariants = new TraceInvariants(isSampled);
  const seqs = new Map<string, number>();
  for (const [at, [name, what]] of steps.entries()) {
    const seq = seqs.get(name) ?? RUN_LENGTH;
    if ('run' in what) seqs.set(name, what.run * RUN_LENGTH);
    else if ('skip' in what) seqs.set(name, seq + what.skip);
    else {
      seqs.set(name, seq + 1);
      const header = { seq: seq + 1, node: id(name), name, time: at, clock: { [id(name)]: seq + 1 } };
      invariants.feed({ ...header, ...what });
    }
  }
  return invariants;
}

/** Sentences of what is broken, by promise. */
function broken(steps: readonly Step[], isSampled = false): Partial<Record<TraceInvariant, string[]>> {
  const verdicts = judge(steps, isSampled).verdicts();
  return Object.fromEntries(
    verdicts
      .filter(({ verdict }) => verdict === 'violated')
      .map(({ invariant, violations }) => [invariant, violations.map(({ text }) => text)]),
  );
}

/** A starts with nothing, leads term 2, and commits two entries with B. */
const BEGIN: readonly Step[] = [
  ['A', starts(0, 0)],
  ['B', starts(0, 0)],
  ['A', leads(2)],
  ['A', appends(1, 0, [2, 2])],
  ['B', appends(1, 0, [2, 2])],
  ['A', commits(0, 2, 2)],
  ['B', commits(0, 2, 2)],
];

describe('a violation of each invariant is detected', () => {
  it.each<[TraceInvariant, string, readonly Step[]]>([
    ['electionSafety', 'B and A are both leaders in term 2', [['B', leads(2)]]],
    [
      'oneVote',
      'C votes for two candidates in term 3, first A and then B',
      [
        ['C', votes('A', 3)],
        ['C', votes('B', 3)],
      ],
    ],
    [
      'oneVote',
      'B votes for two candidates in term 3, first B and then A',
      [
        ['B', { kind: 'role', role: 'candidate', term: 3 }],
        ['B', votes('A', 3)],
      ],
    ],
    [
      'oneVote',
      'C votes for two candidates in term 3, first A and then B',
      [
        ['C', votes('A', 3)],
        ['C', tells('A', 3)],
        ['C', { run: 2 }],
        ['C', starts(2, 2)],
        ['C', votes('B', 3)],
      ],
    ],
    [
      'logMatching',
      'entries 2 of term 2 at C and at A hold different commands',
      [['C', appends(2, 2, [2], 500)]],
    ],
    [
      'logMatching',
      'entries 2 of term 2 at C and at A follow entries of different terms',
      [['C', appends(2, 1, [2])]],
    ],
    [
      'leaderCompleteness',
      'C, elected in term 3, lacks entry 1 of term 2, which was committed in term 2: its log ends before that',
      [
        ['C', starts(0, 0)],
        ['C', leads(3)],
      ],
    ],
    [
      'leaderCompleteness',
      'C, elected in term 3, lacks entry 2 of term 2, which was committed in term 2: it has one of term 1',
      [
        ['C', starts(0, 0)],
        ['C', appends(1, 0, [2])],
        ['C', appends(2, 2, [1])],
        ['C', leads(3)],
      ],
    ],
    [
      'stateMachineSafety',
      'C has committed entry 2 of term 1, but A committed one of term 2',
      [
        ['C', starts(0, 0)],
        ['C', appends(1, 0, [1, 1])],
        ['C', commits(1, 2, 2)],
      ],
    ],
    [
      'stateMachineSafety',
      'B truncates its log from entry 2, although it has committed up to 2',
      [['B', truncates(2)]],
    ],
    ['commitMonotonic', 'the commit index of B falls from 2 to 1', [['B', commits(2, 1, 2)]]],
  ])('%s: %s', (invariant, text, steps) => {
    expect(broken([...BEGIN, ...steps])).toEqual({ [invariant]: [text] });
  });
});

describe('no violation is reported', () => {
  it.each<[string, readonly Step[]]>([
    ['for a correct run', []],
    ['when different nodes lead different terms', [['B', leads(3)]]],
    [
      'for pre-votes, or for a repeated vote for the same candidate',
      [
        ['C', votes('A', 3, true)],
        ['C', votes('B', 3, true)],
        ['C', votes('A', 3)],
        ['C', votes('A', 3)],
      ],
    ],
    [
      'when a restart loses a vote that was never sent',
      [
        ['C', votes('A', 3)],
        ['C', { run: 2 }],
        ['C', starts(2, 2)],
        ['C', votes('B', 3)],
      ],
    ],
    [
      'when a restart loses entries that were not durable',
      [
        ['B', appends(3, 2, [2, 2])],
        ['B', { run: 2 }],
        ['B', starts(3, 2, 1)],
        ['B', commits(1, 3, 3)],
        ['B', appends(4, 2, [3])],
        ['B', leads(4)],
      ],
    ],
    [
      'when conflicting entries are truncated and replaced',
      [
        ['C', starts(0, 0)],
        ['C', appends(1, 0, [1, 1])],
        ['C', truncates(1)],
        ['C', appends(1, 0, [2, 2])],
        ['C', commits(0, 2, 2)],
        ['C', leads(3)],
      ],
    ],
    [
      'when a snapshot covers entries that the node’s trace does not show',
      [
        ['C', starts(0, 0)],
        ['C', appends(1, 0, [1])],
        ['C', installs(2, 2)],
        ['C', leads(3)],
      ],
    ],
    [
      'for a node whose log is partly or entirely missing from the trace',
      [
        ['C', leads(3)],
        ['D', starts(0, 0)],
        ['D', { skip: 7 }],
        ['D', leads(4)],
      ],
    ],
    [
      'when the trace lacks the end of a run that rewrote the log',
      [
        ['C', starts(0, 0)],
        ['C', appends(1, 0, [1, 1])],
        ['C', { run: 2 }],
        ['C', starts(2, 2, 2)],
        ['C', leads(3)],
      ],
    ],
    [
      'when a leader lacks an entry that was committed in a later term',
      [
        ['B', commits(2, 2, 5)],
        ['C', starts(0, 0)],
        ['A', appends(3, 2, [2])],
        ['A', commits(2, 3, 2)],
        ['C', leads(1)],
      ],
    ],
  ])('%s', (_what, steps) => {
    expect(broken([...BEGIN, ...steps])).toEqual({});
  });

  it('for gaps in a sampled trace', () => {
    expect(broken([...BEGIN, ['B', { skip: 50 }], ['B', leads(3)]], true)).toEqual({});
    const verdicts = judge([...BEGIN, ['B', { skip: 50 }], ['B', leads(3)]], true).verdicts();
    expect(verdicts.find(({ invariant }) => invariant === 'leaderCompleteness')?.checked).toBe(2);
  });
});

it('an invariant without relevant events is unknown, and a satisfied one reports its check count', () => {
  const unknown = judge([['A', { kind: 'paused' }]]).verdicts();
  expect(unknown.map(({ verdict }) => verdict)).toEqual(Array(6).fill('unknown'));
  const verdicts = judge(BEGIN).verdicts();
  expect(Object.fromEntries(verdicts.map(({ invariant, checked }) => [invariant, checked]))).toEqual({
    electionSafety: 1,
    oneVote: 0,
    logMatching: 2,
    leaderCompleteness: 0,
    stateMachineSafety: 2,
    commitMonotonic: 2,
  });
});

describe('a deposed leader’s commit after the next election', () => {
  const late: readonly Step[] = [
    ['A', appends(3, 2, [2])],
    ['A', commits(2, 3, 2)],
  ];
  const lacks = 'B, elected in term 3, lacks entry 3 of term 2, which was committed in term 2';

  it('violates leader completeness once, even if the new leader has filled that index since', () => {
    const more: readonly Step[] = [
      ['A', appends(4, 2, [2])],
      ['A', commits(3, 4, 2)],
    ];
    expect(broken([...BEGIN, ['B', leads(3)], ['B', appends(3, 2, [3])], ...late, ...more])).toEqual({
      leaderCompleteness: [`${lacks}: its log ends before that`],
    });
  });

  it('is compared with the log at the election, even if another entry was committed there first', () => {
    const other: readonly Step[] = [
      ['B', appends(3, 2, [1, 1])],
      ['B', leads(3)],
      ['B', commits(2, 4, 3)],
    ];
    expect(broken([...BEGIN, ...other, ...late]).leaderCompleteness).toEqual([
      `${lacks}: it has one of term 1`,
    ]);
  });

  it('is detected even if a later term reported the same commit first', () => {
    const relayed: readonly Step[] = [
      ['C', appends(3, 2, [2])],
      ['C', commits(2, 3, 4)],
    ];
    expect(broken([...BEGIN, ...relayed, ['B', leads(3)], ...late]).leaderCompleteness).toHaveLength(1);
    expect(broken([...BEGIN, ...relayed, ...late, ['B', leads(3)]]).leaderCompleteness).toHaveLength(1);
  });

  it('violates nothing if the new leader had the entry, or if its log is unknown', () => {
    expect(broken([...BEGIN, ['B', appends(3, 2, [2, 2])], ['B', leads(3)], ...late])).toEqual({});
    expect(broken([...BEGIN, ['B', { skip: 5 }], ['B', leads(3)], ...late])).toEqual({});
  });

  it('is detected even if only a follower has identified the old leader', () => {
    const withoutElection = BEGIN.filter(([, what]) => !('role' in what));
    const named: Step = ['B', { kind: 'leader', leader: id('A'), term: 2 }];
    expect(broken([...withoutElection, named, ['B', leads(3)], ...late]).leaderCompleteness).toHaveLength(1);
  });

  it('violates nothing if a follower in the old term learns of a later leader’s commit', () => {
    const learner = (name: string): Step[] => [
      [name, appends(3, 2, [2])],
      [name, commits(2, 3, 2)],
    ];
    const resigns: Step = ['A', { kind: 'role', role: 'follower', term: 2 }];
    expect(broken([...BEGIN, ['B', leads(3)], ...learner('C')])).toEqual({});
    expect(broken([...BEGIN, ['B', leads(3)], resigns, ...learner('A')])).toEqual({});
  });

  it('violates nothing if the old leader restarts, and then learns of a later leader’s commit', () => {
    const restarted: readonly Step[] = [
      ['A', appends(3, 2, [2])],
      ['A', { run: 2 }],
      ['A', { kind: 'start', term: 2, commitIndex: 2, snapshotIndex: 0, lastIndex: 3, lastTerm: 2 }],
    ];
    expect(broken([...BEGIN, ...restarted, ['B', leads(3)], ['A', commits(2, 3, 2)]])).toEqual({});
  });

  it('remains the first reported violation when it causes others', () => {
    const consequence: readonly Step[] = [
      ['B', appends(3, 2, [3])],
      ['B', commits(2, 3, 3)],
    ];
    const [first] = judge([...BEGIN, ['B', leads(3)], ...late, ...consequence]).found;
    expect(first).toMatchObject({ name: 'leader completeness', index: 3 });
    expect(judge(BEGIN).found).toEqual([]);
  });
});

it('a violation lists the events that caused it', () => {
  const [verdict] = judge([...BEGIN, ['B', leads(2)]]).verdicts();
  const events = verdict?.violations[0]?.events.map(({ name, seq }) => [name, seq - RUN_LENGTH]);
  expect(events).toEqual([
    ['A', 2],
    ['B', 4],
  ]);
});

it('events with huge indexes are checked without stalling', () => {
  const far = Number.MAX_SAFE_INTEGER - 10;
  const steps: Step[] = [
    ...BEGIN,
    ['B', commits(0, far, 2)],
    ['C', appends(far, 2, [2, 2])],
    ['C', appends(1, 0, [2, 3])],
    ['C', commits(0, far, 3)],
  ];
  const { stateMachineSafety } = broken(steps);
  expect(stateMachineSafety).toEqual([expect.stringContaining('C has committed entry 2 of term 3')]);
});

describe.each([
  ['live', true],
  ['merged', false],
])('a long trace, %s', (_what, isSampled) => {
  const BLOCK = 1000;
  const BLOCKS = 400;
  const block = (number: number, salt = 0): TraceDetail =>
    appends(number * BLOCK + 1, 2, Array<number>(BLOCK).fill(2), salt);
  const long = Array.from({ length: BLOCKS }, (_, number): Step => ['A', block(number)]);

  it('the newest entries are compared', () => {
    expect(broken([...long, ['B', block(BLOCKS - 1)]], isSampled)).toEqual({});
    const { logMatching } = broken([...long, ['B', block(BLOCKS - 1, 7)]], isSampled);
    expect(logMatching).toContain('entries 399001 of term 2 at B and at A hold different commands');
  });

  it('the oldest entries are discarded', () => {
    expect(broken([...long, ['B', block(0, 7)]], isSampled)).toEqual({});
  });

  it('a new leader must have the most recently committed entries', () => {
    const commit = commits((BLOCKS - 1) * BLOCK, BLOCKS * BLOCK, 2);
    const { leaderCompleteness } = broken(
      [['C', starts(0, 0)], ...long, ['A', commit], ['C', leads(3)]],
      isSampled,
    );
    expect(leaderCompleteness).toHaveLength(1);
  });
});

const requests = (term: number): TraceDetail => ({
  kind: 'send',
  to: id('A'),
  message: 'voteRequest',
  facts: { term },
});
const restarts = (name: string, start: TraceDetail): Step[] => [
  [name, { run: 2 }],
  [name, start],
];

describe('a second vote in a term', () => {
  const secondVote = (...steps: Step[]): string[] | undefined =>
    broken([...BEGIN, ...steps, ['C', votes('B', 3)]]).oneVote;

  it('is detected in a candidate that has started another election without a change of role', () => {
    expect(secondVote(['C', { kind: 'role', role: 'candidate', term: 2 }], ['C', requests(3)])).toEqual([
      'C votes for two candidates in term 3, first C and then B',
    ]);
  });

  it.each<[string, TraceDetail]>([
    [
      'a rejection',
      { kind: 'send', to: id('A'), message: 'voteResponse', facts: { term: 3, granted: false } },
    ],
    [
      'a pre-vote',
      { kind: 'send', to: id('A'), message: 'preVoteResponse', facts: { term: 3, granted: true } },
    ],
    ['a vote of another term', tells('A', 2)],
  ])('is allowed after a restart if the node had sent only %s', (_, sent) => {
    expect(secondVote(['C', votes('A', 3)], ['C', sent], ...restarts('C', starts(0, 0)))).toBeUndefined();
  });

  it('is not inferred from a response whose vote is missing from the trace', () => {
    expect(secondVote(['C', tells('B', 3)])).toBeUndefined();
  });

  it('is described without the candidates if one has no known name', () => {
    const text = 'C votes for two candidates in term 3';
    expect(secondVote(['C', votes('X', 3)])).toEqual([text]);
    expect(secondVote(['C', votes('B', 3)], ['C', votes('X', 3)])).toEqual([text]);
  });
});

describe('a new leader’s log', () => {
  /** C has entries of term 1 at the indexes at which A has committed entries of term 2. */
  const stale: Step[] = [...BEGIN, ['C', starts(0, 0)], ['C', appends(1, 0, [1, 1, 1])]];
  const lacking = (steps: Step[], isSampled = false): string | undefined =>
    broken([...stale, ...steps, ['C', leads(3)]], isSampled).leaderCompleteness?.[0]?.replace(
      /.* lacks entry (\d+).*:/,
      '$1:',
    );

  it.each<[string, Step[], string | undefined]>([
    [
      'is known after a restart with a known last entry',
      restarts('C', starts(2, 1)),
      '1: it has one of term 1',
    ],
    [
      'has only its last entry after a restart with another one',
      restarts('C', starts(2, 3)),
      '2: it has one of term 3',
    ],
    [
      'has only its length after a restart without a last term',
      restarts('C', starts(1, null)),
      '2: its log ends before that',
    ],
    ['is unknown after a restart with a longer log', restarts('C', starts(4, null)), undefined],
    ['is unknown after a gap', [['C', { skip: 1 }]], undefined],
    [
      'is unknown if a run’s first event is missing',
      [
        ['C', { run: 2 }],
        ['C', { skip: 1 }],
      ],
      undefined,
    ],
    ['ends at a truncation', [['C', truncates(1)]], '1: its log ends before that'],
    ['ends at an append that replaces its tail', [['C', appends(1, 0, [2])]], '2: its log ends before that'],
    [
      'survives a snapshot that the node takes',
      [['C', { kind: 'snapshot', index: 2, term: 2, origin: 'taken' }]],
      '1: it has one of term 1',
    ],
    ['survives a snapshot that matches it', [['C', installs(2, 1)]], '1: it has one of term 1'],
    ['ends at a snapshot that replaces it', [['C', installs(1, 2)]], '2: its log ends before that'],
    ['has the term of a snapshot that replaces it', [['C', installs(2, 3)]], '2: it has one of term 3'],
  ])('%s', (_, steps, expected) => {
    expect(lacking(steps)).toBe(expected);
  });

  it('lacks the entries that a restart has lost', () => {
    const { leaderCompleteness } = broken([...BEGIN, ...restarts('B', starts(1, 2)), ['B', leads(3)]]);
    expect(leaderCompleteness).toEqual([expect.stringMatching(/lacks entry 2 .* its log ends before that$/)]);
  });

  it('is known after a gap in a sampled trace, unless the caller reports lost events', () => {
    expect(lacking([['C', { skip: 1 }]], true)).toBe('1: it has one of term 1');
    const invariants = judge([...stale, ['C', commits(0, 0, 1)]], true);
    for (const name of ['B', 'C', 'X']) invariants.forget(id(name));
    const header = { seq: RUN_LENGTH + 9, name: null, time: 99, clock: {} };
    invariants.feed({ ...header, node: id('C'), ...leads(3) });
    invariants.feed({ ...header, node: id('B'), ...truncates(1) });
    expect(invariants.found).toEqual([]);
    invariants.feed({ ...header, node: id('A'), ...truncates(1) });
    expect(invariants.found[0]?.text).toContain(`${id('A')} truncates its log from entry 1`);
  });

  it.each([
    ['a follower’s later commit', 'B', 6, true, 0],
    ['a follower’s simultaneous commit', 'B', 5, true, 1],
    ['a leader’s later commit', 'A', 6, true, 1],
    ['a follower’s later commit in a merged trace', 'B', 6, false, 1],
  ])('is compared by its time with %s', (_, name, time, isSampled, violations) => {
    const invariants = judge([...BEGIN.slice(0, 5), ['C', starts(0, 0)]], isSampled);
    const header = (node: string, count: number) => ({
      node: id(node),
      name: node,
      seq: RUN_LENGTH + count,
      clock: {},
    });
    invariants.feed({ ...header(name, name === 'A' ? 4 : 3), time, ...commits(0, 2, 2) });
    invariants.feed({ ...header('C', 2), time: 5, ...leads(3) });
    expect(invariants.found).toHaveLength(violations);
  });

  it('must have an entry that a follower reported before the leader that committed it', () => {
    const followerFirst = [...BEGIN.slice(0, 5), ...BEGIN.slice(5).reverse()];
    const { found } = judge([...followerFirst, ['C', starts(0, 0)], ['C', leads(3)]]);
    expect(found.map(({ events }) => events.map(({ name }) => name))).toEqual([['A', 'C']]);
  });

  it('is bound by the earliest commit, although a later leader commits the entry again', () => {
    const again: Step[] = [...restarts('B', starts(2, 2)), ['B', leads(4)], ['B', commits(0, 2, 4)]];
    expect(lacking(again)).toBe('1: it has one of term 1');
  });
});

it('the commit index is compared with the last one that the node reported in the same run', () => {
  const falls = (...steps: Step[]): string[] | undefined => broken([...BEGIN, ...steps]).commitMonotonic;
  expect(falls(['B', commits(0, 1, 2)])).toEqual(['the commit index of B falls from 2 to 1']);
  expect(falls(['C', commits(5, 4, 2)])).toEqual(['the commit index of C falls from 5 to 4']);
  expect(falls(['C', starts(9, 2, 7)], ['C', commits(0, 6, 2)])).toEqual([
    'the commit index of C falls from 7 to 6',
  ]);
  expect(falls(['B', { run: 2 }], ['B', { skip: 1 }], ['B', commits(0, 1, 2)])).toBeUndefined();
});

it('entries are matched by term, however many terms share an index', () => {
  const rivals = [3, 4, 5].map((term): Step => ['C', appends(3, 2, [term])]);
  for (const term of [3, 4, 5]) {
    expect(broken([...rivals, ['D', appends(3, 2, [term])]])).toEqual({});
    expect(broken([...rivals, ['D', appends(3, 2, [term], 1)]]).logMatching).toHaveLength(1);
  }
});

it('an entry after a compacted one matches any preceding term', () => {
  const known: Step = ['A', appends(3, 1, [2])];
  const compacted: Step = ['B', appends(3, null, [2])];
  expect(broken([known, compacted])).toEqual({});
  expect(broken([compacted, known])).toEqual({});
});

it('each violation names its entry or term, and the events that show it', () => {
  const { found } = judge([
    ...BEGIN,
    ['B', leads(2)],
    ['C', votes('A', 3)],
    ['C', votes('B', 3)],
    ['C', appends(1, 0, [2, 1], 5)],
    ['C', leads(3)],
    ['C', commits(0, 2, 3)],
    ['C', truncates(1)],
    ['C', commits(2, 0, 3)],
  ]);
  expect(
    found.map(({ name, index, term, events }) => [name, index, term, events.map(({ time }) => time)]),
  ).toEqual([
    ['election safety', undefined, 2, [2, 7]],
    ['one vote a term', undefined, 3, [8, 9]],
    ['log matching', 1, undefined, [3, 10]],
    ['leader completeness', 2, undefined, [5, 11]],
    ['state machine safety', 2, undefined, [5, 12]],
    ['state machine safety', 1, undefined, [13]],
    ['commit index never falls', undefined, undefined, [14]],
  ]);
});

it('every election and every vote counts as a check', () => {
  const [elections, oneVote] = judge([
    ...BEGIN,
    ['A', leads(2)],
    ['B', votes('A', 2)],
    ['C', votes('A', 2)],
  ]).verdicts();
  expect([elections, oneVote]).toMatchObject(Array(2).fill({ verdict: 'holds', checked: 2 }));
});
