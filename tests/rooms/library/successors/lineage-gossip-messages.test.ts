import { expect, test } from 'vitest';
import { NO_BASE } from '../../../../src/rooms/library/successors/lineage.ts';
import { Survivors } from '../../../../src/rooms/library/successors/survivors.ts';
import { BASE, fakeRun, fingerprintOf, NEXT, OLD, OWN } from './support.ts';

const NEWS = { type: 'successor', secret: NEXT, base: BASE, isLive: false } as const;
const FORK = { type: 'fork' } as const;
const FROM = { secret: NEXT, generation: 1, fingerprint: fingerprintOf('next', 20) };

function gossiping() {
  const tab = fakeRun();
  tab.mesh.pages.set('peer', {}).set('announcer', { state: 'closed' });
  const survivors = new Survivors(tab.deps);
  const { gossip, forks } = survivors;
  const hear = survivors.onMessage.bind(survivors, 'announcer');
  return { ...tab, survivors, gossip, forks, hear, sent: () => tab.mesh.sentTo('peer') };
}
type Arrange = (tab: ReturnType<typeof gossiping>) => void;

test('a room without a lineage sends nothing', () => {
  const { gossip, sent } = gossiping();
  gossip.onChange();
  gossip.onGreeted('peer');
  expect(sent()).toEqual([]);
});

test.each<[string, Arrange, object]>([
  [
    'a fork report',
    ({ lineage }) => lineage.reportFork('started-anew'),
    { record: { kind: 'started-anew' } },
  ],
  ['a predecessor', ({ lineage }) => lineage.setPredecessor(OLD, BASE), { predecessors: [{ secret: OLD }] }],
  ['an open side', ({ forks }) => forks.onOtherOrigin(), { otherSide: { kind: 'restored-backup' } }],
])('%s is sent once to each page, including later ones', async (_, arrange, message) => {
  const tab = gossiping();
  arrange(tab);
  tab.gossip.onChange();
  await tab.clock.pass(10);
  tab.gossip.onChange();
  tab.gossip.onGreeted('late');
  expect(tab.sent()).toMatchObject([message]);
  expect(tab.mesh.sentTo('late')).toMatchObject([message]);
});

test('a newly detected fork is broadcast in the same update', () => {
  const { survivors, forks, sent } = gossiping();
  forks.onOtherOrigin();
  survivors.onChange();
  expect(sent()).toMatchObject([{ record: { kind: 'restored-backup' } }]);
});

test('peers learn that the other side has closed', async () => {
  const { clock, gossip, forks, sent } = gossiping();
  forks.onOtherOrigin();
  gossip.onChange();
  await clock.pass(60_000);
  gossip.onChange();
  expect(sent().at(-1)).toMatchObject({ otherSide: null });
});

test('a new page gets the successor as second-hand news', () => {
  const { gossip, lineage, sent } = gossiping();
  lineage.setSuccessor(NEWS);
  gossip.onGreeted('peer');
  expect(sent()).toEqual([NEWS]);
});

test('a tab adopts a peer’s lineage, but never becomes its own predecessor', () => {
  const { hear, lineage, forks } = gossiping();
  const record = { stamp: 1, kind: 'started-anew', leftMs: 5 } as const;
  const otherSide = { kind: 'started-anew', cluster: null, prevails: false } as const;
  const predecessors = [OWN, OLD].map((secret) => ({ secret, base: null, leftMs: 5 }));
  hear({ type: 'lineage', record, predecessors, otherSide, weight: '' });
  expect(lineage).toMatchObject({ record, predecessors: [{ secret: OLD }] });
  expect(forks.otherSide).toEqual(otherSide);
});

test('an announcement of a fork opens a side, and leaves the report unchanged', () => {
  const { hear, forks, lineage } = gossiping();
  hear({ ...FORK, from: FROM });
  expect(forks.sides.all).toEqual([{ ...FROM, base: NO_BASE, isSuccessor: false }]);
  expect(lineage.isForked).toBe(false);
});

test('an announcement of a successor opens a side', () => {
  const { hear, forks } = gossiping();
  hear({ ...NEWS, ...FROM, isLive: true });
  expect(forks.sides.all).toEqual([{ ...FROM, base: BASE, isSuccessor: true }]);
});

test('second-hand news opens no side', () => {
  const { hear, forks } = gossiping();
  hear(NEWS);
  expect(forks.sides.all).toEqual([]);
});

test.each<[string, Arrange]>([
  ['successor', ({ lineage }) => lineage.setSuccessor(NEWS)],
  ['fork', ({ lineage }) => lineage.setTwin(NEXT)],
])('news of the known %s is not forwarded', (_, arrange) => {
  const tab = gossiping();
  arrange(tab);
  tab.hear({ ...NEWS, isLive: true });
  expect(tab.sent()).toEqual([]);
});

test('a successor that had no leader is accepted again only first-hand', () => {
  const { hear, lineage } = gossiping();
  lineage.setFailed(NEXT, 'no-leader');
  hear(NEWS);
  expect(lineage.successor).toBeNull();
  hear({ ...NEWS, isLive: true });
  expect(lineage.successor).toEqual({ secret: NEXT, base: BASE });
});

test.each([
  [1000, 10_000],
  [4000, 20_000],
])('with an election timeout of %i ms, news is not repeated for %i ms', async (electionTimeoutMs, echoMs) => {
  const { clock, hear, lineage, setStatus, sent } = gossiping();
  setStatus({ voting: { electionTimeoutMs } });
  const hearAfter = async (delayMs: number) => {
    await clock.pass(delayMs);
    lineage.setSuccessor(null);
    hear(NEWS);
  };
  await hearAfter(5);
  await hearAfter(echoMs);
  expect(sent()).toEqual([NEWS]);
  await hearAfter(1);
  expect(sent()).toEqual([NEWS, NEWS]);
});
