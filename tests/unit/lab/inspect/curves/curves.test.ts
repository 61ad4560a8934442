import { describe, expect, it } from 'vitest';
import { CurveCollector, placesAlone } from '../../../../../src/lab/inspect/curves/series.ts';
import type { LiveNode } from '../../../../../src/lab/model/view.ts';
import { A, eventOf } from '../../../../support/trace-events.ts';
import { liveNode } from '../../../../ui/fake-controller.ts';

describe('the isolated points in a series with gaps', () => {
  it.each<[(number | null)[], number[]]>([
    [[], []],
    [[3], [0]],
    [[null, 3, null], [1]],
    [[1, 2, null, 4], [3]],
    [
      [1, null, 3, 4, null, 6],
      [0, 5],
    ],
    [[0, null, null], [0]],
  ])('such as %j are at the indexes %j', (values, places) => {
    expect(placesAlone(values)).toEqual(places);
  });
});

describe('the slowest follower’s lag', () => {
  type Progress = LiveNode['detail']['progress'][number];
  const follower = (state: Progress['state'], matchIndex: number): Progress => ({
    name: 'B',
    state,
    matchIndex,
    nextIndex: matchIndex + 1,
  });

  function lagWith(...progress: Progress[]): number | null | undefined {
    const leader = liveNode('A', { role: 'leader' });
    const { detail } = leader;
    const node = { ...leader, detail: { ...detail, progress, log: { ...detail.log, last: 100 } } };
    const collector = new CurveCollector();
    collector.take({ nodes: [node], events: [], skipped: 0, verdicts: [] }, 1_000_000);
    collector.take({ nodes: [], events: [], skipped: 0, verdicts: [] }, 1_001_000);
    return collector.curves.lag[0];
  }

  it('is computed from the leader’s match indexes', () => {
    expect(lagWith(follower('replicate', 97), follower('replicate', 100))).toBe(3);
    expect(lagWith(follower('probe', 40), follower('replicate', 100))).toBe(60);
    expect(lagWith(follower('snapshot', 0))).toBe(100);
  });

  it('uses the follower’s own report if the leader has not reached it', () => {
    const { detail } = liveNode('A');
    const withLast = (last: number) => ({ ...detail, log: { ...detail.log, last } });
    const progress = [follower('probe', 0), follower('replicate', 100)];
    const nodes = [
      liveNode('A', { role: 'leader', detail: { ...withLast(100), progress } }),
      liveNode('B', { detail: withLast(93) }),
    ];
    const collector = new CurveCollector();
    for (const now of [1000, 2000]) collector.take({ nodes, events: [], skipped: 0, verdicts: [] }, now);
    expect(collector.curves.lag).toEqual([7]);
  });

  it('excludes followers whose match index is unknown', () => {
    expect(lagWith(follower('probe', 0), follower('replicate', 98))).toBe(2);
    expect(lagWith(follower('probe', 0))).toBeNull();
  });
});

it('latency includes commits from before the charts opened, but only from the leader’s term', () => {
  const commit = (index: number, term: number, ms: number) => [
    { ...eventOf({ kind: 'append', first: index, terms: [term] }, 2 * index), node: A, time: 1000 * index },
    { ...eventOf({ kind: 'commit', to: index }, 2 * index + 1), node: A, time: 1000 * index + ms },
  ];
  const events = [commit(1, 1, 500), commit(2, 2, 9), commit(3, 2, 2), commit(4, 2, 4)].flat();
  const nodes = [liveNode('A', { memberId: A, role: 'leader', term: 2 })];
  const collector = new CurveCollector();
  expect(collector.latency).toBeNull();
  collector.take({ nodes, events, skipped: 0, verdicts: [] }, 5000);
  expect(collector.latency).toEqual({ commits: 3, medianMs: 4, worstMs: 9 });
  expect(collector.curves.throughput).toEqual([null, null, null, null]);
});

it.each(['hidden', 'frozen'])(
  'a period in which the page was %s shows no throughput, and no spike afterwards',
  (how) => {
    const collector = new CurveCollector();
    const take = (second: number, commitIndex: number, change: Partial<LiveNode> = {}): void => {
      const { detail } = liveNode('A');
      const nodes = [
        liveNode('A', { ...change, detail: { ...detail, log: { ...detail.log, commitIndex } } }),
      ];
      collector.take({ nodes, events: [], skipped: 0, verdicts: [], isObserved: true }, 1000 * second);
    };
    take(1, 10);
    take(2, 12);
    if (how === 'hidden') take(4, 12, { isStale: true });
    take(6, 500);
    take(7, 501);
    take(8, 501);
    expect(collector.curves.throughput).toEqual([null, 2, null, null, null, null, 1]);
  },
);

it('no latency is recorded for an append whose commit the page missed', () => {
  const events = [
    { ...eventOf({ kind: 'append', first: 1, terms: [2] }, 1), node: A, time: 1000 },
    { ...eventOf({ kind: 'commit', from: 8, to: 9 }, 90), node: A, time: 9000 },
  ];
  const nodes = [liveNode('A', { memberId: A, role: 'leader', term: 2 })];
  const collector = new CurveCollector();
  collector.take({ nodes, events, skipped: 0, verdicts: [] }, 11_000);
  expect(collector.latency).toBeNull();
});
