import { expect, it } from 'vitest';
import { inTabs } from '../../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };

it(
  'a deletion empties the views of exactly the closed rooms that it covers',
  inTabs(async (tabs) => {
    const tab = tabs.openTab();
    const other = tabs.openTab(tab.browser);
    const rooms = [];
    const shown: number[] = [];
    for (const app of ['test', 'test', 'other']) {
      const room = await tab.createCluster({ ...APP, app });
      const at: number = rooms.length;
      await room.put('diary', 'private');
      const view = room.live({ prefix: '' });
      view.subscribe(({ entries }) => (shown[at] = entries.length));
      await tabs.until(() => shown[at] === 1);
      await room.close();
      rooms.push({ invitation: room.invitation, view });
    }
    expect(tab.listeners).toBe(1);
    await other.deleteCluster({ ...APP, invitation: rooms[0]?.invitation ?? '' });
    expect(shown).toEqual([0, 1, 1]);
    await other.deleteAllClusters(APP);
    expect(shown).toEqual([0, 0, 1]);
    await other.deleteAllClusters({ app: 'other' });
    expect([rooms.flatMap(({ view }) => view.getSnapshot().entries), tab.listeners]).toEqual([[], 0]);
  }),
);

it(
  'a sign-out empties the views of a closed guest in another tab',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    await cluster.put('diary', 'private');
    const options = { ...APP, invitation: await cluster.invite({ read: [''] }) };
    const tab = tabs.openTab();
    const guest = await tab.openGuest(options);
    const view = guest.live({ prefix: '' });
    await tabs.until(() => view.getSnapshot().entries.length === 1);
    await guest.close();
    await (await tabs.openTab(tab.browser).openGuest(options)).forget();
    await tabs.sleep(10);
    expect(view.getSnapshot().entries).toEqual([]);
  }),
);
