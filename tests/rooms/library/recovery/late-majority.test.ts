// The missing voter returns while a tab is moving to a successor. The spies only make one step slow, as a large state would.
import { expect, it, onTestFinished, vi } from 'vitest';
import { ReplicaSweep } from '../../../../src/rooms/library/recovery/replica-sweep.ts';
import { Rollbacks } from '../../../../src/rooms/library/rollbacks/rollbacks.ts';
import { RoomHooks } from '../../../../src/rooms/library/worker/room-hooks.ts';
import { AppliedWrites } from '../../../../src/node/calls/applied-writes.ts';
import { UNRECEIVED_MUTANT } from '../../../support/interrupted/mutants.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

/** Opens the link in a new tab of the browser, and tells whether its data or a rollback has the key. */
async function reaches(tabs: SimTabs, { tab }: OpenTab, link: string, key: string): Promise<boolean> {
  tabs.invitation = link;
  const { cluster } = await tabs.open(tabs.openTab(tab.browser));
  await tabs.sleep(15_000);
  const saved = await Promise.all(
    (await cluster.rollbacks()).map(({ backup }) => tabs.time.holdFor(backup.text())),
  );
  const entry = await cluster.get(key, { consistency: 'local' });
  return entry !== null || saved.some((text) => text.includes(`"${key}"`));
}

it(
  'startAnew() keeps a write that is acknowledged after it has copied the state',
  inTabs(async (tabs) => {
    const [ada, bob] = await tabs.gather('ab');
    const link = bob.cluster.invitation;
    ada.tab.closeWithGoodbye();
    await tabs.until(() => bob.cluster.status.advice === 'start-anew');

    // oxlint-disable-next-line typescript/unbound-method -- called with its sweep below
    const { examine } = ReplicaSweep.prototype;
    const spy = vi.spyOn(ReplicaSweep.prototype, 'examine');
    onTestFinished(() => spy.mockRestore());
    spy.mockImplementationOnce(async function (this: ReplicaSweep, ...given) {
      await examine.apply(this, given);
      await tabs.open(ada.tab);
      await bob.cluster.put('late', '1');
      ada.tab.closeWithGoodbye();
    });
    await bob.cluster.startAnew().catch(() => undefined);
    await tabs.sleep(1000);
    bob.tab.closeWithGoodbye();
    expect(await reaches(tabs, bob, link, 'late')).toBe(true);
  }),
);

it.each(['stays open', 'is killed'])(
  'joinOtherSide() does not hide the writes of another tab that regains its quorum during the move, if the browser %s',
  (end) =>
    inTabs(async (tabs) => {
      const [ada, bob, second, cleo] = await tabs.gather('abbc');
      const link = bob.cluster.invitation;
      ada.tab.closeWithGoodbye();
      cleo.tab.closeWithGoodbye();
      bob.tab.closeWithGoodbye();
      second.tab.closeWithGoodbye();
      const founder = await tabs.open(cleo.tab);
      await tabs.until(() => founder.cluster.status.advice === 'start-anew');
      await founder.cluster.startAnew();
      tabs.invitation = link;
      const mover = await tabs.open(bob.tab);
      const stayer = await tabs.open(second.tab);
      await tabs.until(() => mover.cluster.status.advice === 'join-other-side');

      const spy = vi.spyOn(Rollbacks.prototype, 'carryTo');
      onTestFinished(() => spy.mockRestore());
      spy.mockImplementationOnce(async () => {
        await tabs.open(ada.tab);
        await tabs.until(() => stayer.cluster.status.phase === 'ready');
      });
      await mover.cluster.joinOtherSide();
      await tabs.sleep(30_000);
      await stayer.cluster.put('late', '1');
      await tabs.sleep(1000);
      for (const { tab } of [ada, mover, stayer]) tab.closeWithGoodbye();
      if (end === 'is killed') bob.tab.browser.onKilled(10_000);
      expect(await reaches(tabs, bob, link, 'late')).toBe(true);
    })(),
);

it.each([
  ['joinOtherSide() keeps', false],
  [`the mutant ${UNRECEIVED_MUTANT.name} hides`, true],
])('%s an acknowledged write whose entry has not reached the tab', (_, isMutant) =>
  inTabs(async (tabs) => {
    if (isMutant) onTestFinished(UNRECEIVED_MUTANT.patchTabs());
    // Only two browsers are open at a time, so that Ada stays the only voter and commits without Bob.
    const [ada, bob] = await tabs.gather('ab');
    const link = bob.cluster.invitation;
    bob.tab.closeWithGoodbye();
    const cleo = await tabs.open();
    await cleo.cluster.ready();
    await tabs.sleep(1000);
    cleo.tab.closeWithGoodbye();
    ada.tab.closeWithGoodbye();
    const creator = await tabs.open(cleo.tab);
    await tabs.until(() => creator.cluster.status.advice === 'start-anew');
    await creator.cluster.startAnew();
    const { cluster } = await tabs.open(bob.tab);
    await tabs.until(() => cluster.status.advice === 'join-other-side');

    // oxlint-disable-next-line typescript/unbound-method -- called with its object below
    const { intercept } = RoomHooks.prototype;
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(RoomHooks.prototype, 'intercept').mockImplementation(function (this: RoomHooks, message) {
      const hasWrite =
        'entries' in message &&
        message.entries.some(
          ({ payload }) => payload.kind === 'command' && Buffer.from(payload.command).includes('late-write'),
        );
      return hasWrite || intercept.call(this, message);
    });
    let writing: Promise<unknown> | undefined;
    vi.spyOn(ReplicaSweep.prototype, 'examine').mockImplementationOnce(async () => {
      await tabs.open(ada.tab);
      await cluster.ready();
      const hold = vi.spyOn(AppliedWrites.prototype, 'hold');
      writing = cluster.put('late-write', '1', { timeoutMs: 60_000 });
      await tabs.until(() => hold.mock.calls.length > 0);
      ada.tab.closeWithGoodbye();
    });
    await cluster.joinOtherSide().catch(() => undefined);
    expect(await writing).toHaveProperty('revision');
    vi.restoreAllMocks();
    bob.tab.closeWithGoodbye();
    await tabs.open(ada.tab);
    expect(await reaches(tabs, bob, link, 'late-write')).toBe(!isMutant);
  })(),
);

it(
  'a tab that regains its quorum undoes the redirect, even without localStorage',
  inTabs(async (tabs) => {
    const [ada, bob, second] = await tabs.gather('abb');
    const link = bob.cluster.invitation;
    const { localStorage } = bob.tab.browser;
    ada.tab.closeWithGoodbye();
    await tabs.until(() => bob.cluster.status.advice === 'start-anew');
    await bob.cluster.startAnew();
    bob.tab.closeWithGoodbye();
    localStorage.clear();
    localStorage.set = () => localStorage;
    await tabs.open(ada.tab);
    await second.cluster.put('late', '1');
    await tabs.sleep(1000);
    second.tab.closeWithGoodbye();
    expect(await reaches(tabs, bob, link, 'late')).toBe(true);
  }),
);

it.each(['was open', 'opens'])(
  'without localStorage, startAnew() does not hide the write of a tab that %s during the move',
  (when) =>
    inTabs(async (tabs) => {
      const [ada, bob, second] = await tabs.gather('abb');
      const link = bob.cluster.invitation;
      const { localStorage } = bob.tab.browser;
      localStorage.clear();
      localStorage.set = () => localStorage;
      if (when === 'opens') second.tab.closeWithGoodbye();
      ada.tab.closeWithGoodbye();
      await tabs.until(() => bob.cluster.status.advice === 'start-anew');

      const spy = vi.spyOn(Rollbacks.prototype, 'carryTo');
      onTestFinished(() => spy.mockRestore());
      spy.mockImplementationOnce(async () => {
        await tabs.open(ada.tab);
        const { cluster } = when === 'opens' ? await tabs.open(second.tab) : second;
        await cluster.put('late', '1');
        if (when === 'was open') await cluster.close();
        await tabs.sleep(1000);
      });
      await bob.cluster.startAnew();
      for (const { tab } of [bob, second]) tab.closeWithGoodbye();
      expect(await reaches(tabs, bob, link, 'late')).toBe(true);
    })(),
);

it(
  'without localStorage, the only tab of a browser still redirects the old link',
  inTabs(async (tabs) => {
    const [ada, bob] = await tabs.gather('ab');
    const { localStorage } = bob.tab.browser;
    localStorage.set = () => localStorage;
    ada.tab.closeWithGoodbye();
    await tabs.until(() => bob.cluster.status.advice === 'start-anew');
    await bob.cluster.startAnew();
    expect(await bob.tab.listClusters({ app: 'test' })).toHaveLength(1);
  }),
);
