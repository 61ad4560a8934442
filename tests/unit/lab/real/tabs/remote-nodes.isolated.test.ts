import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { NodeAction } from '../../../../../src/lab/model/api.ts';
import type { LabMessage } from '../../../../../src/lab/real/tabs/messages.ts';
import {
  linkCounters,
  RemoteNodes,
  type RemoteNodeReport,
} from '../../../../../src/lab/real/tabs/remote-nodes.ts';
import { NO_TRAFFIC } from '../../../../../src/lab/node/traffic.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const RUNNING: RemoteNodeReport = {
  type: 'report',
  state: 'running',
  traffic: [],
  test: null,
  device: null,
  paths: {},
  direct: [],
  sight: 'visible',
  canReload: true,
};
const B = { id: 'B', name: 'B' };

function rig(isIdle = false): {
  nodes: RemoteNodes;
  own: { state: RemoteNodeReport['state'] };
  connected: Set<string>;
  sent: [string, LabMessage][];
  called: string[];
} {
  const connected = new Set(['page-B']);
  const sent: [string, LabMessage][] = [];
  const called: string[] = [];
  const own: { state: RemoteNodeReport['state'] } = { state: 'running' };
  const nodes = new RemoteNodes({
    connectedPages: () => [...connected],
    pageOf: (memberId) =>
      memberId === 'B' ? ([...connected].find((page) => page.startsWith('page-B')) ?? 'page-B') : null,
    send: (page, message) => {
      sent.push([page, message]);
      return connected.has(page);
    },
    refresh: () => {
      called.push('refresh');
      return Promise.resolve();
    },
    isIdle: () => isIdle,
    report: () => ({ ...RUNNING, ...own }),
    invoke: (method) => {
      called.push(method);
      return method === 'node.campaign'
        ? Promise.reject(new Error('Only a voter can be elected.'))
        : Promise.resolve(null);
    },
    onTestAbandoned: () => called.push('test abandoned'),
  });
  return { nodes, own, connected, sent, called };
}

/** What becomes of an action, once everything that can has happened. */
async function outcome(acting: Promise<void>): Promise<string> {
  return acting.then(
    () => 'done',
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
}

describe('with nodes in other tabs', () => {
  it('a report is valid only while its page is connected', () => {
    const { nodes, connected } = rig();
    nodes.onReport('page-B', 'B', RUNNING);
    nodes.onPages();
    expect(nodes.reportOf('B')?.state).toBe('running');
    connected.clear();
    nodes.onPages();
    expect(nodes.reportOf('B')).toBeNull();
  });

  it.each([
    ['hidden', true],
    ['frozen', true],
    ['visible', false],
    ['closing', false],
  ] as const)('a disconnected node whose page last reported `%s` counts as asleep: %s', (sight, isAsleep) => {
    const { nodes, connected } = rig();
    nodes.onReport('page-B', 'B', { ...RUNNING, sight });
    expect(nodes.isAsleep('B')).toBe(sight === 'frozen');
    connected.clear();
    nodes.onPages();
    expect(nodes.isAsleep('B')).toBe(isAsleep);
    nodes.onReport('page-B', 'B', RUNNING);
    expect(nodes.isAsleep('B')).toBe(false);
  });

  it('a node that stopped in a hidden tab does not count as asleep', () => {
    const { nodes, connected } = rig();
    nodes.onReport('page-B', 'B', { ...RUNNING, state: 'stopped', sight: 'hidden' });
    connected.clear();
    nodes.onPages();
    expect(nodes.isAsleep('B')).toBe(false);
  });

  it('the page polls their status only while it is watching', async () => {
    const { nodes, sent } = rig();
    await vi.advanceTimersByTimeAsync(10_000);
    expect(sent).toEqual([]);
    nodes.setWatching(true);
    await vi.advanceTimersByTimeAsync(3000);
    expect(sent).toEqual(Array.from({ length: 4 }, () => ['page-B', { type: 'ask' }]));
    nodes.setWatching(false);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(sent).toHaveLength(4);
    nodes.setWatching(true);
    nodes.close();
    await vi.advanceTimersByTimeAsync(10_000);
    expect(sent).toHaveLength(5);
  });

  it('the page polls all nodes, including its own, every five seconds in an idle cluster', async () => {
    const { nodes, sent, called } = rig(true);
    nodes.setWatching(true);
    sent.length = 0;
    await vi.advanceTimersByTimeAsync(10_000);
    expect([sent.length, called]).toEqual([2, ['refresh', 'refresh']]);
    nodes.close();
  });

  it('the page polls a few nodes at a time in a large cluster', async () => {
    const { nodes, connected, sent } = rig();
    for (let count = 1; count <= 9; count += 1) connected.add(`page-${count}`);
    nodes.setWatching(true);
    expect(sent.splice(0)).toHaveLength(10);
    await vi.advanceTimersByTimeAsync(3000);
    expect(sent).toHaveLength(12);
    expect(new Set(sent.map(([page]) => page)).size).toBe(10);
    nodes.close();
  });

  it('the page sends its own status on request and whenever it changes', async () => {
    const { nodes, own, sent, called } = rig();
    await nodes.onAsk('page-B');
    expect([called, sent]).toEqual([['refresh'], [['page-B', RUNNING]]]);
    sent.length = 0;
    nodes.tellNews(own.state);
    nodes.tellNews(own.state);
    own.state = 'paused';
    nodes.tellNews(own.state);
    nodes.tellNews(own.state);
    own.state = 'running';
    nodes.tellNews(own.state);
    expect(sent.map(([, message]) => 'state' in message && message.state)).toEqual([
      'running',
      'paused',
      'running',
    ]);
  });

  it('askNow() waits for all reports, but times out on frozen tabs', async () => {
    const { nodes, connected, sent } = rig();
    connected.add('page-C');
    const states: string[] = [];
    const asking = nodes.askNow().then(() => states.push(nodes.reportOf('B')?.state ?? 'unknown'));
    expect(sent.map(([page]) => page)).toEqual(['page-B', 'page-C']);
    nodes.onReport('page-C', 'C', RUNNING);
    await vi.advanceTimersByTimeAsync(500);
    expect(states).toEqual([]);
    nodes.onReport('page-B', 'B', { ...RUNNING, state: 'paused' });
    await asking;
    expect(states).toEqual(['paused']);
    const silent = nodes.askNow().then(() => states.push('given up'));
    await vi.advanceTimersByTimeAsync(999);
    expect(states).toHaveLength(1);
    await vi.advanceTimersByTimeAsync(1);
    await silent;
    expect(states).toEqual(['paused', 'given up']);
    connected.clear();
    await nodes.askNow();
  });

  it('an action resolves or rejects according to the remote tab’s response', async () => {
    const { nodes } = rig();
    const pausing = outcome(nodes.act(B, 'pause'));
    const campaigning = outcome(nodes.act(B, 'campaign'));
    nodes.onResponse({ type: 'answer', token: 1, answer: null, problem: null });
    nodes.onResponse({ type: 'answer', token: 2, answer: null, problem: 'Only a voter can be elected.' });
    expect([await pausing, await campaigning]).toEqual(['done', 'Only a voter can be elected.']);
  });

  it.each<[NodeAction, string]>([
    ['restart', 'done'],
    ['wipe', 'done'],
    ['pause', 'The connection to that tab was lost. The request may have taken effect.'],
  ])('a disconnect during %s gives the result: %s', async (action, expected) => {
    const { nodes, connected } = rig();
    const acting = outcome(nodes.act(B, action));
    connected.clear();
    nodes.onPages();
    expect(await acting).toBe(expected);
  });

  it.each([
    ['B', 'stopped', /^done$/],
    ['B', 'running', /^B’s tab did not respond/],
    ['C', 'stopped', /^B’s tab did not respond/],
  ] as const)(
    'if the response to crashing B is lost and %s then reports `%s`, the result matches %s',
    async (id, state, expected) => {
      const { nodes, connected } = rig();
      const acting = outcome(nodes.act(B, 'crash'));
      connected.clear();
      nodes.onPages();
      nodes.onReport(`page-${id}`, id, { ...RUNNING, state });
      await vi.advanceTimersByTimeAsync(10_000);
      expect(await acting).toMatch(expected);
    },
  );

  it('a report does not confirm the crash of a node that had already stopped', async () => {
    const { nodes } = rig();
    nodes.onReport('page-B', 'B', { ...RUNNING, state: 'stopped' });
    const acting = outcome(nodes.act(B, 'crash'));
    nodes.onReport('page-B', 'B', { ...RUNNING, state: 'stopped' });
    nodes.onResponse({ type: 'answer', token: 1, answer: null, problem: 'No node.' });
    expect(await acting).toBe('No node.');
  });

  it('an action waits for a tab that has just disconnected', async () => {
    const { nodes, connected, sent } = rig();
    nodes.onReport('page-B', 'B', RUNNING);
    connected.clear();
    nodes.onPages();
    const acting = outcome(nodes.act(B, 'pause'));
    await vi.advanceTimersByTimeAsync(4000);
    connected.add('page-B2');
    nodes.onReport('page-B2', 'B', RUNNING);
    await vi.advanceTimersByTimeAsync(0);
    expect(sent).toMatchObject([['page-B2', { method: 'node.pause' }]]);
    nodes.onResponse({ type: 'answer', token: 1, answer: null, problem: null });
    expect(await acting).toBe('done');
  });

  it.each([
    ['visible', 5000],
    ['closing', 0],
  ] as const)('an action on a %s tab that never reconnects fails after %i ms', async (sight, ms) => {
    const { nodes, connected } = rig();
    nodes.onReport('page-B', 'B', { ...RUNNING, sight });
    connected.clear();
    nodes.onPages();
    const start = Date.now();
    const acting = outcome(nodes.act(B, 'restart')).then((text) => [text, Date.now() - start]);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(await acting).toEqual(['There is no connection to B’s tab.', ms]);
  });

  it.each([
    [2, 'page-B', 'stopped'],
    [1, 'page-B', 'running'],
    [1, 'page-B2', 'stopped'],
  ] as const)('a restart is sent %i times if %s reconnects as %s', async (count, page, state) => {
    const { nodes, connected, sent } = rig();
    nodes.onReport('page-B', 'B', { ...RUNNING, state });
    const acting = nodes.act(B, 'restart');
    connected.clear();
    nodes.onPages();
    await acting;
    connected.add(page);
    nodes.onReport(page, 'B', { ...RUNNING, state });
    await vi.advanceTimersByTimeAsync(20_000);
    expect(sent).toMatchObject(Array(count).fill(['page-B', { method: 'node.restart' }]));
  });

  it('an action times out on an unresponsive tab, and fails immediately without a connection', async () => {
    const { nodes } = rig();
    const acting = outcome(nodes.act(B, 'pause'));
    await vi.advanceTimersByTimeAsync(10_000);
    expect(await acting).toMatch(/^B’s tab did not respond/);
    expect(await outcome(nodes.act({ id: 'C', name: 'C' }, 'pause'))).toBe(
      'There is no connection to C’s tab.',
    );
  });

  it('the page executes another tab’s request, and responds even if it fails', async () => {
    const { nodes, sent, called } = rig();
    await nodes.onCall('page-B', { type: 'call', token: 7, method: 'node.pause', args: [] });
    await nodes.onCall('page-B', { type: 'call', token: 8, method: 'node.campaign', args: [] });
    // What has changed then is told to all.
    expect(called).toEqual(['node.pause', 'refresh', 'node.campaign', 'refresh']);
    const responses = sent.map(([, message]) => message).filter(({ type }) => type === 'answer');
    expect(responses).toEqual([
      { type: 'answer', token: 7, answer: null, problem: null },
      { type: 'answer', token: 8, answer: null, problem: 'Only a voter can be elected.' },
    ]);
  });

  it('a call distinguishes an unsent request from one that was interrupted by a disconnect', async () => {
    const { nodes, connected } = rig();
    const there = nodes.call(B, 'raft.get', ['k', {}], 1000);
    nodes.onResponse({ type: 'answer', token: 1, answer: { outcome: 'ok', value: 'v' }, problem: null });
    expect(await there).toEqual({ kind: 'answered', answer: { outcome: 'ok', value: 'v' } });
    const ended = nodes.call(B, 'abd.put', ['k', 'v', {}], 1000);
    connected.clear();
    nodes.onPages();
    expect((await ended).kind).toBe('ended');
    expect((await nodes.call(B, 'abd.put', ['k', 'v', {}], 1000)).kind).toBe('unsent');
    expect((await nodes.call({ id: 'C', name: 'C' }, 'abd.put', [], 1000)).kind).toBe('unsent');
  });

  it('the page tracks which tab is running a test, and detects if that tab leaves early', () => {
    const { nodes, connected, called } = rig();
    nodes.onReport('page-B', 'B', { ...RUNNING, test: 'nemesis' });
    expect(nodes.testers()).toEqual(['B']);
    connected.clear();
    nodes.onPages();
    expect([nodes.testers(), called]).toEqual([[], ['test abandoned']]);
  });
});

it('a link’s counters combine the reports from both ends', () => {
  const members = ['A', 'B'].map((name) => ({
    id: `id-${name}`,
    name,
    kind: 'voter' as const,
    reachable: true,
  }));
  const traffic = (id: string): { peer: string } & typeof NO_TRAFFIC =>
    id === 'id-A'
      ? { ...NO_TRAFFIC, peer: 'id-B', sent: 10, dropped: 2, received: 5 }
      : { ...NO_TRAFFIC, peer: 'id-A', sent: 6, lost: 1, received: 8 };
  const faults = { delayed: 0, held: 0, duplicated: 0, reordered: 0 };
  expect(linkCounters(members, (id) => [traffic(id)])).toEqual([
    { from: 'A', to: 'B', sent: 10, delivered: 8, dropped: 2, lost: 0, ...faults },
    { from: 'B', to: 'A', sent: 6, delivered: 5, dropped: 0, lost: 1, ...faults },
  ]);
});
