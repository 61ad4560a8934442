import { getEventListeners } from 'node:events';
import { describe, expect, it, vi } from 'vitest';
import { Transactions } from '../../../../../src/rooms/library/data/transactions/transactions.ts';
import { sleep } from '../../../../../src/shared/base/clock.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import type { RetryOptions } from '../../../../../src/tab/api/types.ts';
import { observe, ScriptedData } from '../../../../support/scripted-data.ts';

type Change = (value: string | undefined) => string | Promise<string>;
type Call = (calls: Transactions<string>, change: Change, options?: RetryOptions) => Promise<unknown>;

const WRITE = [{ op: 'SET', key: 'k', val: '' }] as const;
const append: Change = (value = '') => `${value}!`;
const refusal = () => new ClusterError('not-running', 'failed', 'The node has stopped.');

/** Both calls must treat conflicts, deadlines and signals alike. */
describe.each<[string, Call]>([
  ['an update', (calls, change, options) => calls.update('k', change, options)],
  [
    'a transaction',
    (calls, change, options) =>
      calls.run(async (tx) => tx.put('k', await change((await tx.get('k'))?.value)), options),
  ],
])('%s', (_, call) => {
  function setUp() {
    const log = vi.fn<() => void>();
    const data = new ScriptedData({ log });
    const calls = new Transactions(data);
    data.write('k', 'old');
    const start = (change = append, options?: RetryOptions) => observe(call(calls, change, options));
    const makeStale = () => {
      data.freezeReplica();
      data.write('k', 'new');
    };
    return { data, log, start, makeStale, value: () => data.stored.get('k')?.value };
  }

  it('reads the replica and waits in line at first, and reads from the leader and goes first in a retry', async () => {
    const { data, log, start, makeStale, value } = setUp();
    makeStale();
    start();
    await data.pass();
    expect(value()).toBe('new!');
    expect(data.reads).toMatchObject([
      { consistency: 'local', comparesRevisions: true, place: undefined },
      { place: 'first' },
    ]);
    expect(data.reads[1]?.consistency).not.toBe('local');
    expect(data.commits.map(({ place }) => place)).toEqual(['last', 'first']);
    expect(log.mock.calls).toEqual([
      ['debug', expect.stringContaining('conflicted'), { type: 'retry', of: 'transaction', count: 1 }],
    ]);
  });

  it('claims its key only during retries, and leaves nothing behind', async () => {
    const { data, start, makeStale } = setUp();
    const { signal } = new AbortController();
    const claimed: boolean[] = [];
    makeStale();
    data.beforeCommit = () => {
      claimed.push(data.calls.claims.holding(WRITE) !== null && !data.openWrites.isIdle);
      if (claimed.length === 2) data.write('k', 'newer');
    };
    start(append, { signal });
    await data.pass();
    expect(claimed).toEqual([false, true, true]);
    expect(data.calls.claims.holding(WRITE)).toBeNull();
    expect([data.clock.pendingTimers, getEventListeners(signal, 'abort')]).toEqual([0, []]);
    expect(data.openWrites.isIdle).toBe(true);
  });

  it('retries only after an earlier claim on its key has ended', async () => {
    const { data, start, makeStale, value } = setUp();
    const earlier = data.calls.claims.take();
    await earlier.turn([{ op: 'ASSERT_REVISION', key: 'k', revision: 1 }]);
    makeStale();
    start();
    await data.pass(100);
    expect(data.reads).toHaveLength(1);
    earlier.release();
    await data.pass();
    expect(value()).toBe('new!');
  });

  it.each([
    [undefined, 2500],
    [{ timeoutMs: 800 }, 400],
  ])('with the options %j lets a claim delay its commit by %i ms', async (options, maxHoldMs) => {
    const { data, start } = setUp();
    start(append, options);
    await data.pass();
    expect(data.commits).toMatchObject([{ maxHoldMs }]);
  });

  it('gives its reads and its commit only the time that is left', async () => {
    const { data, start, makeStale } = setUp();
    makeStale();
    start((value) => sleep(data.clock, 300).then(() => append(value)), { timeoutMs: 1000 });
    await data.pass(300);
    await data.pass(300);
    expect(data.reads.map(({ timeout }) => timeout)).toEqual([1000, 700]);
    expect(data.commits.map(({ timeout }) => timeout)).toEqual([700, 400]);
  });

  it.each([
    [undefined, 30_000],
    [{ timeoutMs: 800 }, 800],
  ])('with the options %j fails after %i ms if its callback hangs', async (options, timeoutMs) => {
    const { data, start } = setUp();
    const result = start(() => new Promise(() => undefined), options);
    await data.pass(timeoutMs - 1);
    expect(result.state).toBe('pending');
    await data.pass(1);
    expect(result.reason).toMatchObject({ code: 'timed-out', outcome: 'failed' });
    expect(String(result.reason)).toContain('did not end before its deadline');
    expect(data.openWrites.isIdle).toBe(true);
  });

  it('does not commit at its deadline, even if the timer is late', async () => {
    const { data, start } = setUp();
    const result = start(() => (data.clock.skip(800), 'late'), { timeoutMs: 800 });
    await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
    await data.pass();
    expect([result.reason, data.commits]).toMatchObject([{ code: 'timed-out' }, []]);
  });

  it('fails with `conflict` if it times out after one conflict', async () => {
    const { data, start, makeStale } = setUp();
    makeStale();
    const result = start((value) => (value === 'old' ? 'x' : new Promise(() => undefined)), {
      timeoutMs: 800,
    });
    await data.pass(800);
    expect(result.reason).toMatchObject({ code: 'conflict', outcome: 'failed' });
  });

  it('ends although each conflicting commit is a transfer that restarts the default timeout', async () => {
    const { data, start } = setUp();
    data.beforeCommit = async () => {
      await sleep(data.clock, 10_000);
      data.progress.extend(0);
      data.write('k', 'other');
    };
    const result = start();
    for (let round = 0; round < 12; round += 1) await data.pass(10_000);
    // The fourth conflict, after 40 s, is the last that grants another 30 s.
    expect([result.reason, data.commits.length]).toMatchObject([{ code: 'conflict' }, 8]);
  });

  it('does nothing if its signal has already aborted, or an option is invalid', async () => {
    const { data, start } = setUp();
    const aborted = start(append, { signal: AbortSignal.abort('too late') });
    const unknown = start(append, { retries: 1 } as never);
    expect([data.openWrites.isIdle, data.clock.pendingTimers]).toEqual([true, 0]);
    await data.pass();
    expect([aborted.reason, unknown.reason, data.reads]).toMatchObject(['too late', { code: 'invalid' }, []]);
  });

  it('rejects as soon as its signal aborts', async () => {
    const { data, start } = setUp();
    const controller = new AbortController();
    data.beforeRead = () => new Promise(() => undefined);
    const result = start(append, { signal: controller.signal });
    await data.pass();
    controller.abort('enough');
    await data.pass();
    expect(result.reason).toBe('enough');
  });

  it.each([
    ['reports the result of a commit that succeeds', false, { state: 'resolved' }],
    ['does not retry a commit that conflicts', true, { reason: 'enough' }],
  ])('%s after its signal has aborted', async (__, isStale, expected) => {
    const { data, start, makeStale } = setUp();
    const controller = new AbortController();
    if (isStale) makeStale();
    data.beforeCommit = () => (controller.abort('enough'), sleep(data.clock, 10));
    const result = start(append, { signal: controller.signal });
    await data.pass(10);
    expect([result, data.reads.length, data.commits.length]).toMatchObject([expected, 1, 1]);
  });

  it('does not commit what it has read in another history, although the revision is the same', async () => {
    const { data, start, value } = setUp();
    start((old) => {
      if (old === 'old') {
        data.calls.historyChanges += 1;
        data.revision = 0;
        data.write('k', 'forked');
      }
      return append(old);
    });
    await data.pass();
    expect(value()).toBe('forked!');
  });

  it.each<[string, Error, number, boolean]>([
    ['retries a commit that was refused during a change of history', refusal(), 1, true],
    ['reports a refusal within one history', refusal(), 0, false],
    ['reports an unknown outcome', new ClusterError('not-running', 'unknown', ''), 1, false],
    ['reports any other failure', new ClusterError('overloaded', 'failed', ''), 1, false],
    [
      'reports an error that only resembles a refusal',
      Object.assign(new Error('The app’s own error.'), { code: 'not-running', outcome: 'failed' }),
      1,
      false,
    ],
  ])('%s', async (__, error, historyChanges, isRetried) => {
    const { data, start, value } = setUp();
    data.beforeCommit = () => {
      if (data.commits.length > 1) return;
      data.calls.historyChanges += historyChanges;
      throw error;
    };
    const result = start();
    await data.pass();
    expect([result.reason, value()]).toEqual(isRetried ? [undefined, 'old!'] : [error, 'old']);
  });

  it('reports an error of its callback only once it has seen the current value', async () => {
    const { data, start, makeStale } = setUp();
    makeStale();
    const result = start((value) => {
      throw new Error(value);
    });
    await data.pass();
    expect([result.reason, data.commits]).toEqual([new Error('new'), []]);
    // The retry's read is linearizable, so it needs no check.
    expect(data.reads).toHaveLength(3);
  });

  it('does not run its callback again if it throws on the current value', async () => {
    const { data, start } = setUp();
    const change = vi.fn<Change>(() => Promise.reject(new Error('no')));
    const result = start(change);
    await data.pass();
    expect([result.reason, change.mock.calls.length]).toEqual([new Error('no'), 1]);
  });
});

it('a call without a function or with an invalid key fails before it reads', async () => {
  const data = new ScriptedData();
  const calls = new Transactions(data);
  await expect(calls.update('k', 'x' as never)).rejects.toThrow('update: expected a function');
  await expect(calls.run('x' as never)).rejects.toThrow('runTransaction: expected a function');
  await expect(calls.update('', append)).rejects.toThrow('key: expected a non-empty string');
  expect(data.reads).toEqual([]);
});

describe('a read-only transaction', () => {
  const consistenciesOf = ({ reads }: ScriptedData) =>
    reads.map(({ consistency = 'linearizable' }) => consistency);

  it('needs no request if it reads nothing', async () => {
    const data = new ScriptedData();
    expect(await new Transactions(data).run(() => 7)).toBe(7);
    expect([data.reads, data.commits]).toEqual([[], []]);
  });

  it('checks its keys, present or absent, with one linearizable read', async () => {
    const data = new ScriptedData();
    data.write('a', '1');
    await new Transactions(data).run((tx) => Promise.all([tx.get('a'), tx.get('b')]), { timeoutMs: 900 });
    expect(data.reads.slice(2)).toEqual([
      { of: ['a', 'b'], consistency: 'linearizable', comparesRevisions: true, place: 'last', timeout: 900 },
    ]);
    expect(data.commits).toEqual([]);
  });

  it.each([
    ['on its replica', false, 'local'],
    ['with the leader if its node has restarted', true, 'linearizable'],
  ])('checks the reads of a retry %s', async (_, restarts, consistency) => {
    const data = new ScriptedData();
    data.freezeReplica();
    data.write('a', '1');
    await new Transactions(data).run(async (tx) => {
      const [a] = await Promise.all([tx.get('a'), tx.get('b')]);
      data.replica = data.stored;
      if (a !== null && restarts) data.restartNode();
    });
    expect(consistenciesOf(data).slice(3)).toEqual(['linearizable', 'local', consistency]);
    expect(data.reads.at(-1)?.place).toBe('first');
  });

  it('does not trust the replica of a node that started after the first read of its retry', async () => {
    const data = new ScriptedData();
    data.freezeReplica();
    data.write('a', '1');
    data.calls.setNode(null, null);
    await new Transactions(data).run((tx) => tx.get('a'));
    expect(consistenciesOf(data)).toEqual(['local', 'linearizable', 'linearizable', 'linearizable']);
  });

  it('starts the local reads of a retry only after the linearizable one', async () => {
    const data = new ScriptedData();
    data.freezeReplica();
    data.write('a', '1');
    data.beforeRead = () => data.reads.length === 4 && sleep(data.clock, 50);
    const result = observe(new Transactions(data).run((tx) => Promise.all([tx.get('a'), tx.get('b')])));
    await data.pass(49);
    expect(data.reads).toHaveLength(4);
    data.replica = data.stored;
    await data.pass(1);
    expect(result.value).toMatchObject([{ value: '1' }, null]);
  });

  it('checks a range with a commit, whose failure is never `unknown`', async () => {
    const data = new ScriptedData();
    data.beforeCommit = () => Promise.reject(new ClusterError('timed-out', 'unknown', 'No answer.'));
    await expect(new Transactions(data).run((tx) => tx.entries(), { timeoutMs: 900 })).rejects.toMatchObject({
      code: 'timed-out',
      outcome: 'failed',
      message: 'No answer.',
    });
    expect(data.commits).toMatchObject([
      { instructions: [{ op: 'ASSERT_RANGE' }], timeout: 900, place: 'last' },
    ]);
  });
});

describe('transactions that retry', () => {
  /** Each transaction conflicts once, and its retry then takes 100 ms. */
  function setUp() {
    const data = new ScriptedData();
    const calls = new Transactions(data);
    const retried: string[] = [];
    data.freezeReplica();
    for (const key of ['a', 'b']) data.write(key, 'new');
    const start = (name: string, key: string, options?: RetryOptions) =>
      observe(
        calls.run(async (tx) => {
          if ((await tx.get(key)) === null) return;
          retried.push(name);
          await sleep(data.clock, 100);
        }, options),
      );
    return { data, retried, start };
  }

  it('take turns if they read the same key first', async () => {
    const { data, retried, start } = setUp();
    start('a1', 'a');
    start('a2', 'a');
    start('b1', 'b');
    await data.pass();
    expect(retried).toEqual(['a1', 'b1']);
    await data.pass(100);
    start('a3', 'a');
    await data.pass();
    expect(retried).toEqual(['a1', 'b1', 'a2']);
    await data.pass(100);
    expect(retried).toEqual(['a1', 'b1', 'a2', 'a3']);
  });

  it('keep their order if one times out while it waits', async () => {
    const { data, retried, start } = setUp();
    start('a1', 'a');
    const impatient = start('a2', 'a', { timeoutMs: 50 });
    start('a3', 'a');
    await data.pass(50);
    expect([impatient.reason, retried]).toMatchObject([{ code: 'conflict' }, ['a1']]);
    await data.pass(50);
    expect(retried).toEqual(['a1', 'a3']);
  });
});

it('a transaction with more conditions and changes than a commit can hold is invalid', async () => {
  const data = new ScriptedData();
  const running = new Transactions(data).run(async (tx) => {
    await tx.get('read');
    for (let at = 0; at < data.deps.config.limits.transactionInstructions; at += 1) tx.delete(`k${at}`);
  });
  await expect(running).rejects.toThrow('conditions and changes');
  expect(data.commits).toEqual([]);
});
