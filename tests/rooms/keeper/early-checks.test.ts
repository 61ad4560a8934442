import { expect, test } from 'vitest';
import { sleep } from '../../../src/shared/base/clock.ts';
import { KeptRoom } from '../../../src/rooms/keeper/kept-room.ts';
import { TrialSlots } from '../../../src/rooms/keeper/trial.ts';
import { keptRoomRig, LINK, openRoom } from '../../support/kept-room.ts';

/** Regular checks are an hour apart. As in a real page, a poll waits until `show` changes something. */
async function start(slots = new TrialSlots()) {
  const { deps, page, pass } = keptRoomRig();
  const stateOf = ({ newerRequests = 0, highestVersion = 1 }) => ({
    ...openRoom({ actions: { version: 1, highestVersion } }, 'some'),
    newerRequests,
  });
  let state = stateOf({});
  let wake = (): void => undefined;
  page.poll.mockImplementation(async (waitMs) => {
    await Promise.race([sleep(deps.clock, waitMs), new Promise<void>((resolve) => (wake = resolve))]);
    return state;
  });
  void new KeptRoom({ ...deps, deployEveryMs: 3_600_000 }, slots).run();
  await pass(25_000);
  const show = (changes: Parameters<typeof stateOf>[0]): void => {
    state = stateOf(changes);
    wake();
  };
  return { page, pass, show, check: deps.deploys.findNewCode };
}

test('one request from a newer guest starts a deploy trial within four seconds', async () => {
  const { page, pass, show, check } = await start();
  expect(check).not.toHaveBeenCalled();
  check.mockResolvedValueOnce(null).mockResolvedValue(['new']);
  show({ newerRequests: 1 });
  await pass(1750);
  expect(check).toHaveBeenCalledOnce();
  await pass(2250);
  expect(page.load).toHaveBeenLastCalledWith(LINK, 'trial');
});

test('a member on a newer version triggers one round of deploy checks', async () => {
  const { pass, show, check } = await start(new TrialSlots(0));
  show({ highestVersion: 2 });
  await pass(60_000);
  expect(check).toHaveBeenCalledTimes(2);
});

test('constant requests without a deploy cause two checks in 15 seconds, and no trial', async () => {
  const { page, pass, show, check } = await start();
  for (let newerRequests = 1; newerRequests < 60; newerRequests += 1) {
    show({ newerRequests });
    await pass(1000);
  }
  expect(check).toHaveBeenCalledTimes(8);
  // The last requests have queued one more round.
  await pass(60_000);
  expect(check).toHaveBeenCalledTimes(10);
  expect(page.poll).toHaveBeenLastCalledWith(10_000);
  expect(page.load).toHaveBeenCalledOnce();
});
