import { vi } from 'vitest';
import type { Instruction } from '../../../../src/core/kv/instruction.ts';
import type { DiscardResult, DiscardTerms } from '../../../../src/rooms/library/contract/discard-terms.ts';
import type { AppHandle } from '../../../../src/rooms/library/member/app-handle.ts';
import type { RecoveryDeps } from '../../../../src/rooms/library/recovery/recovery-deps.ts';
import type { OtherSide } from '../../../../src/rooms/library/successors/forks.ts';
import type { Successor } from '../../../../src/rooms/library/successors/lineage.ts';
import type { ItemView } from '../../../../src/node/contract/item-view.ts';
import type { BootstrapState } from '../../../../src/node/replica/bootstrap-state.ts';
import { ClusterError } from '../../../../src/tab/api/cluster-error.ts';
import type { RunOptions } from '../../../../src/tab/supervisor/node-handle.ts';
import type { CatalogEntry } from '../../../../src/tab/supervisor/platform.ts';
import { fakeRecords } from '../member/fake-records.ts';
import { fakeStore } from '../rollbacks/support.ts';
import {
  BASE,
  fakeBrowser,
  fakeRun,
  fingerprintOf,
  keysOf,
  OWN,
  secretOf,
  stateOf,
} from '../successors/support.ts';

export const CREATED = secretOf('created');

type Step = (name: string) => Promise<void>;
type Keys = ReturnType<typeof keysOf>;

export function sideOf(
  kind: OtherSide['kind'],
  cluster: Successor | null = null,
  prevails = false,
): OtherSide {
  return { kind, cluster, prevails };
}

/** A healthy `AppHandle` whose replicas have no writes to lose. */
function fakeHandle(browser: ReturnType<typeof fakeBrowser>, secret: string, step: Step) {
  const base = fakeRun(browser, secret);
  const { clusterId, roomId } = keysOf(secret);
  const act = (verb: string) => step(`${verb} ${clusterId}`);
  const discarded = Promise.resolve<DiscardResult>('discarded');
  const run = Object.assign(base.run, {
    setStatus: base.setStatus,
    memberId: `${clusterId}-member`,
    hasNode: true,
    servesData: true,
    isOutdated: false,
    isNewMember: false,
    isFirstStored: false,
    mayFindLeader: false,
    stoppedReason: null as string | null,
    stopCode: null as string | null,
    newestLog: null as object | null,
    revisions: { histories: { paths: [] as string[][] } },
    forkRecord: { save: () => Promise.resolve() },
    peers: base.mesh.peers,
    start: () => act('start'),
    refresh: () => act('refresh'),
    stop: vi.fn(),
    stopNode: () => act('stop'),
    end: (wipe: boolean) => act(wipe ? 'wipe' : 'end'),
    leave: () => act('leave'),
    within: <T>(timeoutMs: number, work: Promise<T>) =>
      Promise.race([work, browser.clock.delay(timeoutMs, null)]),
    operations: { call: vi.fn(() => act('read').then(() => ({ outcome: 'ok' }))) },
    node: {
      ...base.run.node,
      storedMembers: vi.fn((_clusterId?: string) => Promise.resolve<string[]>([])),
      discardOwn: vi.fn((_terms: DiscardTerms) => act('examine').then(() => discarded)),
      discardClosed: vi.fn(
        (_member: string, _terms: DiscardTerms): Promise<DiscardResult | null> => discarded,
      ),
      discardFetched: vi.fn(() => discarded),
      dropOtherSide: vi.fn(() => Promise.resolve<DiscardResult[]>([])),
      leaveFork: () => act('abandon'),
      digestAt: vi.fn(() => Promise.resolve<string | null>('digest')),
      closedState: vi.fn(() => Promise.resolve<BootstrapState | null>(null)),
      ancestorsIn: vi.fn(() => Promise.resolve<Successor[]>([])),
      successorState: vi.fn((state: BootstrapState) =>
        Promise.resolve({ state, base: BASE, fingerprint: fingerprintOf(CREATED, 5) }),
      ),
    },
    replica: {
      target: { app: 'app', clusterId, roomId },
      sourcePage: null as string | null,
      fetchCopy: vi.fn(() => Promise.resolve<string | null>('copy')),
      adoptCopy: vi.fn(() => step('adopt copy')),
      onReplaced: vi.fn(),
      checkSpace: (results: readonly DiscardResult[]) => {
        if (results.includes('no-space')) throw new ClusterError('too-large', 'failed', 'No space.');
      },
    },
    survivors: {
      forks: {
        otherSide: null as OtherSide | null,
        sides: { all: [] as unknown[] },
        ranksByGeneration: false,
        end: vi.fn(),
        fingerprint: { refresh: () => act('hash') },
      },
      election: {
        agree: vi.fn((_isSearching: () => boolean, _mayJoin: boolean) =>
          Promise.resolve<Successor | BootstrapState | null>(stateOf(2, 9)),
        ),
        giveUp: vi.fn(),
      },
      transfer: { fetchIfAny: vi.fn<() => Promise<BootstrapState | 'empty' | null>>() },
    },
  });
  return { ...base, run };
}

export type FakeHandle = ReturnType<typeof fakeHandle>['run'];

/**
 * A tab in the room `OWN`, with fakes for everything that recovery calls. `steps` lists the completed asynchronous
 * effects, and marks those that started before the previous one had finished.
 */
export function fakeTab() {
  const browser = fakeBrowser();
  const steps: string[] = [];
  let inFlight = 0;
  const step: Step = async (name) => {
    inFlight += 1;
    steps.push(await browser.clock.delay(0, inFlight > 1 ? `too early: ${name}` : name));
    inFlight -= 1;
  };
  const own = fakeHandle(browser, OWN, step);
  const { run } = own;
  const platform = {
    ...browser.platform,
    rollbacks: fakeStore(() => step('update rollbacks')),
    records: fakeRecords(),
    heldLocks: vi.fn(() => Promise.resolve<string[]>([])),
    holdLock: () => Promise.resolve(() => undefined),
    canShareHints: vi.fn(() => true),
  };
  const supervisor = {
    run,
    keys: keysOf(OWN),
    isChanging: false,
    restart: vi.fn(() => step('restart')),
    moveTo: async (keys: Keys, member: string, leave: (last: FakeHandle) => Promise<void>): Promise<void> => {
      await leave(run);
      await step(`run ${member}`);
      supervisor.keys = keys;
    },
    startAnew: vi.fn(
      async (
        _state: BootstrapState,
        hooks: { leave(last: FakeHandle): Promise<void>; onCreated(keys: Keys): void },
      ): Promise<void> => {
        await hooks.leave(run);
        await step('create');
        supervisor.keys = keysOf(CREATED);
        hooks.onCreated(supervisor.keys);
      },
    ),
  };
  const catalog = {
    list: vi.fn(() => Promise.resolve<CatalogEntry[]>([])),
    remember: vi.fn(() => step('remember')),
    redirect: vi.fn(() => step('redirect')),
    undoRedirect: vi.fn(() => step('undo redirect')),
  };
  const data = {
    calls: { historyChanges: 5 },
    forgetRevisions: vi.fn(),
    withOwnTimeout: <T>(call: (timeout: number) => T) => call(123),
    items: vi.fn((_of: unknown) => Promise.resolve<ItemView[]>([])),
    commit: vi.fn((_instructions: Instruction[]) => step('commit')),
  };
  /** Each function adjusts one of the runs that recovery creates, in order. */
  const nextRuns: ((run: FakeHandle) => unknown)[] = [];
  const parts = {
    run,
    visits: browser.visits,
    standIns: {
      members: ['stand-in'],
      broken: new Map<string, string>(),
      close: () => step('close stand-ins'),
    },
    renewal: { renew: vi.fn(() => step('renew').then(() => true)) },
    onNotice: vi.fn(),
    onDismissed: vi.fn(),
    createRun: vi.fn(({ keys }: RunOptions) => {
      const created = fakeHandle(browser, keys.secret, step).run;
      nextRuns.shift()?.(created);
      return created;
    }),
  };
  const tab = { setup: { platform, app: 'app' }, supervisor, catalog, data };
  const deps = { ...parts, tab } as unknown as RecoveryDeps<unknown>;
  const handle = run as unknown as AppHandle;
  return {
    ...own,
    ...parts,
    platform,
    supervisor,
    catalog,
    data,
    steps,
    nextRuns,
    deps,
    handle,
    forks: run.survivors.forks,
  };
}

export type FakeTab = ReturnType<typeof fakeTab>;
export type Arrange = (tab: FakeTab) => unknown;
