import { describe, expect, it, vi } from 'vitest';
import { APP_DEFAULTS, type NodeConfig } from '../../../src/shared/config/node-config.ts';
import type { NodeReport, NodeStatus } from '../../../src/node/contract/contract.ts';
import type { WorkerPlatform } from '../../../src/node/platform/platform.ts';
import type { SpaceDeps } from '../../../src/node/space/space.ts';
import type { StoreHandlers } from '../../../src/node/platform/stores.ts';
import {
  statusKeyOf,
  WorkerMain,
  type HostedParts,
  type HostedReplica,
} from '../../../src/node/worker-main.ts';
import { MemoryStorage } from '../../../src/node/storage/memory.ts';
import { StorageError } from '../../../src/node/storage/storage.ts';
import { id } from '../../support/core-cluster.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { nodeStatus } from '../../support/node-status.ts';

/** A worker whose platform and node only note what they are asked for. */
class Rig {
  readonly clock = new ManualClock();
  readonly events: string[] = [];
  readonly reports: NodeReport<NodeStatus>[] = [];
  /** Each attempt to open the storage throws the next of these. */
  readonly openErrors: Error[] = [];
  readonly main: WorkerMain<HostedReplica<NodeStatus>, NodeStatus, NodeConfig>;
  status = nodeStatus();
  urgentStatusKey = 'first';
  parts?: HostedParts<NodeConfig>;
  onOpen?: () => void;
  store?: StoreHandlers;
  space?: Pick<SpaceDeps, 'stateBytes' | 'reclaim' | 'onQuota'>;

  constructor(isPageVisible = true) {
    const note = (event: string) => (): Promise<void> => Promise.resolve(void this.events.push(event));
    const platform = {
      clock: this.clock,
      createId: () => id('A'),
      listMembers: () => Promise.resolve([]),
      acquireLock: () => Promise.resolve(note('release the lock')),
      queryLocks: () => Promise.resolve({ held: [], pending: [] }),
      deleteMember: note('delete the member'),
      openMember: (_identity: unknown, _isNew: boolean, _kind: string, handlers: StoreHandlers) => {
        this.store = handlers;
        this.onOpen?.();
        const error = this.openErrors.shift();
        if (error !== undefined) return Promise.reject(error);
        handlers.onKind?.('opfs');
        return Promise.resolve(Object.assign(new MemoryStorage(), { reclaim: note('reclaim') }));
      },
      watchSpace: (deps: Rig['space'] & object) => {
        this.space = deps;
        return {
          quota: 'low',
          onState: note('check the space'),
          freeSpace: note('make room'),
          close: note('close the space'),
        };
      },
    };
    const node = {
      subscriptions: {},
      stateBytes: 77,
      status: () => this.status,
      setQuota: (room: string) => this.events.push(`room is ${room}`),
      fail: ({ kind }: StorageError) => this.events.push(`fail: ${kind}`),
      close: note('close the node'),
    };
    Object.defineProperty(node, 'urgentStatusKey', { get: () => this.urgentStatusKey });
    const start = (parts: HostedParts<NodeConfig>): Promise<HostedReplica<NodeStatus>> => {
      this.parts = parts;
      return Promise.resolve(node as unknown as HostedReplica<NodeStatus>);
    };
    const statusKey = (status: NodeStatus, isVisible: boolean): unknown => [
      ...statusKeyOf(status),
      isVisible && status.commitIndex,
    ];
    const kind = { start, statusKey, wipe: note('wipe the rest') };
    this.main = new WorkerMain(platform as unknown as WorkerPlatform, kind, isPageVisible);
  }

  async start(kind: NodeConfig['storage']['kind'] = 'indexeddb'): Promise<unknown> {
    const { api } = this.main;
    const port = (): MessagePort =>
      ({ postMessage: (report: never) => this.reports.push(report) }) as unknown as MessagePort;
    api.connect(port(), port(), port());
    await api.claim({
      clusterId: 'c',
      preferredMember: null,
      lastLeader: null,
      isSameMember: false,
      storage: kind,
    });
    return api.start({
      bootstrap: false,
      initialState: null,
      config: { ...APP_DEFAULTS, storage: { kind } },
    });
  }

  /** Changes the status. Returns after how many milliseconds the page hears of it. */
  delayOf(changes: Partial<NodeStatus>): number | null {
    this.clock.advance(1000);
    this.reports.length = 0;
    this.status = { ...this.status, ...changes };
    this.parts?.onChange();
    for (let ms = 0; ms <= 1000; ms += 10) {
      this.clock.advance(ms === 0 ? 0 : 10);
      if (this.reports.length > 0) return ms;
    }
    return null;
  }
}

describe('a worker', () => {
  it('has no node before it is started, and starts only one', async () => {
    const rig = new Rig();
    expect(rig.main.status()).toBeNull();
    expect(() => rig.main.node).toThrow('still starting');
    expect(await rig.start()).toEqual({
      outcome: 'started',
      storage: 'opfs',
      isFirstStored: true,
      isNew: true,
    });
    expect(rig.parts).toMatchObject({ clusterId: 'c', memberId: id('A'), isCreator: false });
    await expect(rig.start()).rejects.toThrow('each once');
  });

  it('connects its node, its storage and the storage space monitor', async () => {
    const rig = new Rig();
    await rig.start();
    rig.parts?.onChange();
    rig.space?.onQuota('short');
    await rig.space?.reclaim();
    await rig.store?.freeSpace();
    rig.store?.onLost(new StorageError('lost', ''));
    expect(rig.events).toEqual([
      'room is low',
      'check the space',
      'room is short',
      'reclaim',
      'make room',
      'fail: lost',
    ]);
    expect(rig.space?.stateBytes()).toBe(77);
  });

  it('does not monitor storage space for an in-memory member', async () => {
    const rig = new Rig();
    await rig.start('memory');
    expect([rig.space, rig.events]).toEqual([undefined, []]);
  });

  it.each([
    [['quota'], 'started', 1],
    [['quota', 'quota'], 'stopped', 1],
    [['corrupt'], 'stopped', 0],
  ] as const)(
    'whose storage fails to open with %j reports the outcome %s',
    async (kinds, outcome, attemptsForSpace) => {
      const rig = new Rig();
      rig.openErrors.push(...kinds.map((kind) => new StorageError(kind, kind)));
      const last = rig.openErrors.at(-1) as StorageError;
      const details = outcome === 'stopped' ? { reason: last.message, canRestart: last.isTransient } : {};
      expect(await rig.start()).toMatchObject({ outcome, ...details });
      expect([rig.events.filter((event) => event === 'make room').length, rig.space?.stateBytes()]).toEqual([
        attemptsForSpace,
        outcome === 'started' ? 77 : null,
      ]);
    },
  );

  it.each([
    ['stop', []],
    ['wipe', ['delete the member', 'wipe the rest']],
  ] as const)('releases its lock as the last step of %s()', async (call, deletions) => {
    const rig = new Rig();
    await rig.start();
    await rig.main.api[call]();
    expect(rig.events.slice(1)).toEqual([
      'close the space',
      'close the node',
      ...deletions,
      'release the lock',
    ]);
  });
});

it('a worker that is stopped during startup closes everything that the startup opens', async () => {
  const rig = new Rig();
  const stopping = new Promise(
    (resolve) => (rig.onOpen = () => queueMicrotask(() => resolve(rig.main.api.stop()))),
  );
  await rig.start();
  await stopping;
  expect(rig.events).toEqual(['room is low', 'close the space', 'close the node', 'release the lock']);
});

describe('a worker’s status reports', () => {
  it('are sent at once for an urgent change, and otherwise after 100 ms', async () => {
    const rig = new Rig();
    await rig.start();
    rig.clock.advance(0);
    expect(rig.reports).toEqual([{ number: 1, status: rig.status, notices: [] }]);
    expect(rig.delayOf({ commitIndex: 2 })).toBe(100);
    rig.urgentStatusKey = 'second';
    expect([rig.delayOf({ commitIndex: 3 }), rig.delayOf({ commitIndex: 4 })]).toEqual([0, 100]);
  });

  it('are not sent if nothing has changed, even to a visible page', async () => {
    const rig = new Rig();
    await rig.start();
    rig.clock.advance(0);
    expect(rig.delayOf({})).toBeNull();
  });

  it('are neither duplicated nor postponed by additional changes', async () => {
    const rig = new Rig();
    await rig.start();
    for (let ms = 0; ms < 1050; ms += 10) {
      rig.clock.advance(10);
      rig.status = { ...rig.status, commitIndex: 100 + ms };
      rig.parts?.onChange();
    }
    expect(rig.reports).toHaveLength(11);
    rig.urgentStatusKey = 'second';
    rig.parts?.onChange();
    expect(rig.clock.pendingTimers).toBe(1);
  });

  it('are sent to a hidden page only for important changes, until it becomes visible', async () => {
    const rig = new Rig(false);
    await rig.start();
    const link = { link: 'link', memberId: null, roundTripMs: null };
    const news: Partial<NodeStatus>[] = [
      { term: 2 },
      { hasQuorum: false },
      { room: 'short' },
      { links: [link] },
    ];
    expect(news.map((changes) => rig.delayOf(changes))).toEqual([200, 200, 200, 200]);
    expect([rig.delayOf({ commitIndex: 9 }), rig.delayOf({ links: [{ ...link, roundTripMs: 3 }] })]).toEqual([
      null,
      null,
    ]);
    rig.main.setSeen(true);
    rig.clock.advance(100);
    expect(rig.reports).toMatchObject([{ status: { commitIndex: 9 } }]);
  });

  it('deliver each notice once, even to a hidden page', async () => {
    const rig = new Rig(false);
    await rig.start();
    const onNotices = vi.fn();
    for (const notify of [
      () => rig.store?.onNotice('warning', 'of the storage'),
      () => rig.parts?.onNotice({ level: 'info', text: 'of the node' }),
    ]) {
      rig.clock.advance(1000);
      notify();
      rig.clock.advance(200);
      onNotices(rig.reports.at(-1)?.notices);
    }
    expect(onNotices.mock.calls).toEqual([
      [[{ level: 'warning', text: 'of the storage' }]],
      [[{ level: 'info', text: 'of the node' }]],
    ]);
  });
});
