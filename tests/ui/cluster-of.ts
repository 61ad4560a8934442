import type { FaultRule, LogEntryView } from '../../src/lab/model/api.ts';
import type { LiveNode, Marks, ShownNodeState, PageView } from '../../src/lab/model/view.ts';
import { liveNode, member, readyView } from './fake-controller.ts';

export const written = (index: number, term: number, key: string, val: string): LogEntryView => ({
  index,
  term,
  kind: 'transaction',
  data: [{ op: 'SET', key, val }],
});

const ENTRIES: readonly LogEntryView[] = [
  { index: 1, term: 1, kind: 'configuration', data: null },
  { index: 2, term: 2, kind: 'noop', data: null },
  { index: 3, term: 2, kind: 'configuration', data: null },
  { index: 4, term: 2, kind: 'session', data: null },
  written(5, 2, 'lesson:colour', 'blue'),
  written(6, 2, 'x', '1'),
  { index: 7, term: 3, kind: 'noop', data: null },
  written(8, 3, 'y', '2'),
];

/** A leads term 3 and has not committed `y=2`. C lags behind, and B has an entry whose content is not known. */
function nodeOf(name: string, role: LiveNode['role']): LiveNode {
  const node = liveNode(name, { role, term: 3 });
  const last = name === 'C' ? 5 : name === 'B' ? 7 : 8;
  const commitIndex = Math.min(last, name === 'B' ? 6 : 7);
  const terms: [number, number][] = [
    [1, 1],
    [2, 2],
  ];
  if (name !== 'B' && name !== 'C') terms.push([7, 3]);
  const log = { ...node.detail.log, last, commitIndex, appliedIndex: commitIndex, durableIndex: last, terms };
  const copy = { key: 'x', value: name === 'C' ? null : '1' };
  return { ...node, detail: { ...node.detail, votedFor: name === 'C' ? 'B' : 'A', log, copy } };
}

const VIOLATION = { invariant: 'log matching', detail: 'A and C have different entries 6 of term 2' };

export type Reports = Pick<PageView, 'status' | 'nodes' | 'live'>;

/** A cluster whose members report their logs. The members after the first `voters` are learners. */
export function clusterOf(
  count: number,
  voters = count,
  marks?: Omit<Marks, keyof typeof VIOLATION>,
): Reports {
  const { status, live } = readyView();
  const names = Array.from({ length: count }, (_, at) => (at < 26 ? String.fromCharCode(65 + at) : `N${at}`));
  return {
    status: {
      ...status,
      members: names.map((name, at) => member(name, { kind: at < voters ? 'voter' : 'learner' })),
    },
    nodes: names.map((name) => ({ name, state: 'running' })),
    live: {
      ...live,
      nodes: names.map((name, at) =>
        nodeOf(name, at === 0 ? 'leader' : at < voters ? 'follower' : 'learner'),
      ),
      entries: ENTRIES,
      ...(marks !== undefined && { marks: { ...VIOLATION, ...marks } }),
    },
  };
}

/** The member at this place reports something else. */
export function withReport(
  cluster: Reports,
  at: number,
  change: Partial<LiveNode>,
  detail: Partial<LiveNode['detail']> = {},
): Reports {
  const nodes = cluster.live.nodes.map((one, place) =>
    place === at ? { ...one, ...change, detail: { ...one.detail, ...detail } } : one,
  );
  return { ...cluster, live: { ...cluster.live, nodes } };
}

/** The log of the member at this place differs. */
export function withLog(cluster: Reports, at: number, change: Partial<LiveNode['detail']['log']>): Reports {
  const log = cluster.live.nodes[at]?.detail.log;
  if (log === undefined) throw new Error(`The cluster has no member at place ${at}.`);
  return withReport(cluster, at, {}, { log: { ...log, ...change } });
}

export function withStates(cluster: Reports, states: Readonly<Record<string, ShownNodeState>>): Reports {
  const nodes = cluster.nodes.map((node) => ({ ...node, state: states[node.name] ?? node.state }));
  return { ...cluster, nodes };
}

/** A has reloaded alone. It remembers B, and has never seen C. */
export function reloadedAlone(): Partial<PageView> {
  const restored = { entries: 8, registers: 0, unapplied: { index: 8, value: '2' } };
  const back = withReport(
    clusterOf(3),
    0,
    { role: 'follower' },
    { restored, copy: { key: 'y', value: null } },
  );
  const cluster = withStates(withLog(back, 0, { seenCommitted: 8 }), { B: 'gone', C: 'gone' });
  const live = { ...cluster.live, nodes: cluster.live.nodes.slice(0, 2), isObserved: true } as const;
  return { ...cluster, live, canReloadAll: true };
}

/** The rules that the menu of a link sets. */
export function onLink(one: string, other: string, fault: Omit<FaultRule, 'id'>): FaultRule[] {
  return [
    { id: `link:${one}>${other}`, from: one, to: other, ...fault },
    { id: `link:${other}>${one}`, from: other, to: one, ...fault },
  ];
}

export function splitOf(one: string[], other: string[]): FaultRule[] {
  return [
    { id: 'split:out', kind: 'drop', from: one, to: other },
    { id: 'split:in', kind: 'drop', from: other, to: one },
  ];
}

export function isolationOf(name: string): FaultRule[] {
  return [
    { id: `isolate:${name}:out`, kind: 'drop', from: name },
    { id: `isolate:${name}:in`, kind: 'drop', to: name },
  ];
}
