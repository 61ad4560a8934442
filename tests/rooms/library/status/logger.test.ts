import { expect, it, vi } from 'vitest';
import { ChangeLog } from '../../../../src/rooms/library/status/change-log.ts';
import type { LogEvent, Logger } from '../../../../src/rooms/library/index.ts';
import { parseLogger, redact } from '../../../../src/rooms/library/status/logger.ts';
import { CLOSED } from '../../../../src/rooms/library/status/status.ts';
import type { RoomRun } from '../../../../src/rooms/library/common/room-run.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

/** Opens three voters. The first one leads. */
async function openLogged(tabs: SimTabs): Promise<[Logged, Logged, Logged]> {
  const open = async (): Promise<Logged> => {
    const events: LogEvent[] = [];
    tabs.policy = { logger: (event) => events.push(event) };
    return { ...(await tabs.open()), events };
  };
  const all: [Logged, Logged, Logged] = [await open(), await open(), await open()];
  await tabs.sleep(3000);
  return all;
}

type Logged = OpenTab & { readonly events: LogEvent[] };

function expectEvent({ events }: Pick<Logged, 'events'>, fields: Partial<LogEvent>): void {
  expect(events).toContainEqual(expect.objectContaining(fields));
}

it(
  'a follower logs members, links and the leader, and nothing else while the cluster is healthy',
  inTabs(async (tabs) => {
    const [, follower] = await openLogged(tabs);
    const members = ['A', 'B', 'C'].map((name) => ({ name, kind: 'voter' as const }));
    expectEvent(follower, { type: 'membership', level: 'info', members });
    expectEvent(follower, { type: 'election', leader: 'A', role: 'follower' });
    expectEvent(follower, { type: 'connection', state: 'connected' });
    expectEvent(follower, { type: 'signaling', state: 'connected' });
    follower.events.length = 0;
    await follower.cluster.put('seat', 'Ada');
    await tabs.sleep(10_000);
    expect(follower.events).toEqual([]);
    await follower.cluster.close();
    expect(follower.events.at(-1)).toMatchObject({ type: 'status', phase: 'closed' });
  }),
);

it(
  'after a failover, the new leader and its follower log the election and their resent commands',
  inTabs(async (tabs) => {
    const [leader, ...others] = await openLogged(tabs);
    leader.tab.crash();
    await Promise.all(others.map(({ cluster }) => cluster.put('seat', 'Ada')));
    await tabs.sleep(3000);
    for (const other of others) {
      const { leader: name, role } = other.cluster.status;
      expect(name).not.toBe('A');
      expectEvent(other, { type: 'election', leader: name, role });
      expectEvent(other, { type: 'retry', of: 'command', level: 'debug' });
      expectEvent(other, { type: 'connection', name: 'A', state: 'closed' });
    }
  }),
);

it(
  'a transaction conflict is logged as a retry',
  inTabs(async (tabs) => {
    const [leader, follower] = await openLogged(tabs);
    await follower.cluster.update('seat', async (guest) => {
      if (guest === undefined) await leader.cluster.put('seat', 'Ada');
      return 'Bo';
    });
    expect(follower.events.filter(({ type }) => type === 'retry')).toMatchObject([
      { of: 'transaction', count: 1 },
    ]);
  }),
);

it(
  'logging continues across a node restart, and warnings go to the logger instead of the console',
  inTabs(async (tabs) => {
    const [, follower] = await openLogged(tabs);
    follower.events.length = 0;
    follower.tab.worker?.crash();
    await tabs.sleep(3000);
    expectEvent(follower, { type: 'notice', level: 'warn' });
    expectEvent(follower, { type: 'retry', of: 'node', count: 1 });
    expectEvent(follower, { type: 'connection', name: 'A', state: 'closed' });
    expectEvent(follower, { type: 'connection', state: 'connected' });
    expectEvent(follower, { type: 'status', phase: 'ready' });
    expect(follower.tab.notices).toEqual([]);
  }),
);

it(
  'a logger object receives the message and fields through the method that matches the level',
  inTabs(async (tabs) => {
    const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
    tabs.policy = { logger };
    await (await tabs.open()).cluster.ready();
    const members = [{ name: 'A', kind: 'voter' }];
    expect(logger.info).toHaveBeenCalledWith('tabraft: The members are A (voter).', {
      type: 'membership',
      members,
    });
    expect(logger.info.mock.contexts[0]).toBe(logger);
  }),
);

it('behavior is identical with no logger, a working logger, and one that throws or rejects', async () => {
  const fail = (): never => {
    throw new Error('The logger is broken.');
  };
  const loggers: (Logger | undefined)[] = [
    undefined,
    () => undefined,
    fail,
    () => Promise.resolve().then(fail),
  ];
  const ends = new Set<string>();
  for (const logger of loggers)
    await inTabs(async (tabs) => {
      tabs.policy = { logger };
      const [leader, { tab, cluster }] = await tabs.openThree();
      leader.tab.close();
      ends.add(JSON.stringify([await cluster.put('seat', 'Ada'), tab.page.now(), await cluster.diagnose()]));
    })();
  expect(ends.size).toBe(1);
});

it(
  'neither the log nor the diagnosis contains the secret, keys, lock names or values',
  inTabs(async (tabs) => {
    const all = await openLogged(tabs);
    const [leader, { cluster, tab }] = all;
    await cluster.presence('MARKER').set('MARKER');
    await Promise.all(all.map((each) => each.cluster.update('MARKER', (value = '') => `${value}MARKER`)));
    await cluster.locks.request('MARKER', () =>
      cluster.transact({ if: [{ key: 'MARKER', value: 'MARKER' }], then: [] }),
    );
    tab.worker?.crash();
    await tabs.sleep(3000);
    leader.tab.browser.isOffline = true;
    await expect(leader.cluster.put('MARKER', 'MARKER')).rejects.toThrow();

    const events: LogEvent[] = [];
    const [head, line, end] = (await (await cluster.export()).text()).split('\n');
    const from = new Blob([[head, line, line, end].join('\n')]);
    const restoring = tabs
      .openTab()
      .createCluster({ app: 'test', from, logger: (event) => events.push(event) });
    await expect(restoring).rejects.toThrow('MARKER');

    const diagnoses = await Promise.all(all.map((each) => each.cluster.diagnose()));
    const text = JSON.stringify([events, all.map((each) => each.events), diagnoses]);
    expect(text).toContain('"retry"');
    expect(text).not.toContain('MARKER');
    expect(text).not.toContain(tabs.invitation.slice('#c='.length));
  }),
);

it.each([
  ['wss://ada:pass@example.org:8443/token?key=a@b does not answer', 'wss://example.org:8443 does not answer'],
  ['at https://example.org#c=secret and ws://[::1]?key=1', 'at https://example.org and ws://[::1]'],
])('a URL is reduced to its origin: %s', (text, expected) => {
  expect(redact(text)).toBe(expected);
});

// Simulated connections never fail to open, so this test supplies the peers itself.
it('each failed attempt to connect is logged once', () => {
  const events: LogEvent[] = [];
  const log = new ChangeLog(parseLogger((event: LogEvent) => events.push(event)));
  const peer = { page: 'p', memberId: null, state: 'failed', failures: 0 };
  const run = { status: null, signaling: { state: 'none' }, peers: () => [peer] } as unknown as RoomRun;
  for (const failures of [1, 1, 2]) {
    peer.failures = failures;
    log.update(run, CLOSED);
  }
  expect(events.filter(({ type }) => type !== 'status')).toMatchObject([
    { type: 'connection', peer: 'p', name: null, state: 'failed' },
    { type: 'retry', of: 'connection', peer: 'p', count: 1 },
    { type: 'retry', of: 'connection', peer: 'p', count: 2 },
  ]);
});
