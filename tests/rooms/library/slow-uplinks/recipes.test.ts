import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { codeBlocksOf } from '../../../../scripts/testing/code-blocks.mjs';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster, Schemas } from '../../../../src/rooms/library/index.ts';
import { blobOf, filesOf, summaryOf } from '../../../support/file-recipe.ts';
import { openList } from '../../../support/list-recipe.ts';
import { play } from '../../../support/play-block.ts';
import { openShop } from '../../../support/shop-recipe.ts';
import { fillRows, inSlowRoom, MOBILE, noise } from '../../../support/slow-room.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const blocks = await codeBlocksOf('docs/recipes.md');
const [bothShapes, migration] = blocks.filter(({ heading }) => heading === 'Migrate data');
const [saving, restoring] = blocks.filter(({ heading }) => heading === 'Move to another domain');

describe.each(gateSample(1, ['relayed', 'direct']))('with the leader on a mobile connection, %s', (path) => {
  const line = { ...MOBILE, path };

  it(
    'two members migrate 500 KB',
    inSlowRoom(line, async (room) => {
      for (const { tab } of room.members) tab.close();
      const schemas = await play<Schemas>(bothShapes, { z }, 'schemas');
      const join = async (invitation = '') => {
        const tab = room.openTab();
        const options = { app: 'potluck', signaling: '/signaling', invitation, schemas };
        const cluster = await tab.openCluster<unknown>({ ...options, codec: 'json' });
        await cluster.ready();
        return { tab, cluster: cluster as Cluster };
      };
      const leader = await join();
      const follower = await join(leader.cluster.invitation);
      const other = await join(leader.cluster.invitation);
      const then = Array.from({ length: 100 }, (_, at) => ({
        put: `dish/${at}`,
        value: noise(`${at}`, 5000),
      }));
      await leader.cluster.transact({ then });
      await room.slowDown([leader.tab]);
      await room.expectCalm(
        () =>
          Promise.all(
            [follower, leader].map(({ cluster }) => play(migration, { room: cluster, withActions })),
          ),
        [leader, follower, other],
      );
      const dish = await other.cluster.get('dish/7');
      expect(dish?.value).toEqual({ name: noise('7', 5000), portions: 4 });
    }),
  );

  it(
    'a room of 500 KB moves to another domain, where its members and a guest follow',
    inSlowRoom(line, async (room) => {
      const options = { app: 'potluck', signaling: '/signaling' };
      for (const { tab } of room.members) tab.close();
      const old = await room.openTab().openCluster(options);
      await fillRows(old, 10);
      const invitation = await old.invite({ read: ['row/'] });
      const files: unknown[] = [];
      const anchor = { href: null, click: (): number => files.push(anchor.href) };
      const document = { createElement: () => anchor, querySelector: () => ({ files }) };
      const tab = room.openTab();
      await room.slowDown();
      await play(saving, { room: old, document, URL: { createObjectURL: (blob: Blob) => blob } });
      const cluster = await play<Cluster>(
        restoring,
        { document, createCluster: tab.createCluster.bind(tab) },
        'room',
      );
      await cluster.ready();
      await room.expectCalm(async () => {
        const join = () => room.openTab().openCluster({ ...options, invitation: cluster.invitation });
        const others = await Promise.all([
          join(),
          join(),
          room.openTab().openGuest({ ...options, invitation }),
        ]);
        const read = await Promise.all(others.map((other) => other.entries({ prefix: 'row/' })));
        expect(read.map(({ length }) => length)).toEqual([10, 10, 10]);
      }, [{ tab, cluster }]);
    }),
  );

  it(
    'three members edit a list of 1,600 items at once',
    inSlowRoom(line, async (room) => {
      const [leader] = room.members;
      const idOf = (at: number): string => noise(String(at), 36);
      await leader.cluster.put(
        'list/order',
        JSON.stringify(Array.from({ length: 1600 }, (_, at) => idOf(at))),
      );
      await room.slowDown([leader.tab]);
      const edit = async (cluster: Cluster, at: number): Promise<void> => {
        const own = await openList(cluster, () => undefined);
        await own.insertItem(`new-${at}`, 'text');
        await own.moveItem(idOf(at));
        await own.deleteItem(idOf(at + 3));
      };
      await room.expectCalm(() => Promise.all(room.members.map(({ cluster }, at) => edit(cluster, at))));
      const order = JSON.parse((await leader.cluster.get('list/order'))?.value ?? '') as string[];
      expect([order.length, order[0]]).toEqual([1600, idOf(6)]);
      expect(new Set(order.slice(-6))).toEqual(new Set([0, 1, 2].flatMap((at) => [`new-${at}`, idOf(at)])));
    }),
  );

  it(
    'a staff device joins a shop of 500 KB while its main device saves a backup',
    inSlowRoom(line, async (room) => {
      for (const { tab } of room.members) tab.close();
      const tab = room.openTab();
      tab.browser.localStorage.set('role', 'main');
      const main = await openShop(tab);
      await fillRows(main.cluster, 10);
      await room.slowDown([tab]);
      await room.expectCalm(async () => {
        const staff = await openShop(room.openTab(), main.cluster.invitation);
        const [rows] = await Promise.all([staff.cluster.entries({ prefix: 'row/' }), main.runIntervals()]);
        expect([rows.length, main.downloads.length, main.messages]).toEqual([10, 2, []]);
      }, [main]);
    }),
  );

  it.each([
    ['leader', 0],
    ['follower', 1],
  ] as const)('a %s stores a file of 500 KB', (_, at) =>
    inSlowRoom(line, async (room) => {
      const writer = await filesOf(room.members[at]);
      const reader = await filesOf(room.members[2]);
      const blob = blobOf('image/png', 500_000);
      await room.slowDown([room.members[0].tab]);
      const { slowestWriteMs } = await room.expectCalm(() => writer.saveFile('photo', blob));
      expect(summaryOf(await reader.loadFile('photo'))).toBe(summaryOf(blob));
      expect(slowestWriteMs).toBeLessThan(3000);
    })(),
  );
});
