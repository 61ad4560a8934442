import { expect, test } from 'vitest';
import { catchUp, fetchSuccessor } from '../../../../src/rooms/library/recovery/fetch-successor.ts';
import { NO_BASE } from '../../../../src/rooms/library/successors/lineage.ts';
import { BASE, fingerprintOf, keysOf, NEXT, OWN, TWIN } from '../successors/support.ts';
import { fakeTab, sideOf, type FakeHandle, type FakeTab } from './support.ts';

type Adjust = (run: FakeHandle, tab: FakeTab) => unknown;

/** Each argument adjusts one run in the successor, which has no quorum. Later runs are healthy. */
function fetching(...adjustments: Adjust[]) {
  const tab = fakeTab();
  for (const adjust of adjustments)
    tab.nextRuns.push((run) => {
      run.setStatus({ hasQuorum: false });
      adjust(run, tab);
    });
  return {
    ...tab,
    fetch: (dropsWrites = false) => tab.clock.finish(fetchSuccessor(tab.deps, NEXT, dropsWrites)),
  };
}

const forked: Adjust = (run) => run.setStatus({ copies: { isForked: true } });
const outdated: Adjust = (run) => Object.assign(run, { isOutdated: true, stoppedReason: 'Outdated.' });
const replaced: Adjust = (run) => {
  run.destination = { secret: TWIN, base: BASE };
  run.survivors.forks.otherSide = sideOf('started-anew', run.destination);
};

test('the second node joins the successor, and never creates a cluster or restarts', async () => {
  const { createRun, steps, fetch } = fetching();
  expect((await fetch())?.keys).toEqual(keysOf(NEXT));
  expect(steps).toEqual(['start next', 'read next']);
  const options = createRun.mock.lastCall?.[0];
  expect(options).toMatchObject({
    bootstrap: false,
    isSameMember: false,
    preferredMember: null,
    initialState: null,
  });
  expect(options?.onStopped({ reason: 'Crashed.' } as never)).toEqual({
    reason: 'Crashed.',
    isRestarting: false,
  });
});

test('catching up is a linearizable read with time for an election', async () => {
  const { clock, run, handle } = fakeTab();
  expect(await clock.finish(catchUp(handle))).toBe(true);
  expect(run.operations.call).toHaveBeenCalledWith(
    { method: 'items', of: [], consistency: 'linearizable' },
    18_000,
  );
});

test.each<[number, string, Adjust]>([
  [15_100, 'there is no leader', () => undefined],
  [15_100, 'the node is never admitted', (run) => run.setStatus({ hasQuorum: true, role: 'joining' })],
  [120_100, 'a leader may still be found', (run) => (run.mayFindLeader = true)],
  [120_100, 'only the second node lacks the server', (run) => (run.signaling.state = 'connecting')],
  [
    15_100,
    'the device is offline',
    (run, tab) => {
      for (const each of [run, tab.run]) each.signaling.state = 'connecting';
    },
  ],
  [
    145_100,
    'a download stops at 130 seconds',
    (run, { clock }) => {
      run.setStatus({ arriving: {} });
      clock.after(130_050, () => run.setStatus({ arriving: undefined }));
    },
  ],
  [
    33_100,
    'the read fails at 18 seconds',
    (run, { clock }) => {
      run.setStatus({ hasQuorum: true });
      run.operations.call.mockReturnValue(clock.delay(18_000, { outcome: 'failed' }));
      clock.after(50, () => run.setStatus({ hasQuorum: false }));
    },
  ],
])('the search ends after %i ms if %s', async (durationMs, _, adjust) => {
  const { clock, fetch } = fetching(adjust);
  expect(await fetch()).toBeNull();
  expect(clock.now()).toBe(durationMs);
});

test('a closing tab does not wait for the read', async () => {
  const { clock, run, fetch } = fetching((second, tab) => {
    second.setStatus({ hasQuorum: true });
    second.operations.call.mockReturnValue(tab.clock.delay(10_000, { outcome: 'ok' }));
  });
  clock.after(50, () => (run.isRunning = false));
  await expect(fetch()).rejects.toThrow('node has ended');
  expect(clock.now()).toBeLessThanOrEqual(200);
});

test.each([
  ['deletes an empty replica', { lastIndex: 0, leader: null }, 'wipe next'],
  ['keeps a replica with entries', { lastIndex: 1, leader: null }, 'end next'],
  ['keeps a member that a leader may have admitted', { lastIndex: 0, leader: 'A' }, 'end next'],
])('a failed search %s', async (_, status, last) => {
  const { steps, fetch } = fetching((run) => run.setStatus(status));
  await fetch();
  expect(steps).toEqual(['start next', last]);
});

test.each([0, 500])(
  'an open successor of the successor is followed once no leader can be found (%i ms)',
  async (delayMs) => {
    const { clock, fetch } = fetching((run, tab) => {
      replaced(run, tab);
      run.mayFindLeader = true;
      tab.clock.after(delayMs, () => (run.mayFindLeader = false));
    });
    expect((await fetch())?.keys.secret).toBe(TWIN);
    expect(clock.now()).toBe(delayMs);
  },
);

test('a chain is followed for at most eight generations', async () => {
  const { createRun, fetch } = fetching(...Array<Adjust>(8).fill(replaced));
  expect(await fetch()).toBeNull();
  expect(createRun).toHaveBeenCalledTimes(8);
});

test.each([
  ['the tab’s own cluster', { secret: OWN, base: BASE }],
  ['a cluster with an empty base', { secret: TWIN, base: NO_BASE }],
])('a chain is not followed to %s', async (_, destination) => {
  expect(await fetching((run) => (run.destination = destination)).fetch()).toBeNull();
});

test.each<[string, Adjust, 'save' | 'drop']>([
  ['removed', (run) => run.setStatus({ removed: true }), 'save'],
  ['outdated', outdated, 'save'],
  ['forked', forked, 'drop'],
])(
  'an old replica that is %s is compared with the tab’s own, and then replaced',
  async (_, adjust, ownWrites) => {
    const examined: FakeHandle[] = [];
    const { run, steps, fetch } = fetching((second, tab) => {
      examined.push(second);
      adjust(second, tab);
    });
    await fetch(ownWrites === 'drop');
    expect(steps).toEqual(['start next', 'examine next', 'wipe next', 'start next', 'read next']);
    expect(examined[0]?.node.discardOwn).toHaveBeenCalledWith({
      ...run.replica.target,
      survivor: fingerprintOf(OWN, 5),
      ownWrites,
    });
  },
);

test('agreeing to drop writes does not delete a replica that merely lacks a leader', async () => {
  const { steps, fetch } = fetching(() => undefined);
  await fetch(true);
  expect(steps).toEqual(['start next', 'end next']);
});

test('a forked replica is kept, and fails the call at once, unless writes may be dropped', async () => {
  const { clock, steps, fetch } = fetching(forked);
  await expect(fetch()).rejects.toMatchObject({ code: 'newer-copy' });
  expect(steps).toEqual(['start next', 'end next']);
  expect(clock.now()).toBe(0);
});

test('an obsolete replica is kept if its rollback does not fit', async () => {
  const { steps, fetch } = fetching((run, tab) => {
    outdated(run, tab);
    run.node.discardOwn.mockResolvedValue('no-space');
  });
  await expect(fetch()).rejects.toMatchObject({ code: 'too-large' });
  expect(steps).toEqual(['start next', 'end next']);
});

test('a corrupt replica is kept, and another member is tried', async () => {
  const { createRun, steps, fetch } = fetching((run) =>
    Object.assign(run, { stopCode: 'corrupt', stoppedReason: 'Stopped.' }),
  );
  await fetch();
  expect(steps).toEqual(['start next', 'end next', 'start next', 'read next']);
  expect(createRun.mock.lastCall?.[0].unreadableMembers).toEqual(['next-member']);
});

test.each([
  ['crashes', {}],
  ['finds a new member corrupt', { stopCode: 'corrupt', isNewMember: true }],
  ['finds corruption before it has a member', { stopCode: 'corrupt', memberId: null }],
])('the call fails at once if the second node %s', async (_, changes) => {
  const { clock, fetch } = fetching((run) => Object.assign(run, changes, { stoppedReason: 'Stopped.' }));
  await expect(fetch()).rejects.toThrow('Stopped.');
  expect(clock.now()).toBe(0);
});
