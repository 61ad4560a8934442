import { describe, expect, it, vi } from 'vitest';
import { Transactions } from '../../../../../src/rooms/library/data/transactions/transactions.ts';
import { sleep } from '../../../../../src/shared/base/clock.ts';
import type { RetryOptions } from '../../../../../src/tab/api/types.ts';
import { observe, ScriptedData } from '../../../../support/scripted-data.ts';

type Change = (value: string | undefined) => unknown;

const add =
  (text: string) =>
  (value = '') =>
    value + text;
const fail = (): never => {
  throw new Error('no');
};

/** Claims the key, as another transaction would. */
function claimKey({ calls }: ScriptedData): Promise<void> {
  return calls.claims.take().turn([{ op: 'ASSERT_REVISION', key: 'k', revision: 0 }]);
}

/** Each commit takes `commitMs`. */
function setUp(commitMs = 0) {
  const data = new ScriptedData();
  const calls = new Transactions(data);
  data.beforeCommit = () => commitMs > 0 && sleep(data.clock, commitMs);
  const update = (change: Change, options?: RetryOptions) => observe(calls.update('k', change, options));
  const sent = () => data.commits.map(({ instructions }) => (instructions[1] as { val: unknown }).val);
  const makeStale = () => {
    data.freezeReplica();
    data.write('k', 'new ');
  };
  return { data, update, sent, makeStale };
}

describe('queued updates of one key', () => {
  it('share a commit, and each gets its own result or error', async () => {
    const { data, update, sent } = setUp();
    const results = [add('a'), fail, (value?: string) => Promise.resolve(`${value}b`), fail].map((change) =>
      update(change),
    );
    await data.pass();
    expect(sent()).toEqual(['ab']);
    expect(results.map(({ value, reason }) => value ?? reason)).toEqual([
      { value: 'a', revision: 1 },
      new Error('no'),
      { value: 'ab', revision: 1 },
      new Error('no'),
    ]);
    expect([data.clock.pendingTimers, data.openWrites.isIdle]).toEqual([0, true]);
  });

  it('share a commit in groups of at most 256', async () => {
    const { data, update, sent } = setUp();
    for (let count = 0; count < 300; count += 1) update((value) => String(Number(value ?? 0) + 1));
    await data.pass();
    expect(sent()).toEqual(['256', '300']);
  });

  it('wait for the commit in flight, and a later update starts anew', async () => {
    const { data, update, sent } = setUp(10);
    update(add('a'));
    await data.pass();
    update(add('b'));
    update(add('c'));
    await data.pass(9);
    expect(sent()).toEqual(['a']);
    await data.pass(1);
    await data.pass(10);
    update(add('d'));
    await data.pass();
    expect(sent()).toEqual(['a', 'abc', 'abcd']);
  });

  it('do not wait for a slow function in the middle, which keeps its place', async () => {
    const { data, update, sent } = setUp();
    update(add('a'));
    update((value) => sleep(data.clock, 1).then(() => `${value}b`));
    update(add('c'));
    await data.pass();
    expect(sent()).toEqual(['a']);
    await data.pass(1);
    expect(sent()).toEqual(['a', 'abc']);
  });

  it('do not build on an update that was aborted while they ran', async () => {
    const { data, update, sent } = setUp();
    const controller = new AbortController();
    update(add('a'));
    const aborted = update(add('b'), { signal: controller.signal });
    update((value) => (controller.abort('enough'), `${value}c`));
    await data.pass();
    expect([sent(), aborted.reason]).toEqual([['ac'], 'enough']);
  });

  it('leave out an update that timed out while it waited, without waiting for their turn', async () => {
    const { data, update, sent } = setUp(100);
    update(add('a'));
    await data.pass();
    const late = update(add('b'), { timeoutMs: 50 });
    update(add('c'));
    await data.pass(50);
    expect(late.reason).toMatchObject({ code: 'timed-out', outcome: 'failed' });
    await data.pass(50);
    expect(sent()).toEqual(['a', 'ac']);
  });

  it('commit with the latest deadline, and one that ends earlier is `unknown`', async () => {
    const { data, update } = setUp(500);
    const results = [200, 900, 700].map((timeoutMs) => update(add('x'), { timeoutMs }));
    await data.pass(199);
    expect(results[0]?.state).toBe('pending');
    await data.pass(1);
    expect(results[0]?.reason).toMatchObject({ code: 'timed-out', outcome: 'unknown' });
    expect(String(results[0]?.reason)).toContain('not confirmed before its deadline');
    await data.pass(300);
    expect(results.map(({ state }) => state)).toEqual(['rejected', 'resolved', 'resolved']);
    expect([data.commits, data.clock.pendingTimers]).toMatchObject([[{ timeout: 900 }], 0]);
  });

  it('get the commit’s own result if it arrives after the latest deadline', async () => {
    const { data, update } = setUp(500);
    const result = update(add('x'), { timeoutMs: 400 });
    await data.pass(500);
    expect(result.state).toBe('resolved');
  });

  it('all fail with their commit, except those that were not in it', async () => {
    const { data, update } = setUp();
    const results = [update(add('a')), update(add('b'))];
    data.beforeCommit = () => {
      if (data.commits.length > 1) return;
      results.push(update(add('c')));
      fail();
    };
    await data.pass();
    expect(results.map(({ state }) => state)).toEqual(['rejected', 'rejected', 'resolved']);
    expect(data.stored.get('k')?.value).toBe('c');
  });

  it('continue if the read for the first one fails', async () => {
    const { data, update, sent } = setUp();
    data.beforeRead = () => data.reads.length === 1 && fail();
    const first = update(add('a'));
    update(add('b'));
    await data.pass();
    expect([first.reason, sent()]).toEqual([new Error('no'), ['b']]);
  });

  it.each([
    ['join a retry', false, ['a', 'new ab']],
    ['do not join a retry that overtakes this tab’s delayed writes', true, ['a', 'new a', 'new ab']],
  ])('%s', async (_, isHolding, expected) => {
    const { data, update, sent, makeStale } = setUp();
    vi.spyOn(data.calls, 'isHolding', 'get').mockReturnValue(isHolding);
    makeStale();
    data.beforeCommit = () => {
      data.replica = data.stored;
      if (data.commits.length === 1) update(add('b'));
    };
    update(add('a'));
    await data.pass();
    expect(sent()).toEqual(expected);
  });

  it('release the claim once those that conflicted have ended', async () => {
    const { data, update, makeStale } = setUp();
    const claimed: boolean[] = [];
    makeStale();
    data.beforeCommit = ({ instructions }) => {
      data.replica = data.stored;
      claimed.push(data.calls.claims.holding(instructions) !== null);
      if (claimed.length === 2) update(add('b'));
    };
    update(add('a'));
    await data.pass();
    expect(claimed).toEqual([false, true, false]);
  });

  it('keep their claim’s place if the first of them is aborted', async () => {
    const { data, update, makeStale } = setUp();
    const controller = new AbortController();
    makeStale();
    data.beforeRead = () => data.reads.length === 2 && new Promise(() => undefined);
    update(add('a'), { signal: controller.signal });
    const second = update(add('b'));
    await data.pass();
    void claimKey(data);
    controller.abort('enough');
    await data.pass();
    expect(second.value).toMatchObject({ value: 'new b' });
  });

  it('wait behind other claims in each later conflict', async () => {
    const { data, update, makeStale } = setUp();
    const later: { state: string }[] = [];
    makeStale();
    data.beforeCommit = () => {
      if (data.commits.length !== 2) return;
      void claimKey(data);
      later.push(update(add('b')));
    };
    update(add('a'));
    await data.pass();
    expect([later, data.commits.length]).toEqual([[{ state: 'pending' }], 3]);
  });

  it('report an abort during a commit as soon as that has conflicted', async () => {
    const { data, update, makeStale } = setUp(10);
    const controller = new AbortController();
    makeStale();
    await claimKey(data);
    update(add('a'));
    const second = update(add('b'), { signal: controller.signal });
    await data.pass();
    controller.abort('enough');
    await data.pass(10);
    expect(second.reason).toBe('enough');
  });

  it('do not report an error that is based on a read from before the call', async () => {
    const { data, update, makeStale } = setUp();
    const results: { state: string }[] = [];
    makeStale();
    data.beforeRead = () => {
      if (data.reads.length === 3) results.push(update((value) => (value === 'newest' ? 'ok' : fail())));
      if (data.reads.length === 4) data.write('k', 'newest');
    };
    update(fail);
    await data.pass();
    expect(results).toMatchObject([{ state: 'resolved' }]);
  });

  it('restart their default timeout while their commit is transferred, but not while they run', async () => {
    const { data, update } = setUp(20_000);
    update(add('a'));
    await data.pass(15_000);
    const slow = update(() => new Promise(() => undefined));
    await data.pass(4000);
    data.progress.onAdvanced();
    await data.pass(1000);
    await data.pass(28_000);
    data.progress.onAdvanced();
    await data.pass(999);
    expect(slow.state).toBe('pending');
    await data.pass(1);
    expect(slow.reason).toMatchObject({ code: 'timed-out' });
  });
});

it.each<[string, Change[], object | undefined]>([
  ['keeps its owner', [add('b'), add('c')], { value: 'abc', owner: 7 }],
  ['is persistent once it is recreated', [() => null, add('c')], { value: 'c' }],
  ['can be deleted', [add('b'), () => null], undefined],
])('an ephemeral key that one commit updates twice %s', async (_, changes, expected) => {
  const { data, update } = setUp();
  data.write('k', 'a', 7);
  for (const change of changes) update(change);
  await data.pass();
  const item = data.stored.get('k');
  expect(data.commits[0]?.instructions[1]?.op).toBe(item?.owner === undefined ? 'SET' : 'OWN');
  expect(item && { value: item.value, owner: item.owner }).toEqual(expected);
});

describe('the prediction of an update', () => {
  function setUpView() {
    const { data, ...rest } = setUp(100);
    const listener = vi.fn<() => void>();
    data.pendingWrites.listen({ key: 'k' }, listener);
    const predict = (stored: string | null) => data.pendingWrites.predict('k', stored, 0);
    let runs = 0;
    const counted: Change = (value) => `${value}+${(runs += 1)}`;
    return { ...rest, data, listener, predict, counted };
  }

  it('is computed once for each value, then shows what was sent, and ends with the call', async () => {
    const { data, update, predict, counted, listener } = setUpView();
    data.write('k', 'a');
    update(counted);
    expect(['a', 'a', 'b', 'a'].map(predict)).toEqual(['a+1', 'a+1', 'b+2', 'a+3']);
    listener.mockClear();
    await data.pass();
    expect([listener.mock.calls.length, predict('a')]).toEqual([1, 'a+4']);
    expect(data.commits).toMatchObject([{ predictedAs: [{ scope: { key: 'k' } }] }]);
    await data.pass(100);
    expect(predict('a')).toBeUndefined();
  });

  it('is not applied again to a value that may be the result of its own commit', async () => {
    const { data, update, predict, counted } = setUpView();
    data.write('k', 'a');
    update(counted);
    await data.pass();
    expect(predict('a+1')).toBe('a+1');
  });

  it('stays as it was last shown if the stored value changes during its commit', async () => {
    const { data, update, predict, counted } = setUpView();
    data.write('k', 'a');
    update(counted);
    await data.pass();
    const shown = data.pendingWrites.predict('k', 'a', 0, { order: 0.5, val: 'earlier' });
    expect([shown, predict('b')]).toEqual(['earlier+2', 'earlier+2']);
  });

  it('is computed anew after a conflict', async () => {
    const { data, update, predict, counted, listener } = setUpView();
    data.write('k', 'a');
    update(counted);
    await data.pass();
    data.write('k', 'b');
    expect(predict('b')).toBe('a+1');
    data.beforeRead = () => new Promise(() => undefined);
    listener.mockClear();
    await data.pass(100);
    expect([listener.mock.calls.length, predict('a'), predict('b')]).toEqual([1, 'a+2', 'b+3']);
  });

  it('builds on a later write that has overtaken its commit, until it is sent again', async () => {
    const { data, update, predict, counted } = setUpView();
    data.write('k', 'a');
    update(counted);
    await data.pass();
    data.write('k', 'put');
    data.pendingWrites.onCommitted([data.pendingWrites.create({ key: 'k' }, () => 'put')], 2);
    expect(predict('put')).toBe('put+2');
    await data.pass(100);
    expect(predict('put+3')).toBe('put+3');
  });

  it.each([
    ['the stored value is unchanged', 'a', undefined],
    ['an earlier prediction hides the stored value', 'b', 'earlier'],
  ])('follows an earlier pending write if %s', async (_, stored, hiding) => {
    const { data, update, counted } = setUpView();
    data.write('k', 'a');
    update(counted);
    await data.pass();
    if (hiding !== undefined)
      data.pendingWrites.add({ ...data.pendingWrites.create({ key: 'k' }, () => hiding), order: 0.5 });
    const action = { order: 0.1, val: 'earlier' };
    expect(data.pendingWrites.predict('k', stored, 0, action)).toBe('earlier+2');
  });

  it.each<[string, Change]>([
    ['is asynchronous', () => new Promise(() => undefined)],
    ['throws', fail],
  ])('is absent if its function %s, which runs only once for it', (_, change) => {
    const { update, predict } = setUpView();
    const spy = vi.fn<Change>(change);
    update(spy);
    expect([predict(null), predict(null), spy.mock.calls]).toEqual([undefined, undefined, [[undefined]]]);
  });
});
