import { describe, expect, it, vi } from 'vitest';
import { TransferProgress } from '../../../../../src/shared/base/deadline.ts';
import type { Lock, LockOptions } from '../../../../../src/tab/api/types.ts';
import { NODE_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import { DataCalls } from '../../../../../src/tab/data/calls/data-calls.ts';
import {
  originalName,
  parseLockArguments,
  storedName,
} from '../../../../../src/tab/data/locks/lock-arguments.ts';
import { LongWaits } from '../../../../../src/tab/data/calls/long-waits.ts';
import { ClusterLocks } from '../../../../../src/tab/data/locks/locks.ts';
import type { OperationCalls } from '../../../../../src/tab/supervisor/operation-calls.ts';
import type { PageRequest } from '../../../../../src/node/contract/contract.ts';
import { settled } from '../../../../support/held-storage.ts';
import { Holder } from '../../../../support/lock-holder.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

const TROUBLE = { outcome: 'unknown', code: 'timed-out', reason: 'the reason' } as const;

/** The locks of a page whose node is the test. */
class Rig {
  readonly clock = Object.assign(new ManualClock(), { deviceNow: (): number => 0 });
  readonly waits = new LongWaits(this.clock);
  readonly calls = new DataCalls(this.clock, NODE_DEFAULTS, this.waits);
  readonly posted: PageRequest[] = [];
  readonly node = { post: (request: PageRequest) => this.posted.push(request), call: vi.fn() };
  readonly progress = new TransferProgress(this.clock);
  readonly locks = new ClusterLocks({
    waits: this.waits,
    progress: this.progress,
    clock: this.clock,
    calls: this.calls,
    timeoutMs: () => 5000,
    errorOf: ({ code, outcome, reason }) => new ClusterError(code as ClusterError['code'], outcome, reason),
  });

  constructor() {
    this.startNode();
  }

  startNode(): void {
    this.calls.setNode(this.node as unknown as OperationCalls, null);
  }

  endNode(): void {
    this.calls.setNode(null, null);
    this.locks.onNodeEnd();
  }

  hold(options: LockOptions = {}, name = 'job'): Holder {
    return new Holder(this.locks, options, name);
  }

  renew(): void {
    this.locks.onEvent({ type: 'lease', session: 1, term: { leftMs: 1e6, endsAt: 1e6 } });
  }

  grant(id: number): void {
    this.renew();
    this.locks.onEvent({ type: 'granted', id, token: 100 + id });
  }

  /** What the node has got since the last call. */
  take(): string[] {
    return this.posted.splice(0).map((request) => `${request.type} ${'id' in request ? request.id : ''}`);
  }
}

async function hasSettled(promise: Promise<unknown>): Promise<boolean> {
  return Promise.race([promise.then(() => true), settled().then(() => false)]);
}

describe('a lock request in the page', () => {
  it('passes its name, options and timeout to the node, and runs its callback once it has a lease', async () => {
    const rig = new Rig();
    const holder = rig.hold({ mode: 'shared' });
    const wish = { mode: 'shared', ifAvailable: false, steal: false };
    expect(rig.posted).toEqual([{ type: 'lock', id: 1, name: 'job', wish, timeoutMs: 5000 }]);
    rig.locks.onEvent({ type: 'granted', id: 1, token: 7 });
    expect(holder.calls).toEqual([]);
    rig.renew();
    rig.renew();
    expect(holder.calls).toMatchObject([
      { name: 'job', mode: 'shared', token: 7, signal: { aborted: false } },
    ]);
    expect(await hasSettled(holder.ended)).toBe(false);
  });

  it.each(['the confirmation', 'five seconds', 'the end of the node'])(
    'resolves after %s, and leaves no timer',
    async (what) => {
      const rig = new Rig();
      const holder = rig.hold();
      rig.grant(1);
      expect(await hasSettled(holder.release())).toBe(false);
      expect(rig.take()).toEqual(['lock 1', 'abortable ', 'release 1']);
      rig.clock.advance(4999);
      rig.locks.onEvent({ type: 'released', id: 2 });
      rig.locks.onEvent({ type: 'lost', id: 1, failure: TROUBLE });
      expect(await hasSettled(holder.ended)).toBe(false);
      if (what === 'the confirmation') rig.locks.onEvent({ type: 'released', id: 1 });
      else if (what === 'five seconds') rig.clock.advance(1);
      else rig.endNode();
      expect(await hasSettled(holder.ended)).toBe(true);
      expect([await holder.ended, holder.isAborted, rig.clock.pendingTimers]).toEqual(['released', false, 0]);
    },
  );

  it('that is interrupted is requeued with the later waiting requests for the same lock only', () => {
    const rig = new Rig();
    for (const name of ['job', 'job', 'other', 'job']) rig.hold({}, name);
    rig.hold({ ifAvailable: true });
    rig.hold({ mode: 'shared' });
    rig.grant(6);
    rig.take();
    rig.locks.onEvent({ type: 'interrupted', id: 2, failure: TROUBLE });
    expect(rig.take()).toEqual(['release 2', 'lock 7', 'release 4', 'lock 8']);
    rig.locks.onEvent({ type: 'interrupted', id: 4, failure: TROUBLE });
    expect(rig.take()).toEqual([]);
  });

  it.each([
    ['failed', {}],
    ['interrupted', { ifAvailable: true }],
  ] as const)(
    'that gets the event %s with options %j rejects as failed, and leaves the queue',
    async (type, options) => {
      const rig = new Rig();
      const holder = rig.hold(options);
      rig.locks.onEvent({ type, id: 1, failure: TROUBLE });
      expect(await holder.ended).toMatchObject({
        code: 'timed-out',
        outcome: 'failed',
        message: 'the reason',
      });
      expect(rig.take()).toEqual(['lock 1', 'release 1']);
    },
  );

  it('with ifAvailable times out after seven seconds without a response, unless it holds the lock', async () => {
    const rig = new Rig();
    const silent = rig.hold({ ifAvailable: true });
    const granted = rig.hold({ ifAvailable: true });
    const plain = rig.hold();
    rig.grant(2);
    rig.clock.advance(6999);
    expect(await hasSettled(silent.ended)).toBe(false);
    rig.clock.advance(1);
    expect(await silent.ended).toMatchObject({ code: 'timed-out', outcome: 'failed' });
    expect([granted.isAborted, await hasSettled(plain.ended)]).toEqual([false, false]);
  });

  it('that is denied runs its callback with null, and is not resent after a node restart', async () => {
    const rig = new Rig();
    const holder = rig.hold({ ifAvailable: true });
    rig.locks.onEvent({ type: 'unavailable', id: 1 });
    rig.endNode();
    rig.startNode();
    rig.clock.advance(10_000);
    expect([holder.calls, rig.take(), await holder.release()]).toEqual([
      [null],
      ['lock 1', 'release 1'],
      'released',
    ]);
  });

  it('is resent after a node restart if it is waiting, and aborted if it holds the lock', async () => {
    const rig = new Rig();
    const abort = new AbortController();
    const holder = rig.hold();
    const waiting = rig.hold();
    rig.grant(1);
    rig.take();
    rig.endNode();
    const aborted = rig.hold({ signal: abort.signal });
    abort.abort('no longer');
    expect(await holder.ended).toMatchObject({
      name: 'AbortError',
      message: expect.stringContaining('node has ended') as string,
    });
    rig.startNode();
    rig.locks.onEvent({ type: 'queued', id: 3 });
    expect([rig.take(), await aborted.ended, rig.clock.pendingTimers]).toEqual([['lock 3'], 'no longer', 0]);
    rig.grant(3);
    expect(waiting.calls).toHaveLength(1);
  });

  it('that loses its lock aborts its signal with the node’s reason before it sends the release', async () => {
    const rig = new Rig();
    const holder = rig.hold();
    rig.grant(1);
    const seen: string[][] = [];
    (await holder.granted).signal.addEventListener('abort', () => seen.push(rig.take()));
    rig.locks.onEvent({ type: 'lost', id: 1, failure: TROUBLE });
    expect([seen, rig.take()]).toEqual([[['lock 1', 'abortable ']], ['release 1']]);
    expect(await holder.release()).toMatchObject({ name: 'AbortError', message: 'the reason' });
    await settled();
    expect(rig.take()).toEqual([]);
  });

  it('reports that its lease has expired', async () => {
    const rig = new Rig();
    const holder = rig.hold();
    rig.grant(1);
    rig.clock.advance(1e6);
    expect(await holder.ended).toMatchObject({
      message: expect.stringContaining('disconnected for too long') as string,
    });
  });

  it('rejects when the cluster closes, as do later requests', async () => {
    const rig = new Rig();
    const holder = rig.hold();
    const waiting = rig.hold();
    const error = new Error('the end');
    rig.grant(1);
    rig.calls.setNode(null, TROUBLE);
    rig.locks.end(error);
    expect([await holder.ended, await waiting.ended, holder.isAborted]).toEqual([error, error, true]);
    expect(await rig.hold().ended).toMatchObject({ code: 'timed-out', outcome: 'failed' });
  });

  it('with an aborted signal rejects without reaching the node', async () => {
    const rig = new Rig();
    const holder = rig.hold({ signal: AbortSignal.abort('too late') });
    expect(rig.take()).toEqual([]);
    expect(await holder.ended).toBe('too late');
  });

  it('rejects with its callback’s error after the release', async () => {
    const rig = new Rig();
    const result = rig.locks.request('job', () => Promise.reject(new Error('the bug')));
    rig.grant(1);
    await settled();
    rig.locks.onEvent({ type: 'released', id: 1 });
    await expect(result).rejects.toThrow('the bug');
  });

  it('is sent again if the cluster has removed this member', () => {
    const rig = new Rig();
    rig.hold();
    rig.locks.onEvent({ type: 'failed', id: 1, failure: { ...TROUBLE, code: 'not-a-member' } });
    expect(rig.take()).toEqual(['lock 1', 'release 1', 'lock 2']);
  });

  it.each(['the node ends', 'it loses its place'])(
    'stays ahead of a later request if only it was rejected during a removal, and then %s',
    (next) => {
      const rig = new Rig();
      rig.hold({ mode: 'shared' });
      rig.hold({ mode: 'exclusive' });
      rig.locks.onEvent({ type: 'failed', id: 1, failure: { ...TROUBLE, code: 'not-a-member' } });
      rig.take();
      if (next === 'the node ends') {
        rig.endNode();
        rig.startNode();
      } else rig.locks.onEvent({ type: 'interrupted', id: 3, failure: TROUBLE });
      const modes = rig.posted.flatMap((request) => (request.type === 'lock' ? [request.wish.mode] : []));
      expect(modes).toEqual(['shared', 'exclusive']);
    },
  );

  describe.each([
    ['is interrupted', { type: 'interrupted', id: 1, failure: TROUBLE }],
    [
      'is rejected during a removal',
      { type: 'failed', id: 1, failure: { ...TROUBLE, code: 'not-a-member' } },
    ],
  ] as const)('that %s', (_, event) => {
    it('is resent together with a later request', () => {
      const rig = new Rig();
      rig.hold();
      rig.hold();
      rig.take();
      rig.locks.onEvent(event);
      expect(rig.take()).toEqual(['release 1', 'lock 3', 'release 2', 'lock 4']);
    });

    it('is not overtaken by a later request with ifAvailable', () => {
      const rig = new Rig();
      const first = rig.hold();
      const later = rig.hold({ ifAvailable: true });
      rig.locks.onEvent(event);
      rig.take();
      rig.grant(2);
      expect([later.calls, rig.take()]).toEqual([[], ['release 2', 'lock 4']]);
      rig.grant(3);
      rig.locks.onEvent({ type: 'unavailable', id: 4 });
      expect([first.calls, later.calls]).toMatchObject([[{ token: 103 }], [null]]);
    });

    it('does not delay a later request for another lock', () => {
      const rig = new Rig();
      rig.hold();
      const other = rig.hold({ ifAvailable: true }, 'other');
      rig.locks.onEvent(event);
      rig.grant(2);
      expect(other.calls).toMatchObject([{ token: 102 }]);
    });

    it('does not delay a later request with ifAvailable once it shares the lock', () => {
      const rig = new Rig();
      rig.hold({ mode: 'shared' });
      const later = rig.hold({ mode: 'shared', ifAvailable: true });
      rig.locks.onEvent(event);
      rig.grant(3);
      rig.grant(2);
      expect(later.calls).toMatchObject([{ token: 102 }]);
    });
  });

  it.each([false, true])(
    'is resent at most twice when a removal rejects a mixed queue (first ifAvailable: %s)',
    (startsWith) => {
      const rig = new Rig();
      const count = 40;
      for (let at = 0; at < count; at += 1) rig.hold({ ifAvailable: (at % 2 === 0) === startsWith });
      rig.take();
      for (let id = 1; id <= count; id += 1)
        rig.locks.onEvent({ type: 'failed', id, failure: { ...TROUBLE, code: 'not-a-member' } });
      const sent = rig.posted.filter(({ type }) => type === 'lock').length;
      expect(sent).toBeGreaterThanOrEqual(count);
      expect(sent).toBeLessThanOrEqual(2 * count);
    },
  );

  it('with ifAvailable is not resent because of a request that was sent before it, or called after it', () => {
    const rig = new Rig();
    rig.hold({ mode: 'shared' });
    const holder = rig.hold({ mode: 'shared', ifAvailable: true });
    rig.hold();
    rig.grant(2);
    expect(holder.calls).toMatchObject([{ token: 102 }]);
  });

  it('does not count as a slow call while it is queued or holds the lock', () => {
    const rig = new Rig();
    rig.hold();
    expect(rig.waits.isIdle).toBe(false);
    rig.locks.onEvent({ type: 'queued', id: 1 });
    expect(rig.waits.isIdle).toBe(true);
    rig.locks.onEvent({ type: 'granted', id: 1, token: 7 });
    expect(rig.waits.isIdle).toBe(false);
    rig.renew();
    expect(rig.waits.isIdle).toBe(true);
  });

  it('with ifAvailable gets more time when a transfer makes progress', async () => {
    const rig = new Rig();
    const holder = rig.hold({ ifAvailable: true });
    rig.clock.advance(6000);
    rig.progress.onAdvanced();
    rig.clock.advance(6999);
    expect(await hasSettled(holder.ended)).toBe(false);
  });

  it('with ifAvailable no longer extends later calls once it is granted', () => {
    const rig = new Rig();
    rig.hold({ ifAvailable: true });
    rig.grant(1);
    const later = rig.progress.timeout(1000);
    const { at } = later;
    rig.clock.advance(500);
    rig.progress.onAdvanced();
    expect(later.at).toBe(at);
  });

  it('asks for the worker’s date first if the device has slept, so that its lease counts', () => {
    const rig = new Rig();
    rig.clock.deviceNow = () => 60_000;
    const holder = rig.hold();
    expect(rig.posted).toMatchObject([{ type: 'date', askedOn: 60_000 }, { type: 'lock' }]);
    rig.locks.onEvent({ type: 'date', askedOn: 60_000, date: 60_000 });
    rig.grant(1);
    expect(holder.calls).toHaveLength(1);
  });

  it('removes its listener from the caller’s signal', () => {
    const rig = new Rig();
    const { signal } = new AbortController();
    const add = vi.spyOn(signal, 'addEventListener');
    const remove = vi.spyOn(signal, 'removeEventListener');
    rig.hold({ signal });
    rig.grant(1);
    expect(remove.mock.calls).toEqual(add.mock.calls);
  });
});

describe('a lock’s signal', () => {
  /** Holds the lock without reading its signal. */
  function granted(rig: Rig, id: number): Promise<Lock> {
    return new Promise((resolve) => {
      const hold = (lock: Lock) => new Promise(() => resolve(lock));
      rig.locks.request(`job ${id}`, hold).catch(() => undefined);
      rig.grant(id);
      rig.take();
    });
  }

  it('is reported to the node when its holder first reads it', async () => {
    const rig = new Rig();
    const lock = await granted(rig, 1);
    lock.signal.throwIfAborted();
    lock.signal.throwIfAborted();
    expect(rig.posted).toEqual([{ type: 'abortable', lock: 1, name: 'job 1' }]);
  });

  it('is not reported when a test kit reads it', async () => {
    const rig = new Rig();
    await granted(rig, 1);
    const lock = await granted(rig, 2);
    const signal = rig.locks.signalOf(lock);
    expect(rig.posted).toEqual([]);
    expect(signal).toBe(lock.signal);
  });

  it('is not reported after the lock is lost', async () => {
    const rig = new Rig();
    const lock = await granted(rig, 1);
    rig.locks.onEvent({ type: 'lost', id: 1, failure: TROUBLE });
    expect(lock.signal.aborted).toBe(true);
    expect(rig.take()).toEqual(['release 1']);
  });
});

it('a page confirms a lease renewal only if the node asks for a receipt', () => {
  const rig = new Rig();
  rig.renew();
  rig.locks.onEvent({ type: 'lease', session: 1, term: { leftMs: 1e6, endsAt: 1e6 }, needsReceipt: true });
  expect(rig.posted).toEqual([{ type: 'receipt' }]);
});

it('query() lists held and pending locks with their owners, or rejects with the outcome failed', async () => {
  const rig = new Rig();
  const queue = [
    { mode: 'shared', owner: 4, token: 9 },
    { mode: 'exclusive', owner: 5, token: null },
  ];
  rig.node.call.mockResolvedValueOnce({ outcome: 'ok', queues: [[storedName('\ud800'), queue]] });
  expect(await rig.locks.query()).toEqual({
    held: [{ name: '\ud800', mode: 'shared', clientId: '4' }],
    pending: [{ name: '\ud800', mode: 'exclusive', clientId: '5' }],
  });
  expect(rig.node.call).toHaveBeenCalledWith(
    { method: 'locks' },
    expect.objectContaining({ idleMs: 5000 }),
    expect.any(Function),
  );
  rig.node.call.mockResolvedValueOnce(TROUBLE);
  await expect(rig.locks.query()).rejects.toMatchObject({ code: 'timed-out', outcome: 'failed' });
});

it('a lock name can have up to 65,536 characters, and round-trips through the log', () => {
  const parse = (length: number) => () => parseLockArguments('x'.repeat(length), () => undefined, undefined);
  expect(parse(65_536)).not.toThrow();
  expect(parse(65_537)).toThrow('at most 65536');
  for (const name of ['job', '"job"', 'x"job"', 'a\udc00"', '\uffff"broken'])
    expect(originalName(storedName(name))).toBe(name);
  expect(storedName('job 😀')).toBe('job 😀');
});

it('a request that is aborted behind a delayed write still reaches the node, followed by its release', () => {
  const rig = new Rig();
  vi.spyOn(rig.calls.claims, 'holding').mockReturnValue(() => true);
  void rig.calls.write([{ op: 'SET', key: 'x', val: '1' }], 1000);
  const controller = new AbortController();
  rig.hold({ signal: controller.signal });
  rig.hold();
  controller.abort();
  expect(rig.take()).toEqual([]);
  rig.clock.advance(500);
  expect(rig.take()).toEqual(['lock 1', 'lock 2', 'release 1']);
});
