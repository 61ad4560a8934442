import { expect, it } from 'vitest';
import { createRandom, nextInteger } from '../../../../../src/core/common/random.ts';
import type { TraceDetail } from '../../../../../src/instruments/trace/events/event.ts';
import { verdictsAt } from '../../../../../src/lab/model/verdicts.ts';
import type { LiveNodesView } from '../../../../../src/lab/model/view.ts';
import { parseLabMessage } from '../../../../../src/lab/real/tabs/messages.ts';
import { idOf, NAMES, TracedCluster, type Name, type VerdictTab } from './traced-cluster.ts';

type Step = readonly [Name, TraceDetail];

const leads = (term: number): TraceDetail => ({ kind: 'role', role: 'leader', term });
const commits = (to: number, term: number): TraceDetail => ({ kind: 'commit', from: to - 1, to, term });
const appends = (first: number, term: number, prevTerm: number): TraceDetail => ({
  kind: 'append',
  first,
  prevTerm,
  terms: [term],
  digests: [term],
});
const onAll = (detail: TraceDetail, names: readonly Name[] = NAMES): Step[] =>
  names.map((name) => [name, detail]);

const HEALTHY: readonly Step[] = [
  ['A', leads(1)],
  ...[1, 2, 3].flatMap((index) => [
    ...onAll(appends(index, 1, index === 1 ? 0 : 1)),
    ...onAll(commits(index, 1)),
  ]),
];
/** A commits entry 4 alone, and B is elected without it. The election is the first violation. */
const LOST_WRITE: readonly Step[] = [
  ['A', appends(4, 1, 1)],
  ['A', commits(4, 1)],
  ['B', leads(2)],
  ...onAll(appends(4, 2, 1), ['B', 'C']),
  ...onAll(commits(4, 2), ['B', 'C']),
];
const ELECTED_AT = new TracedCluster().time + 10 * (HEALTHY.length + 3);
const FIRST = { invariant: 'leader completeness', members: ['A', 'B'], index: 4, at: ELECTED_AT };

function play(steps: readonly Step[], cluster = new TracedCluster()): TracedCluster {
  for (const step of steps) cluster.record(...step);
  return cluster;
}

function idle(cluster: TracedCluster, blocks = 10, eventsEach = 1): void {
  for (const name of NAMES) cluster.nodes[name].idle(blocks, eventsEach);
}

function namesWith(verdict: string, { verdicts }: LiveNodesView): string[] {
  return verdicts.filter((one) => one.verdict === verdict).map(({ invariant }) => invariant);
}

/** Plays the steps while the tab is hidden, restarts its node and polls at random, and while the nodes restart. */
async function watchAtRandom(steps: readonly Step[], seed: number): Promise<VerdictTab> {
  const random = createRandom(seed);
  const oneIn = (count: number): boolean => nextInteger(random, 1, count) === 1;
  const cluster = new TracedCluster();
  for (const name of NAMES) cluster.nodes[name].isOld = oneIn(3);
  const tab = await cluster.openTab();
  for (const step of steps) {
    cluster.record(...step);
    if (oneIn(8)) idle(cluster);
    if (oneIn(20)) cluster.nodes[step[0]].restart();
    if (oneIn(10)) tab.restartNode();
    const polled = NAMES.filter(() => oneIn(2));
    if (oneIn(1 + (seed % 9))) await tab.poll(polled, oneIn(2) ? 1 : 80);
  }
  idle(cluster, 1);
  await tab.poll();
  return tab;
}

it('a tab finds the same first violation, whenever it watched', async () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const { view } = await watchAtRandom([...HEALTHY, ...LOST_WRITE], seed);
    expect(view.marks, `seed ${seed}`).toMatchObject(FIRST);
    expect(namesWith('violated', view), `seed ${seed}`).toEqual(['leaderCompleteness', 'stateMachineSafety']);
  }
});

it('a tab confirms the invariants of a healthy cluster, whenever it watched', async () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const { view } = await watchAtRandom(HEALTHY, seed);
    expect([view.marks, view.unchecked], `seed ${seed}`).toEqual([undefined, []]);
    expect(namesWith('holds', view), `seed ${seed}`).toContain('stateMachineSafety');
  }
});

it('no invariant holds while a member’s trace is unread, and the violation appears when it returns', async () => {
  const cluster = play(HEALTHY);
  const tab = await cluster.openTab();
  await tab.poll();
  expect(namesWith('holds', tab.view)).not.toEqual([]);
  tab.verdicts.loseSight();
  idle(play(LOST_WRITE, cluster));
  await tab.poll(['B', 'C']);
  expect([namesWith('holds', tab.view), tab.view.unchecked]).toEqual([[], expect.arrayContaining(['A'])]);
  cluster.nodes.A.answers = false;
  await tab.poll();
  expect(namesWith('holds', tab.view)).toEqual([]);
  cluster.nodes.A.answers = true;
  await tab.poll();
  expect([tab.view.marks, tab.view.unchecked]).toEqual([expect.objectContaining(FIRST), []]);
});

it('no invariant holds if a member has lost its unread trace in a reload', async () => {
  const cluster = play(HEALTHY);
  const tab = await cluster.openTab();
  await tab.poll();
  tab.verdicts.loseSight();
  play(LOST_WRITE, cluster).nodes.A.restart(false);
  await tab.poll();
  expect([namesWith('holds', tab.view), tab.view.unchecked]).toEqual([[], ['A']]);
});

it('no invariant holds if events are missing in the middle of a member’s trace', async () => {
  const cluster = play(HEALTHY);
  const tab = await cluster.openTab();
  await tab.poll();
  cluster.nodes.A.loseEventsOf(() => play(LOST_WRITE, cluster));
  idle(cluster);
  await tab.poll();
  expect([namesWith('holds', tab.view), tab.view.unchecked]).toEqual([[], ['A']]);
});

it('a tab that loses sight of one member names only that member as unchecked', async () => {
  const tab = await play(HEALTHY).openTab();
  await tab.poll();
  tab.verdicts.loseSight(idOf('B'));
  expect(tab.view.unchecked).toEqual(['B']);
});

it('a tab rejects a shared violation with an overlong text', async () => {
  const tab = await play([...HEALTHY, ...LOST_WRITE]).openTab();
  await tab.poll();
  const withText = (length: number) =>
    parseLabMessage({
      type: 'violations',
      violations: [{ ...tab.verdicts.shared[0], text: 'x'.repeat(length) }],
    });
  expect([withText(512)?.type, withText(513)]).toEqual(['violations', null]);
});

it('a correct cluster is not accused if an earlier leader’s trace arrives late', async () => {
  const cluster = play(HEALTHY);
  const tab = await cluster.openTab();
  await tab.poll();
  // B leads term 2 without entry 4. A commits it in term 3, and C learns that from a response, while still in term 1.
  play([...onAll(appends(4, 1, 1), ['A', 'C']), ['B', leads(2)], ['C', commits(4, 1)]], cluster);
  await tab.poll(['A', 'C']);
  await tab.poll();
  expect([namesWith('violated', tab.view), tab.view.unchecked]).toEqual([[], []]);
});

it('a follower’s commit binds the leaders that are elected after it', async () => {
  const tab = await play([...HEALTHY, ['C', appends(4, 1, 1)], ['C', commits(4, 1)]]).openTab();
  await tab.poll();
  tab.cluster.record('B', leads(2));
  await tab.poll();
  expect(tab.view.marks).toMatchObject({ invariant: 'leader completeness', members: ['C', 'B'] });
});

it.each([{ answers: false }, { isDamaged: true }])(
  'a tab that can never read a member’s trace still checks its new events: %o',
  async (fault) => {
    const cluster = play(HEALTHY);
    idle(cluster);
    Object.assign(cluster.nodes.A, fault);
    const tab = await cluster.openTab();
    for (let round = 0; round < 3; round += 1) await tab.poll();
    play(onAll(leads(5), ['A', 'B']), cluster);
    await tab.poll();
    expect(tab.view).toMatchObject({ marks: { invariant: 'election safety' }, unchecked: ['A'] });
    expect(namesWith('holds', tab.view)).toEqual([]);
  },
);

it('after the traces have dropped a violation, tabs learn it from each other and from their storage', async () => {
  const cluster = play([...HEALTHY, ...LOST_WRITE], new TracedCluster(4000));
  const witness = await cluster.openTab();
  const hidden = await cluster.openTab();
  witness.connect(hidden);
  await witness.poll();
  idle(cluster, 200);
  play(onAll(leads(5), ['A', 'B']), cluster);

  const late = await cluster.openTab();
  await late.poll();
  expect(late.view).toMatchObject({ marks: { invariant: 'election safety' }, unchecked: NAMES });
  late.connect(hidden);
  const reloaded = await cluster.openTab(hidden.storage);
  for (const { view } of [witness, hidden, late, reloaded]) {
    expect(view.marks).toMatchObject(FIRST);
    expect(namesWith('violated', view)).toEqual([
      'electionSafety',
      'leaderCompleteness',
      'stateMachineSafety',
    ]);
  }
  expect((await cluster.openTab(hidden.storage, 'another cluster')).view.marks).toBeUndefined();
});

it.each([
  ['is too long for one message', (lines: string) => lines, 60],
  ['has a line that the tab cannot parse', (lines: string) => lines.replace('"role"', '"unknown"'), 1],
])('a tab reads the stored trace if a poll’s response %s', async (_, carried, count) => {
  const cluster = play(HEALTHY);
  const tab = await cluster.openTab();
  await tab.poll();
  const entries = {
    prevTerm: 1,
    terms: Array<number>(100).fill(1),
    digests: Array<number>(100).fill(2 ** 30),
  };
  for (let at = 0; at < count; at += 1)
    play(onAll({ kind: 'append', first: 4 + 100 * at, ...entries }), cluster);
  play(
    [
      ['B', leads(2)],
      ['A', leads(2)],
    ],
    cluster,
  );
  await tab.poll(['B', 'C']);
  await tab.pollThroughPages('A', carried);
  expect([namesWith('violated', tab.view), tab.view.unchecked]).toEqual([['electionSafety'], []]);
});

it('an hour of idle events takes few reads', async () => {
  const cluster = play(HEALTHY, new TracedCluster(16_777_216));
  cluster.nodes.A.idle(100, 1000);
  const tab = await cluster.openTab();
  await tab.poll();
  expect(tab.view.unchecked).toEqual([]);
  expect(cluster.nodes.A.pagesRead).toBeLessThan(30);
});

it('a past moment has only the violations that had happened by then', async () => {
  const tab = await play([...HEALTHY, ...LOST_WRITE]).openTab();
  await tab.poll();
  const before = verdictsAt(tab.view, ELECTED_AT - 1);
  expect([before.marks, namesWith('violated', before)]).toEqual([undefined, []]);
  expect(namesWith('holds', before)).toContain('leaderCompleteness');
  const then = verdictsAt(tab.view, ELECTED_AT);
  expect([then.marks, namesWith('violated', then)]).toEqual([tab.view.marks, ['leaderCompleteness']]);
  tab.verdicts.loseSight();
  expect(namesWith('holds', verdictsAt(tab.view, ELECTED_AT - 1))).toEqual([]);
});
