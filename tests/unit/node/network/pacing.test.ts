import { expect, it } from 'vitest';
import { awaitedLinks, isLagging, type Link } from '../../../../src/node/network/pacing.ts';
import { command, CoreCluster, id } from '../../../support/core-cluster.ts';

const READY = {
  hasFlowControl: true,
  isCongested: true,
  isStalled: false,
  isReachable: true,
  roundTripMs: 40,
  windowBytes: 10_000,
  backlogBytes: 0,
  bytesInFlight: 0,
};
const CLEAR = { ...READY, isCongested: false };
const BEHIND = { ...READY, backlogBytes: 1 };
type FakeLink = typeof READY;

/** A leader A with the voter B, and with the learner C, which last made a call `idleMs` ago. */
function leaderWith(links: Record<string, FakeLink>, idleMs = 21_000) {
  const cluster = CoreCluster.ledByA('AB', 'C');
  const raft = cluster.raft('A');
  Object.assign(raft.leadership?.progress.get(id('C')) ?? {}, { askedAtTick: raft.ticks - idleMs / 50 });
  const byId = new Map(Object.entries(links).map(([name, link]) => [id(name), link]));
  const deps = {
    raft,
    pinger: {
      typicalMs: (member) => byId.get(member)?.roundTripMs ?? 0,
      isReachable: (member) => byId.get(member)?.isReachable === true,
    },
    linkTo: (member) => byId.get(member) as Link | undefined,
  } satisfies Parameters<typeof awaitedLinks>[0];
  return { deps, awaited: () => awaitedLinks(deps, ({ backlogBytes }) => backlogBytes === 0) };
}

it.each([
  ['waits for no link if all are ready', READY, READY, 0],
  ['waits for an idle learner that shares a full uplink', READY, BEHIND, 1],
  ['waits for a somewhat slower idle learner', { ...READY, windowBytes: 100_000 }, BEHIND, 1],
  ['does not wait for a much slower idle learner', { ...READY, windowBytes: 110_000 }, BEHIND, 0],
  ['does not wait for an idle learner if a remote link is ready and not congested', CLEAR, BEHIND, 0],
  ['waits for all links if none is ready', { ...CLEAR, backlogBytes: 1 }, BEHIND, 2],
  ['waits for an idle learner if the fast link may be local', { ...CLEAR, roundTripMs: 20 }, BEHIND, 1],
  ['waits for an idle learner if the fast link has no acks', { ...CLEAR, hasFlowControl: false }, BEHIND, 1],
  ['waits for a voter, however fast another link is', BEHIND, { ...CLEAR, windowBytes: 2_000_000 }, 1],
  ['does not wait for an unreachable member', { ...BEHIND, isReachable: false }, READY, 0],
  ['does not wait for a stalled link', { ...BEHIND, isStalled: true }, READY, 0],
])('a write %s', (_, voter, learner, count) => {
  expect(leaderWith({ B: voter, C: learner }).awaited()).toHaveLength(count);
});

it('a write waits for a learner that has made a call recently, however fast another link is', () => {
  expect(leaderWith({ B: { ...CLEAR, windowBytes: 2_000_000 }, C: BEHIND }, 19_000).awaited()).toEqual([
    [BEHIND, id('C')],
  ]);
});

it.each([
  [READY, 20_000],
  [{ ...READY, backlogBytes: 3000, bytesInFlight: 4000 }, 13_000],
  [{ ...READY, bytesInFlight: 50_000 }, 10_000],
])('the lag limit for %o allows %i more bytes', (link, bytes) => {
  const { deps } = leaderWith({ B: link });
  const lagsWith = (more: number) => isLagging(deps, link as unknown as Link, id('B'), more);
  expect([lagsWith(bytes), lagsWith(bytes + 1)]).toEqual([false, true]);
});

it('unsent entries count towards the lag, unless the core is batching them for an uncongested link', () => {
  const cluster = CoreCluster.ledByA('AB', 'JKL');
  const raft = cluster.raft('A');
  Object.assign(raft.options, { retainedEntries: 100 });
  const progressOf = (name: string) => raft.leadership?.progress.get(id(name)) ?? expect.unreachable();
  cluster.input('A', { type: 'request', request: 1, operation: command(1) });
  for (const name of 'BL')
    Object.assign(progressOf(name), {
      nextIndex: raft.log.lastIndex,
      isCaughtUp: true,
      state: 'replicate',
      suppliedAtTick: raft.ticks,
    });
  const lags = (name: string, link: FakeLink, bytes: number) =>
    isLagging({ ...leaderWith({}).deps, raft }, link as unknown as Link, id(name), bytes);
  expect([lags('B', CLEAR, 20_000), lags('L', READY, 20_000), lags('L', CLEAR, 20_000)]).toEqual([
    true,
    true,
    false,
  ]);
});
