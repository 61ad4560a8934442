import { describe, expect, it, vi } from 'vitest';
import type { Watched } from '../../../../../src/tab/api/types.ts';
import { NODE_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import { TEXT } from '../../../../../src/tab/api/codec.ts';
import { SharedData } from '../../../../../src/tab/data/writes/shared-data.ts';
import type { OperationCalls } from '../../../../../src/tab/supervisor/operation-calls.ts';
import type { PageRequest, WatchMessage } from '../../../../../src/node/contract/contract.ts';
import { settled } from '../../../../support/held-storage.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

/** The page's end of a watch's port. `said` has its responses, and `closed`. */
class Port {
  onmessage: ((event: { data: WatchMessage }) => void) | null = null;
  readonly said: string[] = [];
  postMessage = (response: string) => this.said.push(response);
  close = () => this.said.push('closed');
}

/** A page whose node is the test. */
class Rig {
  readonly ports: Port[] = [];
  readonly requests: PageRequest[] = [];
  readonly data = new SharedData({
    codec: TEXT,
    config: NODE_DEFAULTS,
    errorOf: ({ code, outcome, reason }) => new ClusterError(code as ClusterError['code'], outcome, reason),
    platform: {
      clock: Object.assign(new ManualClock(), { deviceNow: () => 0 }),
      createChannel: () => {
        this.ports.push(new Port());
        return { port1: this.ports.at(-1), port2: 'the node’s end' } as unknown as MessageChannel;
      },
    },
  });

  constructor() {
    this.restart();
  }

  restart(): void {
    const node = { post: (request: PageRequest) => this.requests.push(request) };
    this.data.setNode(node as unknown as OperationCalls, null);
  }

  state(revision: number, values: Record<string, string>): void {
    const items = Object.entries(values).map(([key, value]) => ({
      key,
      value,
      revision: 1,
      createdRevision: 1,
      version: 1,
    }));
    this.ports.at(-1)?.onmessage?.({ data: { type: 'state', revision, items } });
  }

  changes(revision: number, ...list: [revision: number, key: string, value: string | null][]): void {
    const changes = list.map(([at, key, value]) => ({ revision: at, key, value, previous: 'old' }));
    this.ports.at(-1)?.onmessage?.({ data: { type: 'changes', revision, changes } });
  }

  async readAll<T>(watch: AsyncIterable<T>): Promise<T[]> {
    this.data.end(null);
    const all: T[] = [];
    for await (const each of watch) all.push(each);
    return all;
  }
}

describe('a watch in the page', () => {
  it('requests the next message once, and only after the reader has consumed the previous one', async () => {
    const rig = new Rig();
    const watch = rig.data.watch({ prefix: '' });
    const first = watch.next();
    expect(rig.ports[0]?.said).toEqual([]);
    rig.state(3, { a: '1', b: '2' });
    await Promise.all([first, watch.next()]);
    expect(rig.ports[0]?.said).toEqual([]);
    void watch.next();
    void watch.next();
    expect(rig.ports[0]?.said).toEqual(['more']);
    rig.changes(4);
    expect(rig.ports[0]?.said).toEqual(['more', 'more']);
  });

  it.each<[Watched, number | null, object]>([
    [{ key: 'a' }, null, { scope: { key: 'a' }, isResumed: false }],
    [{ key: 'a' }, 0, { scope: { key: 'a' }, isResumed: true }],
    [{ prefix: 'a' }, 1, { scope: { prefix: 'a', from: 2 }, isResumed: true }],
    [{ prefix: 'a', from: 1 }, 7, { scope: { prefix: 'a', from: 8 }, isResumed: true }],
    [{ key: 'a', from: 20 }, 7, { scope: { key: 'a', from: 20 }, isResumed: true }],
  ])('on %j resumes on a restarted node after a message with revision %j', (scope, revision, expected) => {
    const rig = new Rig();
    const watch = rig.data.watch(scope);
    if (revision !== null) rig.changes(revision);
    rig.restart();
    void watch.next();
    const request = { type: 'watch', port: 'the node’s end' };
    expect(rig.requests).toEqual([
      { ...request, scope, isResumed: false },
      { ...request, ...expected },
    ]);
    expect(rig.ports).toMatchObject([{ said: ['end', 'closed'], onmessage: null }, { said: [] }]);
  });

  it('closes its port once, removes its abort listener, and does not resume after it has ended', async () => {
    const rig = new Rig();
    const abort = new AbortController();
    const add = vi.spyOn(abort.signal, 'addEventListener');
    const remove = vi.spyOn(abort.signal, 'removeEventListener');
    const watch = rig.data.watch({ prefix: '' }, { signal: abort.signal });
    rig.state(3, { a: '1' });
    expect(await watch.return?.()).toEqual({ done: true, value: undefined });
    await watch.return?.();
    rig.restart();
    expect([await watch.next(), rig.ports.map(({ said }) => said)]).toEqual([
      { done: true },
      [['end', 'closed']],
    ]);
    expect(remove.mock.calls).toEqual(add.mock.calls);
  });

  it('with an aborted signal never reaches the node', async () => {
    const rig = new Rig();
    const watch = rig.data.watch({ key: 'a' }, { signal: AbortSignal.abort() });
    expect([await watch.next(), rig.requests]).toEqual([{ done: true }, []]);
  });

  it('ends after its reader receives an error, which is thrown only once', async () => {
    const rig = new Rig();
    const onMissed = (): void => {
      throw new Error('missed');
    };
    const watch = rig.data.watch({ key: 'a', from: 1 }, { onMissed });
    rig.state(3, { a: '1' });
    await expect(watch.next()).rejects.toThrow('missed');
    await settled();
    expect([await watch.next(), rig.ports[0]?.said]).toEqual([{ done: true }, ['end', 'closed']]);
  });

  it('cannot start on a stopped node, or with an invalid scope or option', () => {
    const { data } = new Rig();
    const scopes = [{}, { key: '' }, { key: 'a', prefix: 'a' }, { prefix: 1 }, { key: 'a', form: 1 }];
    for (const scope of [...scopes, ...[0, -1, 1.5, '1'].map((from) => ({ key: 'a', from }))])
      expect(() => data.watch(scope as Watched), JSON.stringify(scope)).toThrow(ClusterError);
    expect(() => data.watch({ key: 'x'.repeat(1025) })).toThrow('1024');
    expect(() => data.watch({ key: 'a' }, { batched: true } as object)).toThrow('batched');
    data.setNode(null, { outcome: 'failed', code: 'closed', reason: 'It was closed.' });
    expect(() => data.watch({ key: 'a' })).toThrow('It was closed.');
  });
});

describe('a watch reader', () => {
  it('receives a new full state as a diff, with the previous value of each key', async () => {
    const rig = new Rig();
    const onMissed = vi.fn();
    const watch = rig.data.watch({ prefix: '' }, { previous: true, onMissed });
    rig.state(3, { a: '1', b: '1', c: '1', d: '1' });
    rig.changes(4, [4, 'd', null]);
    rig.state(9, { a: '1', b: '2', e: '1' });
    const all = (await rig.readAll(watch)).map(
      ({ revision, key, previous, value }) => `${revision} ${key} ${previous}>${value}`,
    );
    expect(all.slice(3)).toEqual(['1 d null>1', '4 d old>null', '9 c 1>null', '1 b 1>2', '1 e null>1']);
    expect(onMissed.mock.calls).toEqual([[9, ['a', 'b', 'e']]]);
  });

  it('is notified once if its single watched key does not exist', async () => {
    const rig = new Rig();
    const watch = rig.data.watch({ key: 'a' }, { onMissed: () => undefined });
    rig.state(3, {});
    rig.state(9, {});
    expect(await rig.readAll(watch)).toStrictEqual([{ key: 'a', value: null, revision: 3 }]);
  });

  it('in batch mode receives all changes of a revision together', async () => {
    const rig = new Rig();
    const watch = rig.data.watch({ prefix: '' }, { batch: true, previous: true });
    rig.state(3, { a: '1' });
    rig.changes(9, [4, 'a', '2'], [4, 'b', '2'], [6, 'a', null], [7, 'c', '3']);
    const all = (await rig.readAll(watch)).map(({ type, revision, changes }) =>
      [type, revision, ...changes.map(({ key, previous }) => `${key} ${previous}`)].join(),
    );
    expect(all).toEqual(['state,3,a null', 'changes,4,a old,b old', 'changes,6,a old', 'changes,7,c old']);
  });
});
