import { afterEach, expect, it, vi } from 'vitest';
import type { Tabraft } from '../../../../../src/lab/model/api.ts';
import { start } from '../../../../../src/lab/real/api/check/check.ts';
import { watchedCluster } from '../../../../../src/lab/real/api/check/cluster.ts';
import { entriesOf, type Entry } from '../../../../../src/lab/real/api/check/entries.ts';
import type { Journal } from '../../../../../src/lab/real/api/check/journal.ts';
import { CallRecorder, type RecorderDeps } from '../../../../../src/lab/real/api/check/recorder.ts';
import type { Shared } from '../../../../../src/tab/index.ts';

afterEach(() => vi.unstubAllGlobals());

const nextTask = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A single page. Each append takes one task, and the page does not hear its own announcements. */
async function openPage(stored = new Map<string, string>()) {
  vi.stubGlobal('addEventListener', () => undefined);
  const entries: Entry[] = [];
  const journal: Journal = {
    enter: () => Promise.resolve(),
    pages: () => Promise.resolve([recorder.page]),
    announce: () => undefined,
    current: () => Promise.resolve(entries[0]?.check ?? null),
    begin: (begun) => Promise.resolve(entries.push(begun) === 1),
    append: (batch) => nextTask().then(() => void entries.push(...batch)),
    read: () => Promise.resolve([...entries]),
    take: () => Promise.resolve(entries.splice(0)),
  };
  let clusterId = 'first';
  let member: unknown = null;
  const listeners: (() => void)[] = [];
  const setItem = vi.fn(stored.set.bind(stored));
  const recorder: CallRecorder = new CallRecorder({
    journal,
    platform: {
      createSecret: () => crypto.randomUUID(),
      clock: { after: (_: number, callback: () => void) => setImmediate(callback) },
      browserStorage: {
        getItem: (key: string) => stored.get(key) ?? null,
        setItem,
        removeItem: stored.delete.bind(stored),
      },
    } as unknown as RecorderDeps['platform'],
    clusterId: () => clusterId,
    member: () => member as ReturnType<RecorderDeps['member']>,
    onChange: (listener) => {
      listeners.push(listener);
      return () => undefined;
    },
  });
  await nextTask();
  const startCheck = (states = () => Promise.resolve({ states: {}, commitIndex: 1 })) =>
    start(recorder, {
      raft: { states },
      status: () => Promise.resolve({ clusterId, members: [] }),
    } as unknown as Tabraft);
  const become = (memberId: string | null) => {
    member = { isTakenOver: false, memberId };
    for (const listener of listeners) listener();
  };
  /** What a check would learn from the member's next page, if this one were killed now. */
  const leftFor: (memberId: string) => Promise<string[]> = async (memberId) => {
    const next = await openPage(new Map(stored));
    next.become(memberId);
    return next.recorder.openWrites.saved('first', memberId);
  };
  return {
    entries,
    recorder,
    startCheck,
    become,
    leftFor,
    setItem,
    moveTo: (id: string) => (clusterId = id),
  };
}

it('stores a call before it runs, and the new state and the result before it returns', async () => {
  const { entries, recorder, startCheck, moveTo } = await openPage();
  await startCheck();
  await recorder.record({ f: 'get', algorithm: 'raft', key: 'x' }, () => {
    expect(entries.at(-1)?.kind).toBe('call');
    moveTo('second');
    return Promise.resolve({ outcome: 'ok', value: null } as const);
  });
  expect(entries.map(({ kind }) => kind).join(' ')).toBe('begun state joined started call state result');
  expect(entriesOf(entries, 'state').map(({ state }) => state.clusterId)).toEqual(['first', 'second']);
});

it('stores concurrent calls together, but a late result only after the state that it has seen', async () => {
  const { entries, recorder, startCheck, moveTo } = await openPage();
  await startCheck();
  entries.length = 0;
  const append = vi.spyOn(recorder.deps.journal, 'append');
  const read = async (_: unknown, at: number): Promise<void> => {
    const isStored = (kind: 'call' | 'result') => entriesOf(entries, kind).some(({ id }) => id === at + 1);
    await recorder.record({ f: 'get', algorithm: 'raft', key: 'x' }, async () => {
      expect(isStored('call')).toBe(true);
      if (at >= 50) await nextTask().then(() => moveTo('second'));
      return { outcome: 'ok', value: null } as const;
    });
    expect(isStored('result')).toBe(true);
  };
  await Promise.all(Array.from({ length: 100 }, read));
  expect(append.mock.calls.map(([batch]) => `${batch.length} ${batch[0]?.kind}`).join(', ')).toMatch(
    /^100 call, 50 result, 1 state(, \d+ result){1,2}$/,
  );
});

it('stores the new state before an answer that shares its batch with a failure', async () => {
  const { entries, recorder, startCheck, moveTo } = await openPage();
  await startCheck();
  entries.length = 0;
  const results = [
    { outcome: 'failed', code: 'no-leader', reason: '' },
    { outcome: 'ok', value: null },
  ] as const;
  const read = (result: (typeof results)[number]) =>
    recorder.record({ f: 'get', algorithm: 'raft', key: 'x' }, () => {
      moveTo('second');
      return Promise.resolve(result);
    });
  await Promise.all(results.map(read));
  expect(entries.map(({ kind }) => kind).join(' ')).toBe('call call state result result');
});

it('stores no result after a state was lost, until the next check', async () => {
  const { entries, recorder, startCheck, moveTo } = await openPage();
  const { journal } = recorder.deps;
  const read = (during: () => unknown = () => undefined) =>
    recorder.record({ f: 'get', algorithm: 'raft', key: 'x' }, () => {
      during();
      return Promise.resolve({ outcome: 'ok', value: null } as const);
    });
  await startCheck();
  const loseState = () => {
    moveTo('second');
    vi.spyOn(journal, 'append').mockRejectedValueOnce(new DOMException('', 'QuotaExceededError'));
  };
  await expect(read(loseState)).rejects.toThrow('cannot store its history');
  await expect(read(() => moveTo('third'))).rejects.toThrow('cannot store its history');
  expect(entriesOf(entries, 'result')).toEqual([]);

  await journal.take();
  await startCheck();
  expect(await read()).toEqual({ outcome: 'ok', value: null });
});

it('leaves no check running after a failed start', async () => {
  const { entries, startCheck } = await openPage();
  await expect(startCheck(() => Promise.reject(new Error('No quorum.')))).rejects.toThrow('No quorum.');
  expect(entries).toEqual([]);
});

it('saves a write that began before the page had a member, once it has one', async () => {
  const { recorder, become, leftFor } = await openPage();
  void recorder.unrecorded(['raft:x'], () => new Promise<object>(() => undefined));
  await nextTask();
  become('A');
  expect(await leftFor('A')).toEqual(['raft:x']);
});

it('saves a write that ended as unknown while the page had no member, once it has one', async () => {
  const { recorder, become, leftFor } = await openPage();
  await recorder.unrecorded(['raft:x'], () => Promise.resolve({ outcome: 'unknown' }));
  await nextTask();
  become('A');
  expect(await leftFor('A')).toEqual(['raft:x']);
});

it('saves a write that began while its member restarted', async () => {
  const { recorder, become, leftFor } = await openPage();
  become('A');
  await recorder.unrecorded(['raft:earlier'], () => Promise.resolve({ outcome: 'ok' }));
  await nextTask();
  become(null);
  void recorder.unrecorded(['raft:x'], () => new Promise<object>(() => undefined));
  await nextTask();
  become('A');
  expect(await leftFor('A')).toEqual(['raft:x']);
});

it('forgets a write that failed while its member restarted', async () => {
  const { recorder, become, leftFor } = await openPage();
  become('A');
  await recorder.unrecorded(['raft:x'], async () => {
    await nextTask();
    expect(await leftFor('A')).toEqual(['raft:x']);
    become(null);
    return { outcome: 'failed' };
  });
  await nextTask();
  become('A');
  expect(await leftFor('A')).toEqual([]);
});

it.each([
  ['is in flight', () => new Promise<object>(() => undefined)],
  ['ended as unknown', () => Promise.resolve({ outcome: 'unknown' })],
])('saves a write that %s for the page’s next member too', async (_, write) => {
  const { recorder, become, leftFor } = await openPage();
  become('A');
  void recorder.unrecorded(['raft:x'], write);
  await nextTask();
  become('B');
  expect(await leftFor('B')).toEqual(['raft:x']);
});

it('keeps the writes of a page that took over its member and was killed, when it gets the member back', async () => {
  const stored = new Map<string, string>();
  const first = await openPage(stored);
  const other = await openPage(stored);
  first.become('A');
  first.become(null);
  other.become('A');
  void other.recorder.unrecorded(['raft:x'], () => new Promise<object>(() => undefined));
  first.become('A');
  expect(first.recorder.openWrites.saved('first', 'A')).toEqual(['raft:x']);
});

it.each([
  ['is killed', () => undefined],
  ['unloads', (recorder: CallRecorder) => recorder.openWrites.onPageHide()],
])('leaves every key of its writes in flight if the page %s', async (_, end) => {
  const { recorder, become, leftFor } = await openPage();
  become('A');
  for (const scopes of [['raft:x'], ['raft:x', 'raft:y']])
    void recorder.unrecorded(scopes, () => new Promise<object>(() => undefined));
  end(recorder);
  expect(await leftFor('A')).toEqual(['raft:x', 'raft:y']);
});

it('saves nothing when the status changes, but neither the member nor its writes', async () => {
  const { recorder, become, setItem } = await openPage();
  become('A');
  void recorder.unrecorded(['raft:x'], () => new Promise<object>(() => undefined));
  await nextTask();
  for (const member of ['A', null, 'A']) become(member);
  expect(setItem).toHaveBeenCalledOnce();
});

it.each([1, 256])(
  'saves nothing for a steady load of %i writes in flight, once it covers their keys',
  async (width) => {
    const { recorder, become, leftFor, setItem } = await openPage();
    become('A');
    let next = 0;
    let left: string[] = [];
    const write = async (key: number): Promise<object> => {
      await nextTask();
      if (key === 999) left = await leftFor('A');
      return { outcome: 'ok' };
    };
    const loop = async (): Promise<void> => {
      while (next < 1000) await recorder.unrecorded([`abd:k${next}\0`], write.bind(null, next++));
    };
    await Promise.all(Array.from({ length: width }, loop));
    expect([setItem.mock.calls.length, left]).toEqual([9, ['abd:k']]);
    await nextTask();
    expect(await leftFor('A')).toEqual([]);
  },
);

it('leaves malformed arguments of `cluster` to the library', async () => {
  const { recorder } = await openPage();
  const refuse = () => Promise.reject(new Error('from the library'));
  const data = { get: refuse, entries: refuse, watch: refuse, transact: refuse };
  const cluster = watchedCluster(data as unknown as Shared, recorder);
  await expect(cluster.transact(null as never)).rejects.toThrow('from the library');
});

it('remembers 500 keys with unknown writes, apart from those of tests, and then their common prefix', async () => {
  const { recorder } = await openPage();
  const unknown = () => Promise.reject(Object.assign(new Error('timed out'), { outcome: 'unknown' }));
  const data = { get: unknown, entries: unknown, watch: unknown, put: unknown };
  const cluster = watchedCluster(data as unknown as Shared, recorder);
  const put = (key: string) => expect(cluster.put(key, '1')).rejects.toThrow('timed out');
  await put('lesson:x');
  for (let key = 0; key < 500; key += 1) await put(String(key));
  expect(recorder.openWrites.scopes).toHaveLength(500);
  await put('one more');
  expect(recorder.openWrites.scopes).toEqual(['raft:']);
});
