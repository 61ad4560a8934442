import { describe, expect, it } from 'vitest';
import { EXECUTOR_KEY } from '../../../src/rooms/library/addon.ts';
import type { Instruction } from '../../../src/core/kv/instruction.ts';
import { boundsOfPrefix, type KeyRange } from '../../../src/core/kv/range.ts';
import type { ItemView } from '../../../src/node/contract/item-view.ts';
import type { Answer, Call, InitialItem } from '../../../src/rooms/test-kits/contract/contract.ts';
import { CallLog, hasSucceeded } from '../../../src/rooms/test-kits/history/call-log.ts';
import {
  checkHistories,
  problemOf,
  type CheckedHistory,
} from '../../../src/rooms/test-kits/history/verdict.ts';

// The verdict of the kits on small, made-up histories. Each history that must pass stands beside a similar one
// that must fail.

interface Step {
  readonly call: Call;
  /** Absent: the call never ends. */
  readonly answer?: Answer;
  /** The times of the call and of its response. Absent: it starts after the step before has ended. */
  readonly during?: readonly [number, number];
  /** Absent: each step has a page of its own. */
  readonly page?: number;
  readonly isReleased?: boolean;
}

interface Setting {
  readonly initial?: readonly InitialItem[];
  readonly errorMs?: number;
}

function logOf(steps: readonly Step[]): CallLog {
  const log = new CallLog();
  for (const [id, { call, answer, during, page = id + 1, isReleased }] of steps.entries()) {
    const [from, to] = during ?? [1000 + 100 * id, 1010 + 100 * id];
    const add = log.add.bind(log, `tab ${page}`, page);
    add({ id, cluster: 'c', atMs: from, type: 'call', call });
    if (answer !== undefined) add({ id, cluster: 'c', atMs: to, type: 'answer', answer });
    if (isReleased === true) add({ id, cluster: 'c', atMs: to + 10, type: 'released' });
  }
  return log;
}

function check(steps: readonly Step[], { initial = [], errorMs = 0 }: Setting = {}): CheckedHistory[] {
  const log = logOf(steps);
  log.onCreated('c', initial);
  return checkHistories(log, errorMs, () => 0);
}

/** Expects the verdicts on one history with each of two endings. */
function expectOnly(before: readonly Step[], good: Step, bad: Step, setting?: Setting): void {
  const verdicts = [good, bad].map((last) => check([...before, last], setting)[0]?.result?.verdict);
  expect(verdicts).toEqual(['linearizable', 'not linearizable']);
}

const item = (key: string, value: string, revision = 0): ItemView => ({
  key,
  value,
  revision,
  createdRevision: revision,
  version: 1,
});
const write = (revision: number, applied: boolean, ...instructions: Instruction[]): Step => ({
  call: { f: 'write', instructions },
  answer: { outcome: 'written', applied, revision },
});
const put = (key: string, val: string | null, revision: number): Step =>
  write(revision, true, { op: 'SET', key, val });
const read = (of: readonly string[] | KeyRange, ...items: ItemView[]): Step => ({
  call: { f: 'read', of },
  answer: { outcome: 'read', items },
});
const get = (key: string, value: string | null): Step =>
  read([key], ...(value === null ? [] : [item(key, value)]));
const ending = (step: Step, outcome: 'failed' | 'unknown'): Step => ({ ...step, answer: { outcome } });
const ALL: KeyRange = { from: '', to: null, limit: 100, isReversed: false };

describe('a write', () => {
  it('that has succeeded must be visible to reads', () =>
    expectOnly([put('k', 'a', 5)], get('k', 'a'), get('k', null)));

  it('that has failed must not be visible to reads', () =>
    expectOnly([ending(put('k', 'a', 5), 'failed')], get('k', null), get('k', 'a')));

  it.each([
    ['an unknown outcome', ending(put('k', 'a', 5), 'unknown')],
    ['no answer', { call: put('k', 'a', 5).call }],
  ])('with %s may take effect late, but only once', (_, step) =>
    expectOnly([step, get('k', null), get('k', 'a')], get('k', 'a'), get('k', null)),
  );

  it('has a higher revision than an earlier one', () =>
    expectOnly([put('k', 'a', 5)], put('k', 'b', 6), put('k', 'b', 4)));

  it('deletes a key', () => expectOnly([put('k', 'a', 5), put('k', null, 6)], get('k', null), get('k', 'a')));

  it('deletes the keys of a prefix, and no others', () => {
    const before = [put('a/1', 'x', 5), put('b', 'y', 6), write(7, true, { op: 'DELETE_PREFIX', key: 'a/' })];
    expectOnly(before, get('a/1', null), get('a/1', 'x'));
    expectOnly(before, get('b', 'y'), get('b', null));
  });

  it.each<[Instruction, Instruction]>([
    [
      { op: 'ASSERT', key: 'k', val: '{"x":1,"y":[1,2]}' },
      { op: 'ASSERT', key: 'k', val: '{"y":[1,2],"x":1}' },
    ],
    [
      { op: 'ASSERT_JSON', key: 'k', val: '{"y":[1,2],"x":1}' },
      { op: 'ASSERT_JSON', key: 'k', val: '{"y":{"0":1,"1":2},"x":1}' },
    ],
    [
      { op: 'ASSERT_REVISION', key: 'k', revision: 5 },
      { op: 'ASSERT_REVISION', key: 'k', revision: 4 },
    ],
    [
      { op: 'ASSERT_VERSION', key: 'k', version: 1 },
      { op: 'ASSERT_VERSION', key: 'k', version: 2 },
    ],
  ])('is applied if %j holds, and not if %j fails', (holds, fails) => {
    const before = [put('k', '{"x":1,"y":[1,2]}', 5)];
    expectOnly(before, write(6, true, holds), write(6, false, holds));
    expectOnly(before, write(6, false, fails), write(6, true, fails));
  });

  it('whose condition fails applies its ELSE branch', () => {
    const branches = write(
      5,
      false,
      { op: 'ASSERT', key: 'k', val: 'never' },
      { op: 'SET', key: 'k', val: 'then' },
      { op: 'ELSE', key: '' },
      { op: 'SET', key: 'k', val: 'else' },
    );
    expectOnly([branches], get('k', 'else'), get('k', 'then'));
  });
});

describe('an ephemeral key', () => {
  const own = write(5, true, { op: 'OWN', key: 'k', val: 'here', owner: 1 });

  it.each([
    ['has succeeded', own],
    ['has an unknown outcome', ending(own, 'unknown')],
  ])('whose write %s may vanish, and does not return', (_, step) =>
    expectOnly([step, get('k', 'here'), get('k', null)], get('k', null), get('k', 'here')),
  );

  it('may vanish from a range, and fail a condition', () => {
    expectOnly([own], read(ALL), read(ALL, item('k', 'other')));
    const isThere = { op: 'ASSERT', key: 'k', val: 'here' } as const;
    expectOnly([own, write(6, false, isThere)], write(7, false, isThere), write(7, true, isThere));
  });

  it('stays once a plain write has replaced it, also with the same value', () =>
    expectOnly([own, put('k', 'here', 6)], get('k', 'here'), get('k', null)));
});

describe('a read', () => {
  const before = [put('a', '1', 5), put('b', '2', 6), put('c', '3', 7)];
  const a = item('a', '1', 5);
  const b = item('b', '2', 6);
  const c = item('c', '3', 7);

  it.each<[string, readonly string[] | KeyRange, ItemView[], ItemView[]]>([
    ['several keys must return each one that exists', ['a', 'c', 'x'], [a, c], [a]],
    ['a prefix must return all its keys', ALL, [a, b, c], [a, c]],
    [
      'a prefix must return the correct revisions',
      { ...ALL, ...boundsOfPrefix('b') },
      [b],
      [{ ...b, revision: 5 }],
    ],
    [
      'a range must include its start key and exclude its end key',
      { ...ALL, from: 'a', to: 'c' },
      [a, b],
      [b],
    ],
    ['an open-ended range must include the last key', { ...ALL, from: 'b' }, [b, c], [b]],
    ['a range with a limit must not skip a key', { ...ALL, limit: 2 }, [a, b], [a, c]],
    [
      'a range with a limit must return the correct last value',
      { ...ALL, limit: 2 },
      [a, b],
      [a, item('b', 'x')],
    ],
    ['a reversed range must not skip a key', { ...ALL, limit: 2, isReversed: true }, [c, b], [c, a]],
    [
      'a reversed range must return the correct last value',
      { ...ALL, limit: 1, isReversed: true },
      [c],
      [item('c', 'x')],
    ],
  ])('of %s', (_, of, good, bad) => expectOnly(before, read(of, ...good), read(of, ...bad)));

  it('of a range has no key that was never written', () => {
    const range = { ...ALL, from: 'b', to: 'z' };
    expectOnly(before, read(range, b, c), read(range, b, c, item('d', '4')));
  });
});

describe('the revision of a read', () => {
  const first = put('k', 'a', 5);
  const second = put('k', 'a', 6);
  const readAt = (revision: number): Step => read(['k'], item('k', 'a', revision));
  const problemIn = (steps: Step[], setting?: Setting) => check(steps, setting).map(problemOf)[0];

  it('is that of the newest write, even if the value is unchanged', () => {
    expect(problemIn([first, second, readAt(6)])).toBeNull();
    expect(problemIn([first, second, readAt(5)])).toContain('an earlier call had returned revision 6');
    expect(problemIn([first, readAt(6), second])).toContain('no write had stored');
  });

  it('may come from an unknown write, but never decreases', () => {
    const before = [first, ending(second, 'unknown'), readAt(5), readAt(9)];
    expect(problemIn(before)).toBeNull();
    expect(problemIn([...before, readAt(5)])).toContain('revision 9');
    expect(problemIn([first, ending(second, 'failed'), readAt(9)])).toContain('no write had stored');
  });

  it('may miss a write that ended within the clock error', () => {
    const steps = (atMs: number): Step[] => [first, second, { ...readAt(5), during: [atMs, 2000] }];
    expect(problemIn(steps(1119), { errorMs: 5 })).toBeNull();
    expect(problemIn(steps(1121), { errorMs: 5 })).toContain('revision 6');
  });

  it('may come from an unanswered write that began before a recovery', () => {
    const log = logOf([readAt(5), readAt(9)]);
    log.onCreated('c', [{ ...item('k', 'a', 5), isEphemeral: false }]);
    log.add('tab 9', 9, { id: 1, cluster: 'former', atMs: 0, type: 'call', call: second.call });
    expect(checkHistories(log, 0, () => 0).map(problemOf)).toEqual([null]);
  });
});

it('an action commit counts as an app call even if the executor never learns its outcome', () => {
  const election = put(EXECUTOR_KEY, 'page', 5);
  const commit = write(6, true, { op: 'ASSERT_REVISION', key: EXECUTOR_KEY, revision: 5 });
  expect(logOf([election, { call: commit.call }]).hasAppCall).toBe(true);
  expect(logOf([election, ending(commit, 'failed')]).hasAppCall).toBe(false);
});

describe('a lock', () => {
  const acquire = (token: number, mode = 'exclusive', steal = false): Step => ({
    call: { f: 'acquire', name: 'job', mode, steal },
    answer: { outcome: 'granted', token },
    isReleased: true,
  });
  /** The first request releases the lock long after the second has got it. */
  const verdictWith = (first: Step, second: Step): string | undefined => {
    const log = logOf([{ ...first, isReleased: false }, second]);
    log.add('tab 1', 1, { id: 0, cluster: 'c', atMs: 5000, type: 'released' });
    log.onCreated('c', []);
    return checkHistories(log, 0, () => 0)[0]?.result?.verdict;
  };

  it('gives each holder a higher token', () => expectOnly([acquire(5)], acquire(6), acquire(4)));

  it.each([
    ['two exclusive holders', acquire(5), acquire(6), 'not linearizable'],
    ['an exclusive and a shared holder', acquire(5), acquire(6, 'shared'), 'not linearizable'],
    ['two shared holders', acquire(5, 'shared'), acquire(6, 'shared'), 'linearizable'],
    ['a holder and a steal request', acquire(5), acquire(6, 'exclusive', true), 'linearizable'],
  ])('with %s at the same time gets the expected verdict', (_, first, second, verdict) => {
    expect(verdictWith(first, second)).toBe(verdict);
  });

  const thief = acquire(4, 'exclusive', true);

  it.each<[string, Step, string]>([
    ['was granted earlier', thief, 'not linearizable'],
    ['is requested afterwards', { call: thief.call, during: [6000, 6010] }, 'not linearizable'],
    ['has no response', { call: thief.call }, 'linearizable'],
    [
      'was sent twice',
      { ...thief, answer: { outcome: 'granted', token: 4, mayStealAgain: true } },
      'linearizable',
    ],
  ])('with two holders and a steal that %s gets the expected verdict', (_, steal, verdict) => {
    const log = logOf([steal, { ...acquire(5), isReleased: false }, acquire(6)]);
    log.add('tab 2', 2, { id: 1, cluster: 'c', atMs: 5000, type: 'held' });
    log.onCreated('c', []);
    expect(checkHistories(log, 0, () => 0)[0]?.result?.verdict).toBe(verdict);
  });

  it('that its holder never released may be lost', () =>
    expectOnly([{ ...acquire(5), isReleased: false }], acquire(6), acquire(5)));

  it('rejects a write with an earlier holder’s fencing token', () => {
    const fenced = { op: 'ASSERT_LOCK', key: 'job', token: 5 } as const;
    expectOnly([acquire(5), acquire(6)], write(7, false, fenced), write(7, true, fenced));
  });
});

describe('the initial state', () => {
  const initial: InitialItem[] = [
    { ...item('late', 'b', 9), version: 3, isEphemeral: false },
    { ...item('early', 'a', 4), isEphemeral: false },
    { ...item('owned', 'c', 4), isEphemeral: true },
  ];

  it('determines the starting values and revisions', () => {
    const rest = [item('late', 'b', 9), item('owned', 'c', 4)];
    expectOnly([], read(ALL, item('early', 'a', 4), ...rest), read(ALL, item('early', 'a', 9), ...rest), {
      initial,
    });
  });

  it('determines the starting versions', () => {
    const hasVersion = (version: number): Step =>
      write(10, true, { op: 'ASSERT_VERSION', key: 'late', version });
    expectOnly([], hasVersion(3), hasVersion(1), { initial });
  });

  it('may lose only its ephemeral keys', () =>
    expectOnly([], get('owned', null), get('early', null), { initial }));

  it('is taken from the first report by a node', () => {
    const log = new CallLog();
    log.onCreated('c', initial);
    log.onCreated('c', []);
    expect(log.founded.get('c')).toBe(initial);
  });

  it('must be known for a verdict', () => {
    expect(checkHistories(logOf([put('k', 'a', 5)]), 0, () => 0).map(problemOf)).toEqual([
      expect.stringContaining('cannot be checked'),
    ]);
  });
});

describe('clocks that differ by up to 5 ms', () => {
  const written: Step = { ...put('k', 'a', 5), during: [0, 100], page: 1 };
  const missed = (atMs: number, page: number): Step => ({ ...get('k', null), during: [atMs, 200], page });

  it('allow either order for calls from two pages within 10 ms of each other', () =>
    expectOnly([written], missed(109, 2), missed(111, 2), { errorMs: 5 }));

  it('keep the order within one page', () =>
    expectOnly([written], missed(101, 2), missed(101, 1), { errorMs: 5 }));
});

it('calls with the same timestamp keep the order in which they were reported', () => {
  const at = (step: Step): Step => ({ ...step, during: [7, 7] });
  expectOnly([at(put('k', 'a', 5))], at(get('k', 'a')), at(get('k', null)));
});

it('a history has numbered events, relative times in nanoseconds, and a process per concurrent call', () => {
  const of = (step: Step, ...during: [number, number]): Step => ({ ...step, during, page: 1 });
  const [history] = check([
    of(get('k', null), 50, 53),
    of(get('k', null), 51, 52),
    of(get('k', null), 54, 55),
  ]);
  expect(history?.events.map(({ index, time, process, type }) => [index, time, process, type])).toEqual([
    [0, 0, 'tab 1', 'invoke'],
    [1, 1e6, 'tab 1 (2)', 'invoke'],
    [2, 2e6, 'tab 1 (2)', 'ok'],
    [3, 3e6, 'tab 1', 'ok'],
    [4, 4e6, 'tab 1', 'invoke'],
    [5, 5e6, 'tab 1', 'ok'],
  ]);
});

it('a cluster has no history until a call has succeeded', () => {
  const written = put('k', 'a', 5);
  const steps = [ending(written, 'failed'), ending(written, 'unknown'), { call: written.call }];
  expect(check(steps)).toEqual([]);
  expect(
    logOf([...steps, written])
      .byCluster()
      .get('c')
      ?.map(hasSucceeded),
  ).toEqual([false, false, false, true]);
});

it.each([
  ['unknown', ['old', 'new']],
  ['failed', ['new']],
] as const)(
  'a call that starts in one cluster and ends as %s in another is assigned to %j',
  (outcome, clusters) => {
    const log = new CallLog();
    log.add('tab', 1, { id: 1, cluster: 'old', atMs: 0, type: 'call', call: put('k', 'a', 5).call });
    log.add('tab', 1, { id: 1, cluster: 'new', atMs: 1, type: 'answer', answer: { outcome } });
    expect([...log.byCluster().keys()]).toEqual(clusters);
  },
);

it('a problem is reported if a history is not linearizable or the checker reaches no verdict', () => {
  const [good] = check([put('k', 'a', 5), get('k', 'a')]);
  const [bad] = check([put('k', 'a', 5), get('k', null)]);
  if (!good?.result || bad === undefined) throw new Error('no history');
  const undecided = { ...good, result: { ...good.result, verdict: 'unknown' } } as const;
  expect([good, bad, undecided].map(problemOf)).toEqual([
    null,
    expect.stringMatching(/^The history of 2 operations is not linearizable\.\n./),
    expect.stringMatching(/^The checker found no verdict on 2 operations/),
  ]);
});
