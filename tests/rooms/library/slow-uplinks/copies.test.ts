import { describe, expect, it } from 'vitest';
import { fillRows, inSlowRoom, MOBILE, ROW_BYTES, SLOW_LINES } from '../../../support/slow-room.ts';
import { gateSample } from '../../../support/gate-sample.ts';

describe.each(gateSample(1, SLOW_LINES))('at $mbps Mbit/s, $path', (line) => {
  it(
    'a browser that was restored from a backup replaces its copy without disturbing the room',
    inSlowRoom(line, async (room) => {
      const { tabs } = room;
      const [leader, follower, { tab }] = room.members;
      const backup = tab.browser.backUp();
      await fillRows(leader.cluster, 20);
      await tabs.sleep(1000);
      tab.closeWithGoodbye();
      const laptop = room.openTab();
      laptop.browser.restore(backup);
      await room.slowDown();
      const { slowestWriteMs } = await room.expectCalm(async () => {
        const { cluster } = await tabs.open(laptop);
        await tabs.until(() => cluster.status.message?.includes('is replacing its data') === true);
        await cluster.ready();
        expect(await cluster.entries({ prefix: 'row/' })).toHaveLength(20);
      }, [leader, follower]);
      for (const source of [leader, follower])
        expect(source.tab.browser.uplink.sentBytes).toBeLessThan(2 * 20 * ROW_BYTES);
      expect(slowestWriteMs).toBeLessThan(1000);
    }),
  );
});

it(
  'two survivors create one successor, although the newest copy takes half a minute to fetch',
  inSlowRoom(MOBILE, async (room) => {
    const { tabs } = room;
    const [newest, ...lost] = room.members;
    const absent = await tabs.open(room.openTab());
    await absent.cluster.put('joined', 'x');
    absent.tab.closeWithGoodbye();
    await fillRows(newest.cluster, 40);
    for (const { tab } of lost) tab.close();
    await room.slowDown();
    const behind = await tabs.open(absent.tab);
    await Promise.all([
      behind.cluster.startAnew(),
      tabs.sleep(10_000).then(() => newest.cluster.startAnew()),
    ]);
    expect(behind.cluster.invitation).toBe(newest.cluster.invitation);
    for (const { cluster } of [behind, newest])
      expect(await cluster.entries({ prefix: 'row/' })).toHaveLength(40);
  }),
);
