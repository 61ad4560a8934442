import { expect, it } from 'vitest';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const LIMITS = { limits: { maxMembers: 9, maxChildren: 8 } };

/** ICE gives up on a tab that has crashed within this time. */
const ICE_MS = 21_000;
/** A learner does not know who is absent, so it proposes its observer to a full cluster only this often. */
const PROPOSAL_PAUSE_MS = 10_000;

const rolesOf = (all: readonly OpenTab[]) => all.map(({ cluster }) => cluster.status.role);

async function openReady(tabs: SimTabs, count: number): Promise<OpenTab[]> {
  const all = await Promise.all(Array.from({ length: count }, () => tabs.open()));
  await Promise.all(all.map(({ cluster }) => cluster.ready()));
  await tabs.sleep(1000);
  return all;
}

it.each(gateSample(1, [1, 3, 4]))(
  'absent members are removed to admit tabs that join at the same time (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        await tabs.openThree();
        for (const { tab } of await openReady(tabs, 6)) tab.close();
        await tabs.sleep(ICE_MS);
        const newcomers = await openReady(tabs, 6);
        await tabs.sleep(PROPOSAL_PAUSE_MS + 2000);
        expect(rolesOf(newcomers)).toEqual(Array(6).fill('learner'));
      },
      { ...LIMITS, seed },
    )(),
);

it(
  'an observer that has left does not block the next one from taking a free member slot',
  inTabs(
    async (tabs) => {
      await tabs.open();
      const [learner] = await tabs.gather('A');
      const observers = await tabs.gather('ABC');
      expect(rolesOf(observers)).toEqual(Array(3).fill('observer'));
      const [first, second, last] = observers;
      for (const { tab } of [first, second, learner]) tab.close();
      await tabs.sleep(ICE_MS + 4000);
      expect(rolesOf([last])).toEqual(['learner']);
    },
    { limits: { maxMembers: 2, maxChildren: 8 } },
  ),
);
