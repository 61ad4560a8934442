import { expect, it } from 'vitest';
import { add, openWith } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const APP = { version: 1, actions: { add } };
const CUT_MS = 30_000;

function relayedTab(tabs: SimTabs) {
  const tab = tabs.openTab();
  tabs.links.paths.blockDirect(tab.browser);
  return tab;
}

/** Members and a guest that reach each other only through the server. The first member leads. */
async function relayedRoom(tabs: SimTabs, count: number) {
  const members = [];
  while (members.length < count) {
    members.push(await openWith(tabs, APP, relayedTab(tabs)));
    await tabs.sleep(4000);
  }
  const link = await members[0]?.cluster.invite({ actions: ['add'], presence: ['people'] });
  const visitor = await visitWith(tabs, link ?? '', APP, relayedTab(tabs));
  return [...members, { ...visitor, cluster: visitor.guest }];
}

it.each(
  gateSample(1, [
    { members: 2, apartMs: 3000 },
    { members: 3, apartMs: 3000 },
    { members: 3, apartMs: 0 },
  ]),
)(
  'no tab is disrupted if a proxy drops the sockets of $members members and a guest, $apartMs ms apart',
  (given) =>
    inTabs(
      async (tabs) => {
        const all = await relayedRoom(tabs, given.members);
        const presences = all.map(({ cluster }) => cluster.presence('people'));
        await Promise.all(presences.map((presence, at) => presence.set(at)));
        await tabs.sleep(15_000);
        const noticed = new Set<string>();
        for (const [at, { cluster }] of all.entries())
          cluster.addEventListener('change', () => {
            const { message } = cluster.status;
            if (message !== null) noticed.add(`${at}: ${message}`);
          });
        for (const [at, presence] of presences.entries())
          presence.subscribe(({ entries }) => entries.length < all.length && noticed.add(`${at}: absence`));

        const endsAt = tabs.time.now + 3 * CUT_MS;
        for (let round = 0; round < 3; round += 1)
          for (const [at, { tab }] of all.entries())
            tabs.time.after(round * CUT_MS + at * given.apartMs, () => tabs.links.reset(tab.page, 'server'));
        const longestMs = await Promise.all(
          all.map(async ({ run }, at) => {
            let most = 0;
            while (tabs.time.now < endsAt) {
              const start = tabs.time.now;
              await run('add', `count/${at}`);
              most = Math.max(most, tabs.time.now - start);
              await tabs.sleep(200);
            }
            return most;
          }),
        );
        expect([[...noticed], all.flatMap(({ tab }) => tab.notices)]).toEqual([[], []]);
        expect(Math.max(...longestMs)).toBeLessThan(1500);
      },
      { networkMs: [25, 25] },
    )(),
);
