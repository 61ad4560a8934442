import { describe, expect, it, vi } from 'vitest';
import { dueAt, type Timeout } from '../../../../../src/shared/base/deadline.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import type { UntilShown } from '../../../../../src/tab/data/reads/readable-data.ts';
import type { SharedData } from '../../../../../src/tab/data/writes/shared-data.ts';
import type { Topics } from '../../../../../src/tab/supervisor/topics.ts';
import { settled } from '../../../../support/held-storage.ts';
import { FakeNode, pageRig, tracked } from '../page-rig.ts';

const WRITTEN = { outcome: 'ok', index: 7, term: 1 };
const REJECTED = { outcome: 'failed', code: 'assertion', reason: '', index: 7 };
const TROUBLE = { outcome: 'unknown', code: 'timed-out', reason: 'the reason' } as const;
const STOP = { outcome: 'failed', code: 'closed', reason: 'It was closed.' } as const;
const ITEM = { key: 'k', value: 'v', revision: 3, createdRevision: 2, version: 1 };
const found = (items: object[], lastIndex = 5) => ({ outcome: 'ok', commitIndex: 5, lastIndex, items });

describe('a read', () => {
  it.each([
    [{}, {}],
    [{ withOwners: true }, { owner: 4, isOwn: true }],
  ])('with %j includes the owner fields %j', async (options, shown) => {
    const { data, node } = pageRig();
    const reading = data.items(['k'], options);
    node.respond(found([{ ...ITEM, owner: 4, isOwn: true }]));
    expect(await reading).toEqual([{ ...ITEM, ...shown }]);
  });

  it('that times out is `failed`, and uses the timeout that it was given', async () => {
    const { data, node } = pageRig();
    const reading = data.items(['k'], { timeout: 70 }, 'apart');
    void data.items(['k'], { timeoutMs: 80 });
    expect(node.calls.map(({ call, timeout }) => [call, timeout])).toEqual([
      [{ method: 'items', of: ['k'], consistency: 'linearizable', isUnordered: true }, 70],
      [{ method: 'items', of: ['k'], consistency: 'linearizable' }, 80],
    ]);
    node.calls[0]?.respond(TROUBLE);
    await expect(reading).rejects.toMatchObject({
      code: 'timed-out',
      outcome: 'failed',
      message: 'the reason',
    });
  });

  it('overtakes a write that a claim delays only if it is local', () => {
    const { data, node } = pageRig();
    void data.calls.claims.take().turn([{ op: 'ASSERT', key: 'k', val: null }]);
    void data.put('k', 'v');
    for (const consistency of ['linearizable', 'local'] as const) void data.get('k', { consistency });
    expect(node.calls).toMatchObject([{ call: { consistency: 'local' } }]);
  });

  it.each([
    [true, 0, 2],
    [true, 5, 1],
    [false, 0, 1],
  ])('is repeated through the leader only to compare the fallback’s revisions (%s, %i)', async (...row) => {
    const [comparesRevisions, lastIndex, count] = row;
    const { data, node } = pageRig();
    void data.items(['k'], { consistency: 'local', comparesRevisions, timeout: 70 }, 'apart');
    node.respond(found([], lastIndex));
    await settled();
    const expected = ['local', 'linearizable'].map((consistency) => ({
      call: { consistency, isUnordered: true },
      timeout: 70,
    }));
    expect(node.calls).toMatchObject(expected.slice(0, count));
  });
});

describe('a write', () => {
  type Write = (data: SharedData<string>) => Promise<unknown>;
  const put: Write = (data) => data.put('k', 'new', { timeoutMs: 70 });
  const transact: Write = (data) => data.transact({ then: [{ delete: 'k' }] }, { timeoutMs: 70 });

  it.each<[string, Write, string | null]>([
    ['put', put, 'new'],
    ['ephemeral put', (data) => data.put('k', 'new', { ephemeral: true }), 'new'],
    ['delete', (data) => data.delete('k'), null],
    ['prefix delete', (data) => data.delete({ prefix: '' }), null],
  ])('such as a %s is predicted until it fails', async (_, write, predicted) => {
    const { data, node } = pageRig();
    data.pendingWrites.listen({ prefix: '' }, () => undefined);
    const writing = write(data);
    expect([data.pendingWrites.predict('k', 'old', 1), data.openWrites.isIdle]).toEqual([predicted, false]);
    node.respond(TROUBLE);
    await expect(writing).rejects.toMatchObject({ code: 'timed-out', outcome: 'unknown' });
    expect([data.pendingWrites.predict('k', 'old', 1), data.openWrites.isIdle]).toEqual([undefined, true]);
  });

  it('of one key neither changes the predictions of longer keys nor waits for their views', async () => {
    const { data, node } = pageRig();
    const view = vi.fn<UntilShown>(() => null);
    data.views.add({ key: 'k2' }, view);
    data.pendingWrites.listen({ prefix: '' }, () => undefined);
    const writing = put(data);
    expect(data.pendingWrites.predict('k2', 'old', 1)).toBeUndefined();
    node.respond(WRITTEN);
    await writing;
    expect(view).not.toHaveBeenCalled();
  });

  it.each([
    [put, WRITTEN, { revision: 7 }],
    [transact, WRITTEN, { applied: true, revision: 7 }],
    [transact, REJECTED, { applied: false, revision: 7 }],
  ])('resolves only once the views show its revision (%#)', async (write, response, result) => {
    const { clock, data, node } = pageRig();
    let show = (): void => undefined;
    const view = vi.fn<UntilShown>(() => new Promise((resolve) => (show = resolve)));
    data.views.add({ key: 'k' }, view);
    const writing = write(data);
    const hasResolved = tracked(writing);
    clock.advance(20);
    node.respond(response);
    await settled();
    expect([hasResolved(), data.openWrites.isIdle, view.mock.calls]).toEqual([false, false, [[7, 2050]]]);
    show();
    expect([await writing, data.openWrites.isIdle, node.calls[0]?.timeout]).toEqual([result, true, 70]);
  });

  it.each([
    [WRITTEN, undefined],
    [REJECTED, 'new'],
  ])('with the result %j is predicted at its revision as %s', async (response, predicted) => {
    const { data, node } = pageRig();
    const { pendingWrites } = data;
    pendingWrites.listen({ key: 'k' }, () => undefined);
    data.views.add({ key: 'k' }, () => null);
    const pending = pendingWrites.create({ key: 'k' }, () => 'new');
    pendingWrites.add(pending);
    const options = { predictedAs: [pending], usesSideSession: true };
    const committing = data.commit([{ op: 'SET', key: 'k', val: 'new' }], 70, 'last', options);
    node.respond(response);
    await committing;
    expect([6, 7].map((revision) => pendingWrites.predict('k', null, revision))).toEqual(['new', predicted]);
    expect(node.calls[0]?.call).toMatchObject({ usesSideSession: true });
  });

  it.each([
    [TROUBLE, 0],
    [{ ...REJECTED, code: 'session-expired' }, 1],
    [{ ...REJECTED, index: undefined }, 0],
  ])('that fails with %j rejects, after waiting for %i views', async (response, waits) => {
    const { data, node } = pageRig();
    const view = vi.fn<UntilShown>(() => null);
    data.views.add({ key: 'k' }, view);
    const writing = transact(data);
    node.respond(response);
    await expect(writing).rejects.toMatchObject({ code: response.code });
    expect(view).toHaveBeenCalledTimes(waits);
  });
});

describe('the library’s own calls', () => {
  it('get five election timeouts, and at least the default timeout', () => {
    const timeouts = [{}, { electionTimeoutMs: () => 900 }, { electionTimeoutMs: () => 3000 }];
    expect(timeouts.map((deps) => pageRig(deps).data.ownTimeoutMs)).toEqual([5000, 5000, 15_000]);
    expect(pageRig().data.roundTripMs).toBe(0);
  });

  it.each([
    ['timed-out', true, true],
    ['no-leader', true, true],
    ['timed-out', false, false],
    ['no-leader', false, false],
    ['session-expired', false, true],
    ['closed', true, false],
  ] as const)('that fail with %s, with a timeout that has grown (%s), are retried: %s', async (...row) => {
    const [code, hasGrown, isRetried] = row;
    let electionMs = 2000;
    const { data } = pageRig({ electionTimeoutMs: () => electionMs });
    const error = new ClusterError(code, 'failed', '');
    const call = vi.fn((timeout: Timeout) => Promise.resolve(timeout));
    call.mockImplementationOnce(() => {
      if (hasGrown) electionMs += 1;
      return Promise.reject(error);
    });
    const result = await data.withOwnTimeout(call).catch((thrown: unknown) => thrown);
    expect(result).toMatchObject(isRetried ? { idleMs: 5 * electionMs } : error);
  });

  it('are not retried after an error of another class', async () => {
    const call = vi.fn(() => Promise.resolve()).mockRejectedValueOnce({ code: 'session-expired' });
    await expect(pageRig().data.withOwnTimeout(call)).rejects.toEqual({ code: 'session-expired' });
  });
});

it('the default timeout allows for the slowest tab that holds a claim', () => {
  const topics = {
    on: vi.fn<(topic: string, listener: (message: unknown) => void) => void>(),
    broadcast: vi.fn(),
  };
  const { data } = pageRig({ topics: topics as unknown as Topics, roundTripMs: () => 300 });
  topics.on.mock.lastCall?.[1](['other/1', 1, [{ from: 'k', to: null }], 1000]);
  expect(data.defaultTimeoutMs).toBe(20_000);
  data.calls.claims.take().release();
  expect(topics.broadcast.mock.calls).toEqual([['claim', ['/2', 2, [], 300]]]);
});

describe('a page', () => {
  it('extends the timeouts of the calls that wait for its node’s transfer', () => {
    const { clock, data, node } = pageRig();
    const earlier = data.startOwnTimeout();
    clock.advance(100);
    node.waitingSince = clock.now();
    const later = data.startOwnTimeout();
    clock.advance(100);
    node.port.onEvent({ type: 'progress' });
    expect([earlier, later].map((timeout) => dueAt(timeout) - clock.now())).toEqual([4800, 5000]);
  });

  it('moves its watches and waiting lock requests only when it gets another node', () => {
    const { data, node } = pageRig();
    data.watch({ key: 'k' });
    void data.locks.request('job', () => undefined);
    data.setNode(node.port, null);
    const next = new FakeNode();
    data.setNode(next.port, null);
    const expected = [{ type: 'watch' }, { type: 'lock', timeoutMs: 5000 }];
    expect([node.requests, next.requests]).toMatchObject([expected, expected]);
  });

  it('resumes its watches once, when its node stops using the fallback', () => {
    const { data, node } = pageRig();
    data.watch({ key: 'k' });
    const counts = [false, true, true, false, false, true].map((usesFallback) => {
      data.setUsesFallback(usesFallback);
      return node.requests.length;
    });
    expect(counts).toEqual([1, 1, 1, 2, 2, 2]);
    data.setNode(null, null);
    data.setUsesFallback(false);
    data.setNode(node.port, null);
    expect(node.requests).toHaveLength(3);
  });

  it('keeps the failure that a lock’s abort listener causes while the node ends', async () => {
    const { data, node } = pageRig();
    const holding = data.locks.request('job', (lock: { signal: AbortSignal }) => {
      lock.signal.addEventListener('abort', () => data.setNode(null, STOP));
      return new Promise(() => undefined);
    });
    node.port.onEvent({ type: 'lease', session: 1, term: { leftMs: 9000, endsAt: 10_000 } });
    node.port.onEvent({ type: 'granted', id: 1, token: 1 });
    expect(data.failure).toBeNull();
    data.setNode(null, null);
    await expect(holding).rejects.toMatchObject({ name: 'AbortError' });
    expect(data.failure?.code).toBe('closed');
  });

  it.each([
    [null, { name: 'AbortError', message: 'This cluster was closed.' }],
    [new ClusterError('not-running', 'failed', ''), { code: 'not-running' }],
  ])('that ends with %s rejects its lock requests', async (error, expected) => {
    const { data } = pageRig();
    const waiting = data.locks.request('job', () => undefined);
    data.end(error);
    await expect(waiting).rejects.toMatchObject(expected);
  });
});
