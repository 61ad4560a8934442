import { describe, expect, it } from 'vitest';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import {
  fillRows,
  inSlowRoom,
  MOBILE,
  ROW_BYTES,
  SLOW_LINES,
  type SlowRoom,
} from '../../../support/slow-room.ts';

const ROWS = { prefix: 'row/' };

/** Opens guests that reach only the leader. */
async function openGuests(room: SlowRoom, tabs: readonly SimTab[]): Promise<Guest[]> {
  const [leader, ...followers] = room.members;
  const invitation = await leader.cluster.invite({ read: ['row/'] });
  for (const tab of tabs) for (const follower of followers) tab.browser.blocked.add(follower.tab.browser);
  const guests = await Promise.all(
    tabs.map((tab) => tab.openGuest({ app: 'test', signaling: '/signaling', invitation })),
  );
  await Promise.all(guests.map((guest) => guest.ready()));
  return guests;
}

async function expectCalmViews(room: SlowRoom, openTab: () => SimTab): Promise<void> {
  await fillRows(room.members[0].cluster, 6);
  const guests = await openGuests(room, Array.from({ length: 8 }, openTab));
  await room.slowDown();
  const phases = new Set(['ready']);
  for (const guest of guests) guest.addEventListener('change', () => phases.add(guest.status.phase));
  const { durationMs, slowestWriteMs } = await room.expectCalm(async () => {
    const views = guests.map((guest) => guest.live(ROWS));
    await room.tabs.until(() => views.every((view) => view.getSnapshot().entries.length === 6));
  });
  expect([...phases]).toEqual(['ready']);
  expect(slowestWriteMs).toBeLessThan(1500);
  expect(durationMs).toBeLessThan(2 * room.msFor(guests.length * 6 * ROW_BYTES));
}

describe.each(SLOW_LINES)('at $mbps Mbit/s, $path', (line) => {
  it(
    'eight guests load a view of 300 KB from the leader',
    inSlowRoom(line, (room) => expectCalmViews(room, () => room.openTab())),
  );
});

it(
  'a guest’s default timeout is extended during a download, but an explicit timeout is not',
  inSlowRoom(MOBILE, async (room) => {
    await fillRows(room.members[0].cluster, 40);
    const [guest] = (await openGuests(room, [room.openTab()])) as [Guest];
    await room.slowDown();
    await room.expectCalm(async () => {
      const all = guest.entries(ROWS);
      await room.tabs.sleep(1000);
      const behind = guest.get('row/none');
      await expect(guest.get('row/none', { timeoutMs: 5000 })).rejects.toMatchObject({ code: 'timed-out' });
      expect(await Promise.all([all, behind])).toMatchObject([{ length: 40 }, null]);
    });
  }),
);
