import { expect, it } from 'vitest';
import { timelineModel } from '../../../../../src/lab/inspect/timeline/model.ts';
import type { LiveNode } from '../../../../../src/lab/model/view.ts';
import { momentAt } from '../../../../../src/lab/playback/moment-at.ts';
import { momentOf, Moments } from '../../../../../src/lab/playback/moments.ts';
import { gapBefore, type NodeFaults } from '../../../../../src/lab/real/tabs/live.ts';
import type { TraceEvent } from '../../../../../src/instruments/trace/events/event.ts';
import { A, eventOf } from '../../../../support/trace-events.ts';
import { clusterOf, withStates } from '../../../../ui/cluster-of.ts';
import { liveNode } from '../../../../ui/fake-controller.ts';

const at = (time: number, detail: Parameters<typeof eventOf>[0]): TraceEvent => ({
  ...eventOf(detail, time),
  node: A,
  time,
});

const ISOLATED = ['isolate:A:in'];
const HEALTHY = { isPaused: false, rules: [] };
const EARLIER = [at(10, { kind: 'faults', own: ISOLATED }), at(15, { kind: 'paused' })];
const UNTIL_GAP_ENDS = ['isolate 10-20', 'paused 15-20', 'not observed 20-80'];

/** A reports as the leader at 20, and as a follower at 80, with these events. */
function laneAfter(
  events: TraceEvent[],
  faults: NodeFaults,
  previous: Partial<LiveNode> = { isStale: true },
) {
  const report = liveNode('A', { memberId: A, role: 'follower', at: 80, seq: 80 });
  const gap = gapBefore(report, events, { ...report, at: 20, ...previous }, faults);
  const all = [...EARLIER, ...events, at(90, { kind: 'commit' })];
  const [lane] = timelineModel(
    all,
    new Map([[A, 'leader']]),
    100,
    new Map(),
    new Set(),
    gap ? [gap] : [],
  ).lanes;
  return {
    roles: lane?.roles.map(({ role, from, to }) => `${role} ${from}-${to}`),
    bands: lane?.faults.map(({ label, from, to }) => `${label} ${from}-${to}`),
  };
}

it('roles and faults do not extend across a gap in the trace', () => {
  expect(laneAfter([at(70, { kind: 'commit' })], HEALTHY)).toEqual({
    roles: ['leader 10-20', 'unknown 20-80', 'follower 80-100'],
    bands: UNTIL_GAP_ENDS,
  });
});

it('faults resume after a gap, unless the node reports that they have ended', () => {
  const faults = { isPaused: true, rules: ISOLATED };
  expect(laneAfter([], faults).bands).toEqual([...UNTIL_GAP_ENDS, 'paused 80-100', 'isolate 80-100']);
  const healed = [at(70, { kind: 'faults', own: [] }), at(71, { kind: 'resumed' })];
  expect(laneAfter(healed, faults).bands).toEqual(UNTIL_GAP_ENDS);
});

it('a restart ends a node’s faults, and leaves a trace gap only if the page was hidden', () => {
  const restart = [at(70, { kind: 'start' })];
  expect(laneAfter(restart, HEALTHY, {}).bands).toEqual(['isolate 10-15', 'paused 15-15']);
  expect(laneAfter(restart, HEALTHY).bands).toEqual(UNTIL_GAP_ENDS);
});

it('rewinding shows no reports for the time in which the page was hidden or frozen', () => {
  const cluster = withStates(clusterOf(3), { B: 'gone' });
  const seen = momentOf({ ...cluster, rules: [], live: { ...cluster.live, isObserved: true } }, 0);
  const moments = new Moments();
  moments.add(seen);
  moments.add({ ...seen, at: 1000, nodes: seen.nodes.map((node) => ({ ...node, isStale: true })) });
  moments.add({ ...seen, at: 2000 });
  expect([500, 1500, 2500, 9000].map((time) => momentAt(moments, time, [])?.nodes.length)).toEqual([
    3, 0, 3, 0,
  ]);
});

it('a node that reported as a learner becomes a follower when it is promoted', () => {
  const events = [
    at(10, { kind: 'commit' }),
    { ...at(20, { kind: 'configuration', voters: ['A'] }), name: 'A' },
  ];
  const [lane] = timelineModel(events, new Map([[A, 'learner']]), 30).lanes;
  expect(lane?.roles.map(({ role }) => role)).toEqual(['learner', 'follower']);
});

it('a lane follows the first field of a module’s state, through a gap and until a stop', () => {
  const events = [
    at(10, { kind: 'state', fields: { role: 'follower', term: '1' } }),
    at(12, { kind: 'state', fields: { role: 'follower', term: '2' } }),
    at(15, { kind: 'state', fields: { role: 'candidate', term: '3' } }),
    at(90, { kind: 'stop', reason: 'closed' }),
  ];
  const gap = { memberId: A, from: 20, to: 80, seq: 80, role: 'follower', ...HEALTHY } as const;
  const gaps = [{ ...gap, state: { role: 'leader' } }];
  const [lane] = timelineModel(events, new Map(), 100, new Map(), new Set(), gaps).lanes;
  expect(lane?.states.map(({ label, from, to }) => `${label} ${from}-${to}`)).toEqual([
    'follower 10-15',
    'candidate 15-20',
    'leader 80-90',
  ]);
});
