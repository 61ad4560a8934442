import { expect, test, vi } from 'vitest';
import { CreatorElection } from '../../../../src/rooms/library/successors/creator-election.ts';

/** The tab `m` has no quorum, and no other tab to ask. */
function lonelyTab() {
  const time = { now: 0 };
  const send = vi.fn<(page: string, message: { isAhead?: boolean }) => boolean>(() => true);
  const mesh = { self: 'm', peers: () => [], connectedPages: () => [], hasGreeted: () => true, send };
  const run = {
    status: {
      hasQuorum: false,
      members: [
        { id: 'm', kind: 'voter', reachable: true },
        { id: 'gone', kind: 'voter', reachable: false },
      ],
    },
    isRunning: true,
    signaling: { state: 'connected' },
    destination: null,
    lineage: { hasFailed: () => false },
    refresh: () => Promise.resolve(),
    bootstrapState: () => Promise.resolve(null),
    until: () => Promise.resolve(true),
  };
  const election = new CreatorElection({ clock: { now: () => time.now }, mesh, run } as never, null as never);
  const isAheadOf = async (page: string) => {
    send.mockClear();
    election.onMessage(page, { type: 'survey' });
    await vi.waitFor(() => expect(send).toHaveBeenCalled());
    return send.mock.calls[0]?.[1].isAhead;
  };
  return { election, run, time, isAheadOf };
}

test('a tab that has started creating the successor outranks all other candidates until it gives up', async () => {
  const { election, time, isAheadOf } = lonelyTab();
  time.now = 5000;
  await election.agree(() => false, true);
  expect([await isAheadOf('a'), await isAheadOf('z')]).toEqual([true, true]);
  election.giveUp();
  expect(await isAheadOf('z')).toBe(false);
});

test('a tab joins a successor that it discovers while reading its own replica', async () => {
  const { election, run, time } = lonelyTab();
  const successor = { secret: 'other', base: null };
  run.bootstrapState = () => {
    Object.assign(run, { destination: successor });
    return Promise.resolve(null);
  };
  time.now = 5000;
  expect(await election.agree(() => false, true)).toBe(successor);
});
