import { expect, it } from 'vitest';
import { visit } from '../../support/sim-guests.ts';
import { inTabs } from '../../support/sim-tabs.ts';

// The leak check would pass unnoticed for a counter that is no longer registered.
it(
  'a member that serves a guest reports its counters of unfinished work',
  inTabs(async (tabs) => {
    tabs.time.watchesCounters = true;
    const [{ tab, cluster }] = await tabs.gather('ab');
    const { guest } = await visit(tabs, await cluster.invite({ read: ['public/'] }));
    await guest.ready();
    const names = [tab.page, ...tab.workers.map(({ thread }) => thread)].flatMap((thread) => [
      ...thread.readCounters().keys(),
    ]);
    expect(names.sort()).toMatchInlineSnapshot(`
      [
        "admittedBytes",
        "backlogBytes",
        "carrierBytes",
        "circuitBytes",
        "circuitWindowBytes",
        "guestTasks",
        "inboxCost",
        "linkWindowBytes",
        "lossyChars",
        "lossyWindowChars",
        "openSeries",
        "openWrites",
        "outboxChars",
        "pacedChars",
        "pacedWindowBytes",
        "partialMessages",
        "queuedCommands",
        "receivedPreloadBytes",
        "sentPreloadBytes",
        "streamWindowBytes",
        "unadmittedBytes",
        "uplinkBytes",
        "waitGroups",
        "wireBytes",
      ]
    `);
  }),
);
