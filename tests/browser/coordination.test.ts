import { afterEach, describe, expect, test } from 'vitest';
import type { Lock } from '../../src/tab/api/types.ts';
import { openCluster, type Cluster } from '../../src/rooms/library/index.ts';

// Revisions, ranges, keys that go with their tab, and locks: by the library, in a real browser.

const opened: Cluster[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((cluster) => cluster.close()));
});

/** A cluster of two members, as from two tabs. */
async function openTwo(): Promise<[Cluster, Cluster]> {
  const app = crypto.randomUUID();
  const first = await openCluster({ app });
  opened.push(first);
  const second = await openCluster({ app, invitation: first.invitation });
  opened.push(second);
  await expect.poll(() => second.status.phase, { timeout: 60_000 }).toBe('ready');
  return [first, second];
}

describe('keys', () => {
  test('are listed in ascending or descending order, by prefix or range', async () => {
    const [first, second] = await openTwo();
    const puts = ['b/2', 'a', 'b/10', 'c', 'b/1'].map((put) => ({ put, value: put.toUpperCase() }));
    const { revision } = await first.transact({ then: puts });
    const keysOf = async (range: Parameters<Cluster['entries']>[0]): Promise<string[]> =>
      (await second.entries(range)).map(({ key }) => key);
    expect(await keysOf({ prefix: 'b/' })).toEqual(['b/1', 'b/10', 'b/2']);
    expect(await keysOf({ prefix: 'b/', reverse: true, limit: 2 })).toEqual(['b/2', 'b/10']);
    expect(await keysOf({ from: 'b/10', to: 'c' })).toEqual(['b/10', 'b/2']);
    expect(await keysOf({})).toHaveLength(5);
    expect((await second.entries({ limit: 1 }))[0]).toEqual({
      key: 'a',
      value: 'A',
      revision,
      createdRevision: revision,
      version: 1,
    });
    await expect(second.entries({ limits: 1 } as never)).rejects.toThrow('there is no "limits"');
    await expect(second.entries({ limit: 0 })).rejects.toThrow('limit: expected');
  });

  test('can be compared by revision and version in a transaction with an else branch', async () => {
    const [first, second] = await openTwo();
    const { revision } = await first.put('seat', 'Ada');
    const take = (name: string) =>
      second.transact({
        if: [
          { key: 'seat', revision },
          { key: 'seat', version: 1 },
        ],
        then: [{ put: 'seat', value: name }],
        else: [{ put: 'refused', value: name }],
      });
    expect(await take('Bo')).toMatchObject({ applied: true });
    expect(await take('Cleo')).toMatchObject({ applied: false });
    expect(await first.get('seat')).toMatchObject({ value: 'Bo', createdRevision: revision, version: 2 });
    expect(await first.get('refused')).toMatchObject({ value: 'Cleo' });
    await expect(first.transact({ if: [{ key: 'seat' } as never] })).rejects.toThrow(
      'expected each condition',
    );
  });

  test('that are ephemeral are deleted when their tab leaves', async () => {
    const [first, second] = await openTwo();
    await second.put('online/bo', 'yes', { ephemeral: true });
    const changes = first.watch({ key: 'online/bo' }, { previous: true });
    expect((await changes.next()).value).toMatchObject({ value: 'yes' });
    const gone = changes.next();
    await second.close();
    expect((await gone).value).toMatchObject({ value: null, previous: 'yes' });
  });
});

test('a watch from a revision delivers every change since that revision', async () => {
  const [first, second] = await openTwo();
  const { revision } = await first.put('a', '1');
  await first.put('a', '2');
  await first.delete('a');
  const changes = second.watch({ prefix: '', from: revision });
  const seen: (string | null)[] = [];
  for await (const { value } of changes) if (seen.push(value) === 3) break;
  expect(seen).toEqual(['1', '2', null]);
});

describe('a lock', () => {
  test('is held by one tab at a time, and its fencing token increases', async () => {
    const [first, second] = await openTwo();
    const tokens: number[] = [];
    let held = 0;
    const use = async (lock: Lock): Promise<string> => {
      held += 1;
      expect(held).toBe(1);
      tokens.push(lock.token);
      await new Promise((resolve) => setTimeout(resolve, 20));
      held -= 1;
      return lock.name;
    };
    const all = Array.from({ length: 10 }, (_, at) =>
      (at % 2 === 0 ? first : second).locks.request('job', use),
    );
    expect(await Promise.all(all)).toEqual(Array(10).fill('job'));
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  });

  test('can be shared, refused, awaited and stolen, as with navigator.locks', async () => {
    const [first, second] = await openTwo();
    const shared = { mode: 'shared' } as const;
    const both = await first.locks.request('file', shared, () =>
      second.locks.request('file', shared, () => second.locks.query()),
    );
    expect(both.held.map(({ name, mode }) => [name, mode])).toEqual([
      ['file', 'shared'],
      ['file', 'shared'],
    ]);
    expect(new Set(both.held.map(({ clientId }) => clientId)).size).toBe(2);

    let holder: Lock | null = null;
    const holding = first.locks.request('file', (lock) => {
      holder = lock;
      return new Promise<string>((resolve) => lock.signal.addEventListener('abort', () => resolve('told')));
    });
    holding.catch(() => undefined);
    await expect.poll(() => holder).not.toBeNull();
    expect(await second.locks.request('file', { ifAvailable: true }, (lock) => lock)).toBeNull();
    const abort = new AbortController();
    const waiting = second.locks.request('file', { signal: abort.signal }, () => 'never');
    await expect.poll(async () => (await first.locks.query()).pending.length).toBe(1);
    abort.abort();
    await expect(waiting).rejects.toThrow('abort');
    await expect.poll(async () => (await first.locks.query()).pending.length).toBe(0);

    const token = (holder as Lock | null)?.token ?? 0;
    const next = await second.locks.request('file', { steal: true }, async (lock) => {
      await expect(holding).rejects.toThrow('Somebody else has taken the lock.');
      const guarded = { if: [{ lock: 'file', token }], then: [{ put: 'a', value: 'late' }] };
      expect(await first.transact(guarded)).toMatchObject({ applied: false });
      return lock;
    });
    expect(next.token).toBeGreaterThan(token);
  });

  test('passes to another tab when its holder leaves', async () => {
    const [first, second] = await openTwo();
    const holding = second.locks.request('job', () => new Promise(() => undefined));
    const left = expect(holding).rejects.toThrow('closed');
    await expect.poll(async () => (await first.locks.query()).held.length).toBe(1);
    const next = first.locks.request('job', (lock) => lock.token);
    await expect.poll(async () => (await first.locks.query()).pending.length).toBe(1);
    await second.close();
    expect(await next).toBeGreaterThan(0);
    await left;
  });
});
