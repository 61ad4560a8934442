import { describe, expect, it } from 'vitest';
import type { LabInstruction } from '../../../../../src/lab/model/api.ts';
import { judge } from '../../../../../src/lab/real/api/check/check.ts';
import type {
  Call,
  CallResult,
  Entry,
  EntryBody,
  TabState,
} from '../../../../../src/lab/real/api/check/entries.ts';
import { faultsOf } from '../../../../../src/lab/real/api/check/faults.ts';

// Written journals. tests/rooms/lab/real/check.isolated.test.ts records them in simulated tabs.

const A = { id: 'a', name: 'A' };
const STARTED: EntryBody = { kind: 'started', clusterId: 'c', index: 5, existing: [], openWrites: [] };
const OK: CallResult = { outcome: 'ok', index: 0, term: 0 };
const MISMATCH: CallResult = { outcome: 'failed', code: 'assertion', reason: '' };

function state(changes: Partial<TabState> = {}, lastIndex = 5): EntryBody {
  const tab = { clusterId: 'c', memberId: 'a', name: 'A', node: 'running' } as const;
  return {
    kind: 'state',
    lastIndex,
    state: { ...tab, members: [A], isFull: false, instance: 'i', faults: [], ...changes },
  };
}

let lastId = 0;
function done(call: Call, result: CallResult): EntryBody[] {
  lastId += 1;
  return [
    { kind: 'call', id: lastId, call },
    { kind: 'result', id: lastId, result },
  ];
}

const WRITE = { f: 'write', algorithm: 'custom', session: null } as const;
const get = (value: string | null) =>
  done({ f: 'get', algorithm: 'custom', key: 'x' }, { outcome: 'ok', value });
const put = (val: string) => done({ ...WRITE, instructions: [{ op: 'SET', key: 'x', val }] }, OK);
const cas = (expected: string | null, val: string, result: CallResult) =>
  done(
    {
      ...WRITE,
      instructions: [
        { op: 'ASSERT', key: 'x', val: expected },
        { op: 'SET', key: 'x', val },
      ],
    },
    result,
  );

/** The entries are one millisecond apart. */
function journalOf(bodies: readonly EntryBody[], start: readonly EntryBody[] = [STARTED]): Entry[] {
  const all = [{ kind: 'begun' } as const, state(), ...start, ...bodies];
  return all.map((body, at) => ({ check: 'k', page: 'p', atMs: 1000 + at, ...body }));
}

function verdictOn(bodies: readonly EntryBody[], start?: readonly EntryBody[]): string {
  try {
    return judge(journalOf(bodies, start)).verdict;
  } catch (error) {
    return String(error);
  }
}

describe('a key that may have existed', () => {
  it.each<[string, EntryBody[]]>([
    ['a read', [...get('0'), ...put('1')]],
    ['a compare-and-swap that applies', cas('0', '1', OK)],
    ['a compare-and-swap that finds another value', cas(null, '1', MISMATCH)],
    ['a read after a mismatch', [...cas('7', '1', MISMATCH), ...get('0')]],
  ])('gets no verdict if an earlier value explains %s', (_, bodies) => {
    expect(verdictOn(bodies)).toContain('may have existed before');
  });

  it.each<[string, EntryBody[]]>([
    ['a stale read', [...put('1'), ...put('2'), ...get('1')]],
    ['a lost write', [...put('1'), ...get(null)]],
    ['an invented value', [...get(null), ...get('0')]],
    ['two swaps of one value', [...cas(null, '1', OK), ...cas(null, '2', OK)]],
  ])('does not excuse %s', (_, bodies) => {
    expect(verdictOn(bodies)).toBe('not linearizable');
  });
});

it('a new instance of the module matters only between its calls', () => {
  const other = state({ instance: 'other' });
  expect(verdictOn([...put('1'), other, ...get(null)])).toContain('emptied');
  expect(verdictOn([other, ...put('1'), ...get('1'), state()])).toBe('linearizable');
});

it('a member without a tab matters unless it left before the check', () => {
  const members = [A, { id: 'z', name: 'Z' }];
  expect(verdictOn([state({ members }, 5), ...put('1')])).toContain('runs Z.');
  expect(verdictOn([state({ members }, 4), ...put('1')])).toBe('linearizable');
  expect(verdictOn([...put('1'), state({ members, clusterId: 'other' })])).toBe('linearizable');
});

it('a full cluster, or a start that was interrupted, gets no verdict', () => {
  expect(verdictOn([state({ isFull: true }, 4), ...put('1')])).toContain('The cluster is full');
  expect(verdictOn(put('1'), [])).toContain('did not start completely');
});

it('a session’s write gets no verdict if its retry has other instructions', () => {
  const session = { id: 6, sequence: 1, lowestPending: 1 };
  const attempt = (one: LabInstruction, result: CallResult) =>
    done({ f: 'write', algorithm: 'raft', instructions: [one], session }, result);
  const first = attempt(
    { op: 'SET', key: 'x', val: '1' },
    { outcome: 'failed', code: 'not-running', reason: '' },
  );
  expect(verdictOn([...first, ...attempt({ val: '1', key: 'x', op: 'SET' }, OK)])).toBe('linearizable');
  expect(verdictOn([...first, ...attempt({ op: 'SET', key: 'x', val: '2' }, OK)])).toContain(
    'its own number',
  );
});

it('a write gets no verdict if another tab may have overwritten it before that tab began to record', () => {
  const joined: EntryBody = { kind: 'joined', openWrites: [] };
  expect(verdictOn(get('2'), [...put('1'), joined, STARTED])).toContain('Await check.start()');
  expect(verdictOn([joined, ...get('2')], [joined, ...put('1'), STARTED])).toBe('not linearizable');
});

it.each([
  ['', 'Start a new cluster'],
  ['custom:x', 'Start a new cluster'],
  ['custom:y', 'not linearizable'],
  ['abd:', 'not linearizable'],
])(
  'earlier open writes with the prefix "%s" withhold only a violation that they may explain',
  (scope, verdict) => {
    const joined: EntryBody = { kind: 'joined', openWrites: [scope] };
    expect(verdictOn([joined, ...put('1'), ...get('1')])).toBe('linearizable');
    expect(verdictOn([joined, ...put('1'), ...get('0')])).toContain(verdict);
  },
);

it('a violation stands if earlier open writes cover only another key of the history', () => {
  const joined: EntryBody = { kind: 'joined', openWrites: ['custom:y'] };
  const other = done({ f: 'get', algorithm: 'custom', key: 'y1' }, { outcome: 'ok', value: null });
  expect(verdictOn([joined, ...other, ...put('1'), ...get('0')])).toBe('not linearizable');
});

describe('the history', () => {
  const UNKNOWN: CallResult = { outcome: 'unknown', code: 'timed-out', reason: '' };
  const FAILED: CallResult = { outcome: 'failed', code: 'not-running', reason: '' };

  it('has numbered, timed events, and keeps a process busy while its write may still take effect', () => {
    const bodies = [
      ...cas(null, '1', UNKNOWN),
      ...cas(null, '2', FAILED),
      ...cas(null, '3', UNKNOWN),
      ...done({ f: 'get', algorithm: 'custom', key: 'x' }, UNKNOWN),
      ...get('3'),
    ];
    const { history, verdict } = judge(journalOf(bodies));
    expect(verdict).toBe('linearizable');
    expect(history.flatMap(({ type, process }) => (type === 'invoke' ? [] : `${process} ${type}`))).toEqual([
      'A info',
      'A.1 fail',
      'A.1 info',
      'A.2 fail',
      'A.2 ok',
    ]);
    expect(history.map(({ index, time }) => [index, time])).toEqual(
      bodies.map((_, at) => [at, (at + 3) * 1e6]),
    );
  });

  it('omits a `states` that has read no key', () => {
    const read = done(
      { f: 'states', algorithm: 'raft', keys: null },
      { states: {}, commitIndex: 5, lastIndex: 5 },
    );
    expect(judge(journalOf([...read, ...put('1')])).operations).toBe(1);
  });
});

it('a reload lasts from the new page’s first entry until its node runs, between the calls around it', () => {
  const inNewPage = (body: EntryBody) => ({ ...body, page: 'new' });
  const entries = journalOf([
    ...put('1'),
    inNewPage(state({ node: 'down', name: null })),
    ...get('1'),
    inNewPage(state()),
    inNewPage(state({ faults: ['cut'] })),
  ]);
  const faults = faultsOf(entries, [0, 0, 0, 0, 1, 2, 2, 3, 4, 4]);
  // A fault at position 1.5 lies between the events 1 and 2.
  expect(faults.map(({ kind, label, from, to }) => [kind, label, Math.floor(from), Math.floor(to)])).toEqual([
    ['reload', 'A reloaded', 1, 3],
    ['network', 'cut', 3, Infinity],
  ]);
});
