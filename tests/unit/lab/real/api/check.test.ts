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

// Journals that a correct algorithm in simulated tabs does not produce.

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

function verdictOn(bodies: readonly EntryBody[], start: readonly EntryBody[] = [STARTED]): string {
  const entries = [{ kind: 'begun' } as const, state(), ...start, ...bodies];
  try {
    return judge(entries.map((body): Entry => ({ ...body, check: 'k', page: 'p', atMs: 0 }))).verdict;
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
