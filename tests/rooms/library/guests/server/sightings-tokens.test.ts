import { expect, test, vi } from 'vitest';
import { Sightings } from '../../../../../src/rooms/library/guests/server/sightings.ts';
import { settle } from './fake-data.ts';
import { fakeMember } from './fake-member.ts';

/** The sightings of a room that has replaced `ancestors`, oldest first. */
function open(secret = 'new', ancestors = ['old']) {
  const member = fakeMember();
  const { tab, run, sharedClock, network } = member;
  tab.supervisor.keys.secret = secret;
  run.lineage.ancestors = () => ancestors.map((each) => ({ secret: each }));
  return { ...member, sightings: new Sightings({ tab, sharedClock, digest: network.digest } as never) };
}

const tokenOf = async (secret: string, ancestors: string[] = []) =>
  (await open(secret, ancestors).sightings.issue()).token;

test('the keys of each room are derived only once', async () => {
  const { sightings, platform } = open();
  await sightings.issue();
  await sightings.issue();
  expect(platform.deriveKeys).toHaveBeenCalledTimes(1);
});

test.each([
  ['the same room', () => tokenOf('new', ['old'])],
  ['an unrelated room', () => tokenOf('unrelated')],
  ['an altered time', async () => (await tokenOf('old')).replace('.1000.', '.1001.')],
  ['another format', () => Promise.resolve('token')],
])('a token with %s proves no fork', async (_, create) => {
  const { sightings, forks } = open();
  await sightings.examine(await create());
  expect(forks.onSighting).not.toHaveBeenCalled();
});

test.each([
  { secret: 'old', agoMs: 500, reports: [] },
  { secret: 'old', agoMs: 501, reports: [[1000]] },
  { secret: 'other', agoMs: 0, reports: [[1000]] },
])(
  'a sighting of the old room 500 ms ago reports $reports if tabs left $secret $agoMs ms ago',
  async ({ secret, agoMs, reports }) => {
    const { sightings, forks, run, clock } = open();
    run.lineage.moves = [{ secret, agoMs }];
    clock.skip(500);
    await sightings.examine(await tokenOf('old'));
    expect(forks.onSighting.mock.calls).toEqual(reports);
  },
);

test.each([
  { ms: 10_000, status: { appliedIndex: 2 }, renewals: 1 },
  { ms: 9999, status: { appliedIndex: 2 }, renewals: 0 },
  { ms: 10_000, status: { appliedIndex: 1 }, renewals: 0 },
  { ms: 10_000, status: { appliedIndex: 2, hasQuorum: false }, renewals: 0 },
])('a sighting is renewed $renewals times after $ms ms with $status', async ({ ms, status, renewals }) => {
  const { sightings, report, clock } = open();
  const send = vi.fn();
  await report({ appliedIndex: 1 });
  sightings.renew(send);
  clock.skip(ms);
  await report(status);
  sightings.renew(send);
  await settle();
  expect(send).toHaveBeenCalledTimes(1 + renewals);
});
