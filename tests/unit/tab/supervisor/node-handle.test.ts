import { expose } from 'comlink';
import { NewerVersionError } from '../../../../src/core/common/cluster-version.ts';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { MeshHandlers } from '../../../../src/tab/mesh/mesh.ts';
import type { LinkHost } from '../../../../src/tab/mesh/remote/remote-context.ts';
import type { SignalingState } from '../../../../src/tab/net/signaling-client.ts';
import type { WorkerFailure } from '../../../../src/tab/supervisor/platform.ts';
import { RELOAD } from '../../../../src/tab/supervisor/stop-advice.ts';
import { NodeHandle, type HandleOptions, type NodeStop } from '../../../../src/tab/supervisor/node-handle.ts';
import { APP_DEFAULTS, type NodeConfig } from '../../../../src/shared/config/node-config.ts';
import type { LinkCommand, NodeNotice, NodeStatus } from '../../../../src/node/contract/contract.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { nodeStatus } from '../../../support/node-status.ts';

const FOLLOW = { code: 'follow-message', text: '' } as const;

let reports = 0;

const NEVER = (): Promise<never> => new Promise(() => undefined);

/** A run whose worker and mesh only note what they are asked for. */
class Rig {
  readonly clock = new ManualClock();
  readonly events: string[] = [];
  readonly stops: NodeStop[] = [];
  readonly notices: NodeNotice[] = [];
  readonly commands: LinkCommand[] = [];
  readonly hints = new Map<string, string>();
  readonly heardByOthers = new Set<string>();
  readonly onChange = vi.fn();
  readonly setMembers = vi.fn();
  readonly worker = {
    connect: vi.fn(),
    claim: vi.fn((): unknown => 'member'),
    start: vi.fn((): unknown => ({ outcome: 'started', storage: 'opfs' })),
    report: vi.fn((): unknown => ({ number: (reports += 1), status: nodeStatus(), notices: [] })),
    stop: vi.fn((): unknown => this.events.push('stop')),
    wipe: vi.fn((): unknown => this.events.push('wipe')),
  };
  readonly handle: NodeHandle;
  host!: LinkHost;
  mesh!: MeshHandlers;
  fail!: (failure: WorkerFailure) => void;
  canTransfer = true;
  /** Those for links, operations and reports. */
  readonly #ports: MessagePort[] = [];

  constructor(network = {}) {
    const note = (event: string) => (): void => void this.events.push(event);
    const { port1, port2 } = this.#createChannel();
    this.#ports.length = 0;
    expose(this.worker, port2);
    const platform = {
      clock: this.clock,
      createChannel: () => this.#createChannel(),
      startWorker: () => ({
        worker: Object.assign(port1, { terminate: note('terminate') }),
        failure: new Promise((resolve) => (this.fail = resolve)),
      }),
      browserStorage: { getItem: () => 'last leader', setItem: this.hints.set.bind(this.hints) },
      openMesh: (_options: unknown, host: LinkHost, handlers: MeshHandlers) => {
        this.host = host;
        this.mesh = handlers;
        const isHeardByOthers = (member: string): boolean => this.heardByOthers.has(member);
        return {
          setMembers: this.setMembers,
          knownPeers: () => [],
          isHeardByOthers,
          close: note('close the mesh'),
        };
      },
    };
    const options = {
      platform,
      keys: { clusterId: 'c' },
      config: APP_DEFAULTS,
      network: { signalingUrl: 'ws://signaling.test', iceServers: { list: [] }, channel: 'auto', ...network },
      preferredMember: 'preferred',
      isSameMember: true,
      bootstrap: false,
      initialState: null,
      onJoined: note('joined'),
      onObsolete: note('obsolete'),
      onStopped: (stop: NodeStop) => ({
        reason: `${this.stops.push(stop)}: ${stop.reason}`,
        isRestarting: stop.canRestart,
      }),
      onChange: this.onChange,
      onNotice: (notice: NodeNotice) => this.notices.push(notice),
    };
    this.handle = new NodeHandle(options as unknown as HandleOptions<NodeConfig>);
    Object.assign(this.#ports[0] ?? {}, {
      postMessage: (command: LinkCommand) => {
        if (!this.canTransfer && command.type === 'add' && !(command.carrier instanceof MessagePort))
          throw new DOMException('', 'DataCloneError');
        this.commands.push(command);
      },
    });
  }

  report(changes: Partial<NodeStatus>, notices: NodeNotice[] = []): void {
    this.#ports[2]?.dispatchEvent(
      new MessageEvent('message', { data: { number: (reports += 1), status: nodeStatus(changes), notices } }),
    );
  }

  #createChannel(): MessageChannel {
    const channel = new MessageChannel();
    this.#ports.push(channel.port1);
    onTestFinished(() => channel.port1.close());
    return channel;
  }
}

async function started(network?: object): Promise<Rig> {
  const rig = new Rig(network);
  expect(await rig.handle.start()).toBe('member');
  return rig;
}

describe('starting a node', () => {
  it('claims a member, and accepts calls after the first status report', async () => {
    const rig = await started({ signalingUrl: null });
    const { handle, worker } = rig;
    expect(worker.claim.mock.calls).toMatchObject([
      [
        {
          clusterId: 'c',
          preferredMember: 'preferred',
          isSameMember: true,
          isStandIn: false,
          lastLeader: 'last leader',
        },
      ],
    ]);
    expect([handle.memberId, handle.storageKind, handle.signaling, handle.isRunning]).toEqual([
      'member',
      'opfs',
      { state: 'none' },
      false,
    ]);
    rig.report({});
    expect([handle.isRunning, handle.isRestarting, handle.hasBadBackup]).toEqual([true, false, false]);
  });

  it.each([
    [{ outcome: 'stopped', reason: 'why', canRestart: true }, true, RELOAD],
    [{ outcome: 'stopped', reason: 'why', canRestart: false }, false, FOLLOW],
    [
      { outcome: 'stopped', reason: 'why', canRestart: false, code: 'newer-version' },
      false,
      { code: 'reload', text: '' },
    ],
    [
      { outcome: 'stopped', reason: 'why', canRestart: false, code: 'storage-failed' },
      false,
      { code: 'reload', text: '' },
    ],
    [{ outcome: 'stopped', reason: 'why', canRestart: false, code: 'newer-storage' }, false, FOLLOW],
    [{ outcome: 'bad-backup', reason: 'why' }, false, FOLLOW],
  ])('stops the node if the result is %j', async (result, canRestart, advice) => {
    const { handle, worker, stops, events } = new Rig();
    worker.start.mockReturnValue(result);
    expect(await handle.start()).toBeNull();
    expect([stops, events]).toEqual([[{ reason: 'why', canRestart, advice }], ['close the mesh']]);
    expect([handle.stoppedReason, handle.isRestarting, handle.mesh]).toEqual(['1: why', canRestart, null]);
    expect(handle.hasBadBackup).toBe(result.outcome === 'bad-backup');
    expect(handle.stopCode).toBe('code' in result ? result.code : null);
    expect(handle.stopAdvice).toBe(advice.code);
  });

  it('suggests a reload if it throws because the cluster is newer', async () => {
    const { handle, worker } = new Rig();
    worker.claim.mockReturnValue(null);
    worker.start.mockRejectedValue(Object.assign(new Error('why'), { name: new NewerVersionError().name }));
    await handle.start();
    expect(handle.stopAdvice).toBe('reload');
  });

  it('stops the node permanently if it throws', async () => {
    const { handle, worker, stops } = new Rig();
    worker.claim.mockReturnValue(null);
    worker.start.mockRejectedValue(new Error('a bug'));
    expect(await handle.start()).toBeNull();
    expect(stops).toEqual([{ reason: 'The node could not start: a bug', canRestart: false, advice: FOLLOW }]);
  });

  it('ends if the worker fails, and allows a restart', async () => {
    const rig = new Rig();
    rig.worker.start.mockImplementation(NEVER);
    const starting = rig.handle.start();
    rig.fail({ reason: 'why', advice: { ...FOLLOW, text: 'what to do' } });
    expect([await starting, rig.handle.hasNode, rig.events]).toEqual([null, false, ['terminate']]);
    expect(rig.stops).toEqual([
      {
        reason: 'The node’s worker has failed: why',
        canRestart: true,
        advice: { ...FOLLOW, text: 'what to do' },
      },
    ]);
  });
});

describe('a node’s status reports', () => {
  it('signal the join once a leader is known, and store a hint when this member first leads', async () => {
    const rig = await started();
    rig.report({ leader: null });
    expect(rig.events).toEqual([]);
    rig.report({});
    expect(rig.hints.size).toBe(0);
    rig.report({ role: 'leader' }, [{ level: 'info', text: 'news' }]);
    expect([rig.events, [...rig.hints], rig.notices]).toEqual([
      ['joined'],
      [['tabraft/c/leader', 'member']],
      [{ level: 'info', text: 'news' }],
    ]);
    expect(rig.onChange).toHaveBeenCalledTimes(3);
    rig.hints.clear();
    rig.report({ role: 'leader' });
    expect(rig.hints.size).toBe(0);
  });

  it.each([
    [{ leader: null }, true],
    [{ removedWhileAway: true }, true],
    [{}, false],
  ])('of a removal with %j determine whether the member is obsolete (%s)', async (changes, isObsolete) => {
    const rig = await started();
    rig.report({ removed: true, ...changes });
    expect(rig.events.includes('obsolete')).toBe(isObsolete);
  });

  it.each([false, true])(
    'of a stop are handled once, and allow a restart unless the node was paused (paused: %s)',
    async (paused) => {
      const rig = await started();
      for (const stoppedReason of ['why', 'again']) rig.report({ stoppedReason, canRestart: true, paused });
      expect(rig.stops).toEqual([{ reason: 'why', canRestart: !paused, advice: RELOAD }]);
      expect([rig.handle.isRunning, await rig.handle.refresh()]).toEqual([false, false]);
    },
  );

  it('of free space restart a node that a full disk has stopped', async () => {
    const rig = await started();
    for (const room of ['short', 'short', 'low'] as const) rig.report({ stoppedReason: 'full', room });
    expect(rig.stops).toMatchObject([{ canRestart: false }, { canRestart: true, isResolved: true }]);
  });

  it('are passed to the mesh, and show a member as reachable if other pages can reach it', async () => {
    const rig = await started();
    const members = Array.from('ABC', (name) => ({
      id: name,
      name,
      kind: 'voter' as const,
      reachable: name === 'A',
    }));
    const reach = (): unknown => rig.handle.status?.members.map(({ reachable }) => reachable);
    rig.heardByOthers.add('B');
    rig.report({ members, isFull: true, parent: 'A' });
    rig.report({ members, joinRefusal: 'full' });
    expect(rig.setMembers.mock.calls).toEqual([
      [members, { isFull: true, parent: 'A', isRefused: false }],
      [members, { isFull: false, parent: null, isRefused: true }],
    ]);
    expect(reach()).toEqual([true, true, false]);
    rig.heardByOthers.clear();
    rig.mesh.onChange();
    expect([reach(), rig.onChange.mock.calls.length]).toEqual([[true, false, false], 3]);
  });

  it('can be requested, with a one-second timeout', async () => {
    const { handle, worker, clock } = await started();
    expect([await handle.refresh(), handle.status]).toEqual([true, nodeStatus()]);
    await vi.waitFor(() => expect(clock.pendingTimers).toBe(0));
    worker.report.mockImplementation(NEVER);
    const refreshing = handle.refresh();
    clock.advance(1000);
    expect(await refreshing).toBe(false);
  });
});

describe('stopping a node', () => {
  it.each([
    [false, 'stop'],
    [true, 'wipe'],
  ])('closes the mesh, then the node, then the worker (wipe: %s)', async (wipe, call) => {
    const { handle, events } = await started();
    expect([await handle.end(wipe), events]).toEqual([null, ['close the mesh', call, 'terminate']]);
    expect([await handle.end(false), events.length]).toEqual([null, 3]);
    expect(await handle.end(true)).toEqual(expect.any(String));
  });

  it('terminates a worker that does not answer for five seconds', async () => {
    const { handle, worker, clock, events } = await started();
    const isAsked = new Promise<void>((resolve) =>
      worker.wipe.mockImplementation(() => {
        resolve();
        return NEVER();
      }),
    );
    const ending = handle.end(true);
    await isAsked;
    clock.advance(5000);
    expect([await ending, events]).toEqual(['the node did not answer.', ['close the mesh', 'terminate']]);
  });
});

describe('a node’s connections', () => {
  const channel = (): RTCDataChannel =>
    Object.assign(new EventTarget(), { close: vi.fn() }) as unknown as RTCDataChannel;

  it.each([
    ['auto', true, 'worker'],
    ['auto', false, 'relay'],
    ['relay', true, 'relay'],
  ])(
    'with the option %s pass their data channels (transferable: %s) in %s mode',
    async (option, canTransfer, way) => {
      const rig = await started({ channel: option });
      rig.canTransfer = canTransfer;
      const carrier = channel();
      expect(rig.host.addChannel('link', carrier)).toBe(way);
      expect(rig.commands).toEqual([
        {
          type: 'add',
          link: 'link',
          carrier: way === 'worker' ? carrier : (expect.any(MessagePort) as unknown),
        },
        { type: 'use', link: 'link' },
      ]);
    },
  );

  it('give a relay circuit a port to the worker, unless the worker has been terminated', async () => {
    const { handle, host, commands } = await started();
    expect(host.addPort('link')).not.toBeNull();
    expect(commands).toEqual([
      { type: 'add', link: 'link', carrier: expect.any(MessagePort) as unknown },
      { type: 'use', link: 'link' },
    ]);
    handle.terminate();
    expect(host.addPort('later')).toBeNull();
  });

  it('keep a data channel alive if there is no worker to receive it', async () => {
    const { handle, host, commands } = await started();
    handle.terminate();
    const carrier = channel();
    expect([host.addChannel('link', carrier), commands, typeof carrier.onclose]).toEqual([
      null,
      [],
      'function',
    ]);
  });

  it('pass the other commands on to the worker', async () => {
    const { host, mesh, commands } = await started();
    const reads = { level: 1, frames: 2 };
    host.addLocal('link', 'self', 'page');
    host.setCapabilities('link', reads);
    host.probeLink('link');
    host.removeLink('link');
    expect(commands).toEqual(
      [
        { type: 'add-local', self: 'self', page: 'page' },
        { type: 'use' },
        { type: 'reads', reads },
        { type: 'probe' },
        { type: 'remove' },
      ].map((command) => ({ ...command, link: 'link' })),
    );
    expect(mesh.onMessage?.('page', { type: 'unknown to all' }, null)).toBe(false);
  });

  it('count each rejection, and warn of the first of each kind', async () => {
    const { handle, mesh, notices, onChange } = await started();
    for (const [at, what] of ['signal', 'signal', 'relay-room-rate'].entries())
      mesh.onRejected(what, `reason ${at}`);
    expect(Object.fromEntries(handle.connections.counters)).toEqual({
      'refused-signal': 2,
      'refused-relay-room-rate': 1,
    });
    expect(notices.map(({ level, text }) => `${level}: ${text}`)).toEqual([
      'warning: Refused (signal): reason 0.',
      'warning: Slowed down (relay-room-rate): reason 2.',
    ]);
    expect(onChange).toHaveBeenCalledTimes(3);
  });

  it('give one notice when the signaling server is lost, and one when it is back', async () => {
    const { handle, mesh, notices, onChange } = await started();
    const lost: SignalingState = { state: 'lost', detail: 'why', refusal: null };
    const connecting: SignalingState = { state: 'connecting', detail: null };
    const connected: SignalingState = { state: 'connected' };
    const states = [connected, connecting, connected, connecting, lost, lost, connecting, connected];
    for (const state of states) mesh.onSignaling(state);
    expect(notices).toEqual([
      { level: 'warning', text: 'The signaling server is lost: why.' },
      { level: 'info', text: 'The signaling server is back.' },
    ]);
    expect([handle.signaling, onChange.mock.calls.length]).toEqual([connected, states.length]);
  });
});
