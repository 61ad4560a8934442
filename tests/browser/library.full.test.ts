import { deleteDB } from 'idb';
import { afterEach, describe, expect, test } from 'vitest';
import type { KeyChange } from '../../src/tab/api/types.ts';
import { ClusterError, openCluster, type Cluster, type LogEvent } from '../../src/rooms/library/index.ts';
import { Mesh } from '../../src/tab/mesh/mesh.ts';
import { deriveKeys } from '../../src/tab/net/secret.ts';
import type { FaultRule } from '../../src/shared/config/fault-rule.ts';
import type { LabMessage } from '../../src/lab/real/tabs/messages.ts';
import { createId } from '../../src/shared/base/base64url.ts';
import { trackResources } from '../contracts/support/resources.ts';
import { browserMeshWeb } from '../../src/tab/browser/mesh-web.ts';

// The library in a real browser, from its sources. The members of a cluster are in one page here: they find each other
// and talk as those of several tabs do.

const opened: { close(): Promise<void> }[] = [];

/** An app of its own for each test, so that none finds what another has stored. */
const appOf = (): string => `${expect.getState().currentTestName ?? ''} ${crypto.randomUUID()}`.slice(-100);

afterEach(async () => {
  await Promise.all(opened.splice(0).map((cluster) => cluster.close()));
});

function kept<C extends { close(): Promise<void> }>(cluster: C): C {
  opened.push(cluster);
  return cluster;
}

/** Founds a cluster and has so many tabs join it; resolves once all of them are voters. */
async function openThree(app = appOf()): Promise<[Cluster, Cluster, Cluster]> {
  const first = kept(await openCluster({ app }));
  const { invitation } = first;
  const second = kept(await openCluster({ app, invitation }));
  const third = kept(await openCluster({ app, invitation }));
  for (const cluster of [first, second, third]) {
    await expect
      .poll(() => cluster.status.members.filter(({ kind }) => kind === 'voter').length, { timeout: 60_000 })
      .toBe(3);
  }
  return [first, second, third];
}

async function take<T>(changes: AsyncIterableIterator<T>, count: number): Promise<T[]> {
  const taken: T[] = [];
  while (taken.length < count) {
    const result = await changes.next();
    if (result.done === true) break;
    taken.push(result.value);
  }
  return taken;
}

async function errorOf(call: Promise<unknown>): Promise<ClusterError> {
  const error: unknown = await call.then(
    () => null,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(ClusterError);
  return error as ClusterError;
}

describe('a tab beyond the member limit', () => {
  const worker = (): Worker =>
    new Worker(new URL('./small-cluster-worker.ts', import.meta.url), { type: 'module' });

  test('stays in the joining phase until it has the data', async () => {
    const app = appOf();
    const first = kept(await openCluster({ app, worker }));
    const { invitation } = first;
    kept(await openCluster({ app, worker, invitation }));
    await expect.poll(() => first.status.members.length, { timeout: 60_000 }).toBe(2);
    // The log is compacted after these, so the tab gets a snapshot and then entries.
    for (let at = 0; at < 12; at += 1)
      await Promise.all(
        Array.from({ length: 1000 }, (_, key) =>
          first.put(`${at}/${key}`, 'v'.repeat(300), { timeoutMs: 60_000 }),
        ),
      );
    const late = kept(await openCluster({ app, worker, invitation }));
    while (late.status.role !== 'observer')
      await new Promise((resolve) => late.addEventListener('change', resolve, { once: true }));
    expect(await late.get('11/999', { consistency: 'local' })).toMatchObject({ key: '11/999' });
  });

  test('reads, writes, watches and locks as an observer, and keeps working after its parent leaves', async () => {
    const app = appOf();
    const first = kept(await openCluster({ app, worker }));
    const { invitation } = first;
    const second = kept(await openCluster({ app, worker, invitation }));
    await expect.poll(() => first.status.members.length, { timeout: 60_000 }).toBe(2);
    const observers = [
      kept(await openCluster({ app, worker, invitation })),
      kept(await openCluster({ app, worker, invitation })),
    ] as const;
    const standing = { phase: 'ready', message: null, role: 'observer', name: null, leader: 'A' };
    for (const cluster of observers)
      await expect.poll(() => cluster.status, { timeout: 60_000 }).toMatchObject(standing);
    const [one, other] = observers;
    const { revision } = await one.put('seat/12', 'Ada');
    expect(await other.get('seat/12')).toMatchObject({ value: 'Ada', revision });
    const changes = other.watch({ prefix: 'seat/', from: revision + 1 });
    const next = changes.next();
    await second.put('seat/12', 'Bo');
    expect((await next).value).toMatchObject({ key: 'seat/12', value: 'Bo' });
    await changes.return?.();
    const order: string[] = [];
    await Promise.all(
      observers.map((cluster, at) =>
        cluster.locks.request('payout', async () => {
          order.push(`${at} in`);
          await cluster.put('by', String(at));
          order.push(`${at} out`);
        }),
      ),
    );
    expect(order[1]).toBe(order[0]?.replace('in', 'out'));
    expect(first.status.members).toHaveLength(2);
    // It may have been the parent of both.
    await second.close();
    for (const cluster of observers) {
      const written = await cluster.put('seat/13', 'Cy');
      expect(await first.get('seat/13')).toMatchObject({ value: 'Cy', revision: written.revision });
    }
  });
});

describe('keys', () => {
  test('written by one tab can be read by the other tabs', async () => {
    const [first, second, third] = await openThree();
    const { revision } = await first.put('seat/12', 'Ada');
    expect(await second.get('seat/12')).toEqual({
      key: 'seat/12',
      value: 'Ada',
      revision,
      createdRevision: revision,
      version: 1,
    });
    expect((await third.put('seat/13', 'Bo')).revision).toBeGreaterThan(revision);
    await second.delete('seat/12');
    expect(await third.get('seat/12')).toBeNull();
    expect(await third.get('seat/13', { consistency: 'local' })).toMatchObject({
      key: 'seat/13',
      value: 'Bo',
    });
  });

  test('are changed atomically by a transaction', async () => {
    const cluster = kept(await openCluster({ app: appOf() }));
    const sell = (name: string) =>
      cluster.transact({
        if: [{ key: 'seat/12', value: null }],
        then: [{ put: 'seat/12', value: name }, { put: 'sold', value: '1' }, { delete: 'free' }],
      });
    await cluster.put('free', '1');
    const sold = await sell('Ada');
    const rejected = await sell('Bo');
    expect([sold.applied, rejected.applied]).toEqual([true, false]);
    expect(rejected.revision).toBeGreaterThan(sold.revision);
    expect(await cluster.get('seat/12')).toMatchObject({ value: 'Ada' });
    expect(await cluster.get('free')).toBeNull();
  });

  test('have their values encoded and decoded by the codec', async () => {
    const app = appOf();
    const cluster = kept(await openCluster<{ name: string }>({ app, codec: 'json' }));
    await cluster.put('seat/12', { name: 'Ada' });
    expect((await cluster.get('seat/12'))?.value.name).toBe('Ada');
    const date = { encode: (day: Date) => day.toISOString(), decode: (text: string) => new Date(text) };
    const days = kept(await openCluster({ app: `${app} days`, codec: date }));
    await days.put('opening', new Date(0));
    expect((await days.get('opening'))?.value).toEqual(new Date(0));
    const texts = kept(await openCluster({ app, invitation: cluster.invitation }));
    await expect.poll(() => texts.status.phase).toBe('ready');
    await texts.put('seat/13', '{');
    expect(await errorOf(cluster.get('seat/13'))).toMatchObject({
      code: 'undecodable',
      message: expect.stringContaining('seat/13') as string,
    });
  });

  test.each<[string, (cluster: Cluster) => Promise<unknown>, string]>([
    ['an empty key', (cluster) => cluster.get(''), 'key: expected a non-empty string'],
    ['a numeric value', (cluster) => cluster.put('a', 1 as never), 'for other values, set the option codec'],
    ['no value', (cluster) => cluster.put('a', undefined as never), 'received undefined'],
    ['a null value', (cluster) => cluster.put('a', null as never), 'delete removes a key'],
    ['a value that is too large', (cluster) => cluster.put('a', 'x'.repeat(65_537)), 'at most 65536 bytes'],
    ['an empty transaction', (cluster) => cluster.transact({}), 'at least one condition or change'],
    ['a timeout of 0', (cluster) => cluster.get('a', { timeoutMs: 0 }), 'timeoutMs: expected'],
    ['a value with a lone surrogate', (cluster) => cluster.put('a', '\ud800'), 'half of a surrogate pair'],
    [
      'a misspelt option',
      (cluster) => cluster.get('a', { consistancy: 'local' } as never),
      'there is no "consistancy", only consistency, timeoutMs',
    ],
    [
      'a misspelt condition list',
      (cluster) => cluster.transact({ when: [], then: [{ put: 'a', value: '1' }] } as never),
      'there is no "when", only if, then, else',
    ],
    [
      'a change that both puts and deletes',
      (cluster) => cluster.transact({ then: [{ put: 'a', value: '1', delete: 'b' } as never] }),
      'expected each change to be { put, value }, { delete } or { deletePrefix }',
    ],
  ])('%s is rejected with an error that names the problem', async (_name, call, problem) => {
    const cluster = kept(await openCluster({ app: appOf() }));
    const error = await errorOf(call(cluster));
    expect([error.code, error.outcome]).toEqual(['invalid', 'failed']);
    expect(error.message).toContain(problem);
  });
});

describe('a watch', () => {
  test('delivers the current state first, and then each change in order', async () => {
    const [first, second] = await openThree();
    await first.put('seat/1', 'Ada');
    await first.put('other', 'x');
    const seats = second.watch({ prefix: 'seat/' });
    const one = second.watch({ key: 'seat/2' });
    expect(await take(one, 1)).toMatchObject([{ key: 'seat/2', value: null }]);
    for (let guest = 0; guest < 100; guest += 1) await first.put('seat/2', `guest ${guest}`);
    await first.delete('seat/1');
    const told = await take(seats, 102);
    const guests = Array.from({ length: 100 }, (_, guest) => ({ key: 'seat/2', value: `guest ${guest}` }));
    expect(told).toMatchObject([{ key: 'seat/1', value: 'Ada' }, ...guests, { key: 'seat/1', value: null }]);
    expect(await take(one, 100)).toMatchObject(guests);
  });

  test('ends when its signal aborts, `return` is called, or its cluster closes', async () => {
    const cluster = kept(await openCluster({ app: appOf() }));
    const abort = new AbortController();
    const seen: string[] = [];
    const follow = async (name: string, changes: AsyncIterable<KeyChange<string>>): Promise<string> => {
      for await (const { key } of changes) seen.push(`${name} ${key}`);
      return `${name} is over`;
    };
    await cluster.put('a', '1');
    const aborted = follow('aborted', cluster.watch({ prefix: '' }, abort));
    const closed = follow('closed', cluster.watch({ prefix: '' }));
    await expect.poll(() => seen.sort()).toEqual(['aborted a', 'closed a']);
    abort.abort();
    expect(await aborted).toBe('aborted is over');
    const returned = cluster.watch({ prefix: 'none' });
    const waiting = returned.next();
    await returned.return?.();
    expect(await waiting).toEqual({ done: true, value: undefined });
    await cluster.close();
    expect(await closed).toBe('closed is over');
    expect(() => cluster.watch({ prefix: '' })).toThrow('was closed');
  });

  test('ends with an error at a value that its codec cannot decode', async () => {
    const app = appOf();
    const texts = kept(await openCluster({ app }));
    await texts.put('a', '{');
    const cluster = kept(await openCluster<number>({ app, invitation: texts.invitation, codec: 'json' }));
    const changes = cluster.watch({ key: 'a' });
    expect((await errorOf(changes.next())).code).toBe('undecodable');
    expect(await changes.next()).toEqual({ done: true, value: undefined });
  });

  test('ends immediately if its signal is already aborted', async () => {
    const cluster = kept(await openCluster({ app: appOf() }));
    await cluster.put('a', '1');
    expect(await take(cluster.watch({ prefix: '' }, { signal: AbortSignal.abort() }), 1)).toEqual([]);
  });

  test('continues after a node restart, and delivers only new changes', async () => {
    const app = appOf();
    const cluster = kept(await openCluster({ app }));
    await cluster.put('a', '1');
    const changes = cluster.watch({ prefix: '' });
    expect(await take(changes, 1)).toMatchObject([{ key: 'a', value: '1' }]);
    // What a browser does when it shows a page from its back/forward cache.
    dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }));
    await expect
      .poll(() =>
        cluster.put('b', '2', { timeoutMs: 1000 }).then(
          () => 'done',
          () => 'not yet',
        ),
      )
      .toBe('done');
    expect(await take(changes, 1)).toMatchObject([{ key: 'b', value: '2' }]);
  });
});

describe('a database that the browser closes', () => {
  /** Closes those of all clusters that were opened with `worker`. */
  const closeDatabases = (): void => {
    const channel = new BroadcastChannel('close-databases');
    channel.postMessage(null);
    channel.close();
  };
  const worker = (): Worker =>
    new Worker(new URL('./closing-worker.ts', import.meta.url), { type: 'module' });

  test('is reopened without ending watches or losing data', async () => {
    const cluster = kept(await openCluster({ app: appOf(), worker }));
    const [{ id } = { id: '' }] = cluster.status.members;
    const changes = cluster.watch({ prefix: '' });
    for (const key of ['a', 'b', 'c']) {
      await cluster.put(key, '1');
      expect(await take(changes, 1)).toMatchObject([{ key, value: '1' }]);
      const phases: string[] = [];
      const note = (): void => void phases.push(cluster.status.phase);
      cluster.addEventListener('change', note);
      closeDatabases();
      await expect.poll(() => phases.includes('starting') && phases.at(-1)).toBe('ready');
      cluster.removeEventListener('change', note);
      expect(phases).not.toContain('stopped');
    }
    expect(cluster.status.members).toMatchObject([{ id }]);
    for (const key of ['a', 'b', 'c']) expect(await cluster.get(key)).toMatchObject({ key, value: '1' });
  });
});

describe('clusters of one browser', () => {
  test('an app reopens its cluster with the same member and data', async () => {
    const app = appOf();
    const first = await openCluster({ app });
    await first.put('a', '1');
    const { invitation, status } = first;
    await first.close();
    const again = kept(await openCluster({ app }));
    expect(again.invitation).toBe(invitation);
    expect(await again.get('a')).toMatchObject({ key: 'a', value: '1' });
    expect(again.status.members).toEqual(status.members);
  });

  test('a tab recovers from its own data with startAnew() after the only voter is permanently lost', async () => {
    const app = appOf();
    const host = kept(await openCluster({ app }));
    await host.put('a', '1');
    const guest = kept(await openCluster({ app, invitation: host.invitation }));
    await guest.put('a', '1');
    await guest.delete('absent'); // The guest stores a commit index with its next entry.
    expect((await errorOf(guest.startAnew())).message).toContain('reaches a majority');
    // The guest would stand in for the host as long as this browser has the host's database.
    const voter = host.status.members.find(({ kind }) => kind === 'voter')?.id;
    await guest.close();
    await host.close();
    await deleteDB(
      `tabraft/${(await deriveKeys(host.invitation.slice('#c='.length), app)).clusterId}/${voter}`,
    );
    const cluster = kept(await openCluster({ app }));
    const changes = cluster.watch({ prefix: '' });
    await expect.poll(() => cluster.status.phase).toBe('no-quorum');
    await Promise.all([cluster.startAnew(), cluster.startAnew()]);
    expect(await take(changes, 1)).toMatchObject([{ key: 'a', value: '1' }]);
    expect(cluster.invitation).not.toBe(host.invitation);
    await cluster.put('b', '2');
    expect(await cluster.get('a')).toMatchObject({ key: 'a', value: '1' });
    expect(await take(changes, 1)).toMatchObject([{ key: 'b', value: '2' }]);
  });

  test('two apps never share a cluster, even with the same invitation', async () => {
    const one = kept(await openCluster({ app: appOf() }));
    await one.put('a', '1');
    const other = kept(await openCluster({ app: appOf(), invitation: one.invitation }));
    const error = await errorOf(other.put('a', '2', { timeoutMs: 2000 }));
    expect([error.code, error.outcome]).toEqual(['no-leader', 'failed']);
    expect(other.status).toMatchObject({ phase: 'joining', members: [] });
    expect(await one.get('a')).toMatchObject({ value: '1' });
    expect(one.status.members).toHaveLength(1);
  });

  test('a member has full write access, but cannot control another member’s node', async () => {
    const app = appOf();
    const cluster = kept(await openCluster({ app }));
    await cluster.put('a', '1');
    const keys = await deriveKeys(cluster.invitation.slice('#c='.length), app);
    const options = { signalingUrl: null, reconnectMs: [250, 5000] } as const;
    const ignore = (): void => undefined;
    const links = {
      addPort: () => null,
      addLocal: ignore,
      removeLink: ignore,
      probeLink: ignore,
      setCapabilities: ignore,
    };
    const host = { addChannel: () => null, ...links };
    let responses = 0;
    const peer = new Mesh(
      browserMeshWeb(),
      { keys, memberId: createId(), ...options, iceServers: [] },
      host,
      {
        onChange: () => undefined,
        onSignaling: () => undefined,
        onConnected: () => undefined,
        // Each page tells its presence without being asked.
        onMessage: (_, message) => ('type' in message && message.type === 'presence') || (responses += 1) > 0,
        onRejected: () => undefined,
      },
    );
    kept({
      close() {
        peer.close();
        return Promise.resolve();
      },
    });
    await expect.poll(() => peer.connectedPages()).toHaveLength(1);
    const [page = ''] = peer.connectedPages();
    const methods = ['node.pause', 'node.wipe', 'node.crash', 'raft.removeMember'] as const;
    const cut = { id: 'cut', version: 1, author: peer.self, rule: { id: 'cut', kind: 'drop' } as FaultRule };
    const messages: LabMessage[] = [
      ...methods.map((method): LabMessage => ({ type: 'call', token: 1, method, args: ['A'] })),
      { type: 'rules', token: 1, entries: [cut] },
      { type: 'ask' },
    ];
    for (const message of messages) expect(peer.send(page, message)).toBe(true);
    const second = kept(await openCluster({ app, invitation: cluster.invitation }));
    await expect.poll(() => second.status.phase).toBe('ready');
    expect(await second.get('a')).toMatchObject({ value: '1' });
    expect(cluster.status).toMatchObject({ phase: 'ready', role: 'leader' });
    expect(responses).toBe(0);
  });

  test('several clusters are open in one page at the same time', async () => {
    const [one, other] = await Promise.all([openCluster({ app: appOf() }), openCluster({ app: appOf() })]);
    await Promise.all([kept(one).put('a', 'one'), kept(other).put('a', 'other')]);
    expect(await one.get('a')).toMatchObject({ value: 'one' });
    expect(await other.get('a')).toMatchObject({ value: 'other' });
    expect(one.invitation).not.toBe(other.invitation);
  });
});

test('a closed cluster leaves no timer, lock, worker or connection behind', async () => {
  const resources = trackResources();
  try {
    const app = appOf();
    const signaling = 'ws://localhost:59999/none';
    const first = await openCluster({ app, signaling });
    const second = await openCluster({ app, signaling, invitation: first.invitation });
    await expect.poll(() => second.status.members.length, { timeout: 60_000 }).toBe(2);
    await second.put('a', '1');
    const changes = second.watch({ prefix: '' });
    await changes.next();
    expect(resources.open()).toMatchObject({ Worker: 2, BroadcastChannel: 4 });
    await Promise.all([first.close(), second.close()]);
    expect(second.status).toMatchObject({ phase: 'closed', hasQuorum: false });
    await expect.poll(() => resources.open()).toEqual({});
    const locks = async (): Promise<string[]> => {
      const { held = [], pending = [] } = await navigator.locks.query();
      return [...held, ...pending].flatMap(({ name = '' }) => (name.startsWith('tabraft') ? [name] : []));
    };
    // The page that closes last gets the lock of the other one for a moment, by which it learns that the other is gone.
    await expect.poll(locks).toEqual([]);
    expect((await errorOf(second.get('a'))).code).toBe('closed');
    await second.close();
  } finally {
    resources.stop();
  }
});

describe('error reporting', () => {
  test('the error for a missing worker file says what to configure', async () => {
    const error = await errorOf(openCluster({ app: appOf(), worker: '/not-there/worker.js' }));
    expect(error).toMatchObject({ code: 'not-running', outcome: 'failed' });
    expect(error.message).toMatch(/worker\.js must be next to.*option "worker".*docs\/frameworks\.md/);
  });

  test('the log and the diagnosis show links and storage, and no credentials', async () => {
    const events: LogEvent[] = [];
    const options = { app: appOf(), signaling: 'http://localhost:59999/MARKER?token=MARKER' };
    const iceServers = () => Promise.reject(new Error('MARKER'));
    const cluster = kept(
      await openCluster({ ...options, iceServers, logger: (event) => events.push(event) }),
    );
    kept(await openCluster({ ...options, invitation: cluster.invitation }));
    await expect.poll(async () => (await cluster.diagnose()).links[0]?.roundTripMs).toBeTypeOf('number');
    const diagnosis = await cluster.diagnose();
    expect(diagnosis).toMatchObject({ links: [{ state: 'connected', channel: 'local' }], gaps: [] });
    expect(diagnosis.storage).toMatchObject({ kind: 'indexeddb', isPersistent: false });
    expect(diagnosis.storage.quotaBytes).toBeGreaterThan(0);
    expect(diagnosis.message).toContain('ws://localhost:59999 does not answer');
    expect(events).toContainEqual(expect.objectContaining({ type: 'retry', of: 'signaling', count: 1 }));
    expect(events).toContainEqual(expect.objectContaining({ type: 'connection', state: 'connected' }));
    expect(events[0]).toMatchObject({ type: 'notice', level: 'warn' });
    expect(JSON.stringify([events, diagnosis])).not.toContain('MARKER');
  });

  test('the status names an unreachable signaling server, and this browser keeps working', async () => {
    const app = appOf();
    const signaling = 'http://localhost:59999/none';
    const cluster = kept(await openCluster({ app, signaling }));
    await expect.poll(() => cluster.status.signaling).toBe('lost');
    await expect
      .poll(() => cluster.status.message ?? '')
      .toContain('ws://localhost:59999/none does not answer');
    await cluster.put('a', '1');
    const invitation = `https://example.org/#c=${'A'.repeat(22)}`;
    const stranger = kept(await openCluster({ app, signaling, invitation }));
    await expect.poll(() => stranger.status.signaling).toBe('lost');
    const error = await errorOf(stranger.put('a', '1', { timeoutMs: 500 }));
    expect([error.code, error.outcome]).toEqual(['no-leader', 'failed']);
    expect(error.message).toContain('ws://localhost:59999/none does not answer');
  });

  test.each<[string, unknown, string]>([
    ['no options', undefined, 'expected an object of options'],
    ['no name', {}, "app: expected the app's name"],
    [
      'an unknown option',
      { app: 'x', signalling: 'x' },
      'there is no option "signalling", only app, signaling',
    ],
    [
      'a signaling URL with an unsupported scheme',
      { app: 'x', signaling: 'ftp://x' },
      'signaling: expected an address such as',
    ],
    ['an invalid codec', { app: 'x', codec: {} }, 'codec: expected "json"'],
    ['an ICE server given as a string', { app: 'x', iceServers: ['stun:x'] }, 'iceServers: expected a list'],
    [
      'an ICE server that the browser does not accept',
      { app: 'x', iceServers: [{ urls: 'http://localhost' }] },
      'iceServers: ',
    ],
  ])('%s is rejected with an error that names the problem', async (_name, options, problem) => {
    const error: unknown = await openCluster(options as never).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(TypeError);
    expect(String(error)).toContain(problem);
  });

  test.each([
    ['that is damaged', '#c=short', 'The link is damaged'],
    ['without its fragment', 'https://example.org/', 'it has to end with #c='],
  ])(
    'an invitation %s is rejected with an error that the user can correct',
    async (_name, invitation, problem) => {
      const error = await errorOf(openCluster({ app: 'x', invitation }));
      expect([error.code, error.outcome]).toEqual(['bad-invitation', 'failed']);
      expect(error.message).toContain(problem);
    },
  );
});
