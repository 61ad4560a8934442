import { expect, it, onTestFinished, vi } from 'vitest';
import { WatchTurns } from '../../../../../src/lab/real/tabs/remote-nodes.ts';
import type { LastSeen } from '../../../../../src/lab/real/tabs/last-seen.ts';
import { LiveFeed, newest } from '../../../../../src/lab/real/tabs/live.ts';
import type { ClusterVerdicts } from '../../../../../src/lab/real/verdicts/cluster-verdicts.ts';
import type { TraceEvent } from '../../../../../src/instruments/trace/events/event.ts';
import type { LabStatus } from '../../../../../src/lab/node/contract.ts';
import { liveNode } from '../../../../ui/fake-controller.ts';

it.each([
  [0, 80],
  [3, 80],
  [5, 48],
  [9, 27],
])('with %i members, a poll fetches at most %i events from each', async (members, limit) => {
  const asked: [number, number][] = [];
  const snapshot = { members: Array.from({ length: members }, () => ({})) } as unknown as LabStatus;
  const live = new LiveFeed({
    snapshot: () => snapshot,
    watch: (after, most) => {
      asked.push([after, most]);
      return Promise.resolve(null);
    },
    others: () => [],
    send: () => true,
    faultsOf: () => ({ isPaused: false, rules: [] }),
    needsQuickPace: () => false,
    onChange: () => undefined,
    onRejected: (reason) => {
      throw new Error(reason);
    },
  });
  await live.onWatch('a page', { after: 7, askedAt: 0, known: { logEnd: null, lastWrite: null }, rounds: 1 });
  expect(asked).toEqual([[7, limit]]);
});

it.each([
  [3, [3, 0, 0]],
  [10, [4, 4, 2]],
])(
  'a page polls %i other nodes a few at a time, with at most one request in flight to each',
  (count, expected) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const others = Array.from({ length: count }, (_, at) => ({
      page: `page ${at}`,
      memberId: `member ${at}`,
    }));
    const asked: string[][] = [[]];
    const live: LiveFeed = new LiveFeed({
      snapshot: () => null,
      watch: () => Promise.resolve(null),
      others: () => others,
      send: (page) => (asked.at(-1)?.push(page) ?? 0) > 0,
      faultsOf: () => ({ isPaused: false, rules: [] }),
      needsQuickPace: () => false,
      onChange: () => undefined,
      onRejected: () => undefined,
    });
    live.setWatching(true);
    while (asked.length < expected.length) {
      asked.push([]);
      vi.advanceTimersByTime(150);
    }
    live.close();
    expect(asked.map(({ length }) => length)).toEqual(expected);
    expect(new Set(asked.flat()).size).toBe(count);
  },
);

it.each([9, 19, 99])('with %i other nodes, a page polls voters ten times as often as learners', (count) => {
  const turns = new WatchTurns();
  const nodes = Array.from({ length: count }, (_, at) => at);
  const asked = Array.from({ length: 60 }, () => turns.take(nodes, (node) => node < 3)).flat();
  const times = nodes.map((node) => asked.filter((one) => one === node).length);
  expect(times).toEqual(nodes.map((node) => (node < 3 ? 20 : 2)));
});

it('the oldest message events are evicted before any election events', () => {
  const events = Array.from({ length: 100 }, (_, seq) => {
    const detail = seq % 10 === 0 ? { kind: 'role' } : { kind: 'send' };
    return { seq, ...detail } as unknown as TraceEvent;
  });
  const kept = newest(events, 40);
  expect(kept.map(({ seq }) => seq)).toEqual([
    0,
    10,
    20,
    30,
    40,
    50,
    60,
    ...Array.from({ length: 33 }, (_, at) => at + 67),
  ]);
  expect(newest(events, 5).map(({ seq }) => seq)).toEqual([50, 60, 70, 80, 90]);
});

it('a member’s last report is kept after its tab closes, until the member is removed', async () => {
  let members = [{ id: 'other' }];
  const live = new LiveFeed({
    snapshot: () => ({ memberId: 'own', members }) as unknown as LabStatus,
    watch: () => Promise.resolve(null),
    others: () => [],
    send: () => true,
    faultsOf: () => ({ isPaused: false, rules: [] }),
    needsQuickPace: () => false,
    onChange: () => undefined,
    onRejected: expect.unreachable,
  });
  onTestFinished(() => live.close());
  live.setWatching(true);
  await vi.dynamicImportSettled();
  const { detail } = liveNode('B');
  const report = {
    role: 'leader',
    term: 7,
    leader: 'B',
    detail,
    lines: '',
    skipped: 0,
    after: 0,
    last: 1,
    askedAt: 0,
    now: null,
    content: { entries: [], lastWrite: null },
  };
  live.onLive('other', report as unknown as Parameters<LiveFeed['onLive']>[1]);
  live.keep(['other']);
  expect(live.view.nodes).toMatchObject([{ role: 'leader' }]);
  live.keep([]);
  expect(live.view.nodes).toMatchObject([
    { role: 'stopped', term: 7, leader: null, detail: { log: detail.log, timer: null } },
  ]);
  members = [];
  live.keep([]);
  expect(live.view.nodes).toEqual([]);
});

it('a tab whose node has crashed loses sight of closed tabs, but not of its own member', async () => {
  const lost: (string | undefined)[] = [];
  const verdicts = { load: () => Promise.resolve(), loseSight: (id?: string) => lost.push(id) };
  const nodes = ['own', 'other'].map((memberId) => ({ ...liveNode('A'), memberId }));
  const live = new LiveFeed({
    verdicts: verdicts as unknown as ClusterVerdicts,
    lastSeen: { load: () => ({ nodes, entries: [] }), save: () => undefined } as unknown as LastSeen,
    snapshot: () => null,
    watch: () => Promise.resolve(null),
    others: () => [],
    send: () => true,
    faultsOf: () => ({ isPaused: false, rules: [] }),
    needsQuickPace: () => false,
    onChange: () => undefined,
    onRejected: expect.unreachable,
  });
  onTestFinished(() => live.close());
  live.setWatching(true);
  await vi.dynamicImportSettled();
  live.keep([], 'own');
  expect(live.reports.map(({ role }) => role)).toEqual(['stopped', 'stopped']);
  expect(lost).toEqual(['other']);
});
