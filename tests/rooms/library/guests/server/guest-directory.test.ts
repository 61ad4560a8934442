import { expect, test } from 'vitest';
import { partsOf } from '../../../../sim/workload/tab-parts.ts';
import { add, openWith } from '../../../../support/sim-actions.ts';
import { visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const RULES = { version: 1, actions: { add } };

test.each([
  ['with its path', 2000],
  ['alone', 35_000],
])('another member stops listing a departed guest even if the notification is lost %s', (how, withinMs) =>
  inTabs(async (tabs) => {
    const host = await openWith(tabs, RULES);
    const guest = await visitWith(tabs, await host.cluster.invite({ actions: ['add'] }), RULES);
    await guest.run('add', 'n');
    const other = await openWith(tabs, RULES);
    const listed = async () => (await other.cluster.invitations())[0]?.guests.length;
    await tabs.sleep(3000);

    const { topics } = partsOf(host.cluster);
    topics.transmit = () => undefined;
    guest.tab.closeWithGoodbye();
    await tabs.sleep(500);
    Reflect.deleteProperty(topics, 'transmit');
    expect(await listed()).toBe(1);
    if (how === 'with its path') tabs.links.reset(host.tab.page, 'direct');
    await tabs.sleep(withinMs);
    expect(await listed()).toBe(0);
  })(),
);
