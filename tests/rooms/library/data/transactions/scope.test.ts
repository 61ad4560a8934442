import { describe, expect, it, vi } from 'vitest';
import { ReadSet } from '../../../../../src/rooms/library/data/transactions/read-set.ts';
import {
  openScope,
  type ScopeOptions,
} from '../../../../../src/rooms/library/data/transactions/transaction-scope.ts';
import {
  WriteOverlay,
  type Source,
} from '../../../../../src/rooms/library/data/transactions/write-overlay.ts';
import { rangeOfPrefix } from '../../../../../src/core/kv/range.ts';
import { sleep } from '../../../../../src/shared/base/clock.ts';
import type { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import { observe, ScriptedData } from '../../../../support/scripted-data.ts';

const set = (key: string, val: string | null) => ({ op: 'SET', key, val }) as const;

/** The keys `a`, `b` and `c` exist, with the revisions 1 to 3. */
function setUp(options?: ScopeOptions) {
  const data = new ScriptedData({});
  for (const key of ['a', 'b', 'c']) data.write(key, key);
  const source: Source = {
    item: async (key) => (await data.items([key], undefined))[0],
    range: (range) => data.items(range, undefined),
  };
  return { data, source, ...openScope(data, source, options) };
}

describe('a transaction’s scope', () => {
  it('shows its own writes with revision 0, and fills a limit despite its deletions', async () => {
    const { tx } = setUp();
    tx.delete('a');
    tx.put('b', 'own');
    expect([await tx.get('a'), ...(await tx.entries({ limit: 2 }))]).toEqual([
      null,
      { key: 'b', value: 'own', revision: 0, createdRevision: 0, version: 0 },
      { key: 'c', value: 'c', revision: 3, createdRevision: 3, version: 1 },
    ]);
  });

  it('reads no more keys than it needs, so that it conflicts with no more', async () => {
    const { data, tx } = setUp();
    tx.delete('a');
    tx.put('b', 'own');
    tx.put('c', 'own');
    tx.delete('z');
    await tx.entries({ to: 'x', limit: 2 });
    await tx.entries();
    expect(data.reads).toMatchObject([{ of: { limit: 3 } }, { of: { limit: Number.MAX_SAFE_INTEGER } }]);
  });

  it('buffers the last write of each key', async () => {
    const { tx, write, writes, finish } = setUp();
    tx.put('a', 'first');
    tx.put('a', 'last', { ephemeral: true });
    write(set('b', 'encoded'));
    await finish();
    expect([writes.size, ...writes.values()]).toEqual([
      2,
      { op: 'OWN', key: 'a', val: 'last', owner: 0 },
      set('b', 'encoded'),
    ]);
  });

  it('rejects invalid keys, ranges and options', async () => {
    const { tx, writes } = setUp();
    await expect(tx.get('')).rejects.toThrow('key: expected');
    await expect(tx.entries({ limit: 0 })).rejects.toThrow('limit: expected');
    expect(() => tx.put(undefined as never, 'v')).toThrow('key: expected');
    expect(() => tx.delete(undefined as never)).toThrow('key: expected');
    expect(() => tx.put('a', 'v', { ttl: 1 } as never)).toThrow('ttl');
    expect(writes.size).toBe(0);
  });

  it.each(['end', 'finish'] as const)('rejects every call after `%s`', async (name) => {
    const { tx, write, ...scope } = setUp();
    await scope[name]();
    await expect(tx.get('a')).rejects.toThrow('has ended');
    await expect(tx.entries()).rejects.toThrow('has ended');
    for (const call of [() => tx.put('a', 'v'), () => tx.delete('a'), () => write(set('a', 'v'))])
      expect(call).toThrow('has ended');
  });

  it('stops an endless loop after 100,000 reads', async () => {
    const skipped = Promise.resolve(null);
    const { data, tx } = setUp({
      wrapReads: (reads) => ({ ...reads, get: (key) => (key === 'skip' ? skipped : reads.get(key)) }),
    });
    for (let count = 1; count < 100_000; count += 1) await tx.get('skip');
    expect(data.reads).toHaveLength(0);
    expect(await tx.get('a')).toMatchObject({ value: 'a' });
    await expect(tx.get('a')).rejects.toThrow('expected at most 100000 reads');
    await expect(tx.entries()).rejects.toThrow('expected at most 100000 reads');
  });

  it('names the callback if it writes after it has returned', async () => {
    const { tx, finish } = setUp();
    void tx.get('a').then(() => tx.delete('a'));
    await expect(finish()).rejects.toThrow('A transaction or action wrote after it had returned');
  });

  it('fails only if code was waiting for a read', async () => {
    const states = [];
    for (const use of [
      () => undefined,
      (read: Promise<unknown>) => read.catch(() => undefined),
      (read: Promise<unknown>) => read.then(() => undefined),
      (read: Promise<unknown>) => read.catch(() => undefined).then(() => undefined),
      (read: Promise<unknown>) => [read.then(() => undefined), read.catch(() => undefined)],
    ]) {
      const { tx, finish } = setUp();
      void use(tx.get('a'));
      states.push(
        await finish().then(
          () => 'ok',
          (error: unknown) => (error as ClusterError).code,
        ),
      );
    }
    expect(states).toEqual(['ok', 'ok', 'invalid', 'invalid', 'invalid']);
  });

  it('yields only once no read is pending, and says so', async () => {
    const onYield = vi.fn<() => void>();
    const { data, tx, finish, isYielding } = setUp({ wait: { onYield } });
    const tasks: (() => void)[] = [];
    Object.assign(data.clock, { inNextTask: (task: () => void) => tasks.push(task) });
    data.beforeRead = () => sleep(data.clock, 10);
    void tx.get('a').then(() => tx.get('b'));
    const finished = observe(finish());
    await data.pass(10);
    expect([isYielding(), onYield.mock.calls.length]).toEqual([false, 0]);
    await data.pass(10);
    expect([isYielding(), onYield.mock.calls.length, finished.state]).toEqual([true, 1, 'pending']);
    tasks.pop()?.();
    await data.pass();
    expect([isYielding(), finished.state]).toEqual([false, 'rejected']);
  });

  it('fails if a read fails that unawaited code starts after the return', async () => {
    const { tx, finish } = setUp();
    observe(tx.get('a').then(() => tx.get('')));
    await expect(finish()).rejects.toThrow('key: expected');
  });

  it('counts each late write, even after earlier ones', async () => {
    const { tx, finish } = setUp();
    tx.delete('b');
    void tx.get('a').then(() => tx.delete('a'));
    await expect(finish()).rejects.toThrow('wrote after it had returned');
  });

  it('waits for a read that starts while it yields', async () => {
    const { data, tx, finish } = setUp({
      wait: { onYield: () => void (data.reads.length === 0 && tx.get('a').then(() => tx.delete('a'))) },
    });
    data.beforeRead = () => sleep(data.clock, 10);
    const finished = observe(finish());
    await data.pass(10);
    expect(finished.reason).toMatchObject({ code: 'invalid' });
  });
});

describe('a caller that takes over the wait for a task', () => {
  function setUpDeferred(accepts = true) {
    const checks: (() => Promise<boolean>)[] = [];
    const onYield = vi.fn<() => void>();
    const deferWait = (check: () => Promise<boolean>) => (checks.push(check), accepts);
    return { ...setUp({ wait: { deferWait, onYield } }), checks, onYield };
  }

  it.each([true, false])('saves the scope’s own wait only if it accepts (%s)', async (accepts) => {
    const { tx, finish, checks, onYield } = setUpDeferred(accepts);
    void tx.get('a');
    await finish();
    expect([checks.length, onYield.mock.calls.length]).toEqual([1, accepts ? 0 : 1]);
    expect(await checks[0]?.()).toBe(false);
  });

  it('is not asked while code waits for one of the reads', async () => {
    const { tx, finish, checks } = setUpDeferred();
    void tx.get('a');
    void tx.get('b').then(() => undefined);
    await expect(finish()).rejects.toThrow('still waiting for a read');
    expect(checks).toEqual([]);
  });

  it('is not asked while a read is pending that began after the return', async () => {
    const { data, tx, finish, checks } = setUpDeferred();
    data.beforeRead = () => sleep(data.clock, 10);
    void tx.get('a');
    const finished = observe(finish());
    await data.pass(5);
    void tx.get('b');
    await data.pass(5);
    await data.pass(5);
    expect([finished.state, checks]).toEqual(['resolved', []]);
  });

  it('learns of a late write', async () => {
    const { tx, finish, checks } = setUpDeferred();
    tx.delete('b');
    await finish();
    const hasLateCall = checks[0]?.();
    await Promise.resolve();
    expect(() => tx.delete('a')).toThrow('has ended');
    expect(await hasLateCall).toBe(true);
  });

  it('learns of a late read, which does not fail until the wait is over', async () => {
    const { data, tx, finish, checks } = setUpDeferred();
    await tx.get('a');
    await tx.get('b');
    await finish();
    const late = observe(tx.get('a'));
    expect(await checks[0]?.()).toBe(true);
    await data.pass();
    expect(late.state).toBe('pending');
    await expect(tx.get('a')).rejects.toThrow('has ended');
  });
});

describe('a read set', () => {
  it('asserts the revision of a stored or absent key, and the value of a write in flight', async () => {
    const { source } = setUp();
    const reads = new ReadSet(source, new Map([['b', set('b', 'sent')]]));
    const items = [await reads.item('a'), await reads.item('b'), await reads.item('x')];
    expect(items.map((item) => item?.value)).toEqual(['a', 'sent', undefined]);
    expect(reads.conditions).toEqual([
      { op: 'ASSERT_REVISION', key: 'a', revision: 1 },
      { op: 'ASSERT', key: 'b', val: 'sent' },
      { op: 'ASSERT_REVISION', key: 'x', revision: 0 },
    ]);
  });

  it('reads each range once, even if the replica changes', async () => {
    const { data, source } = setUp();
    const reads = new ReadSet(source);
    const first = await reads.range(rangeOfPrefix('a'));
    data.write('a', 'changed');
    expect(await reads.range(rangeOfPrefix('a'))).toEqual(first);
    expect(await reads.range(rangeOfPrefix('x'))).toEqual([]);
    expect(reads.conditions).toMatchObject([
      { count: 1, revision: 1 },
      { count: 0, revision: 0 },
    ]);
  });

  it('has all of its conditions once it has settled, even if a read fails', async () => {
    const { data, source } = setUp();
    const reads = new ReadSet(new WriteOverlay(source));
    data.beforeRead = () => (data.reads.length === 1 ? Promise.reject(new Error('no')) : data.pass());
    observe(reads.item('a'));
    void reads.item('b');
    void reads.range(rangeOfPrefix('c'));
    await reads.settled();
    expect(reads.conditions).toHaveLength(2);
  });
});
