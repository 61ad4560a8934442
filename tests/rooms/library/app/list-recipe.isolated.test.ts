import { expect, onTestFinished, test } from 'vitest';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { createTestNetwork, explore } from '../../../../src/rooms/test-kits/index.ts';
import { openList, type ListRecipe } from '../../../support/list-recipe.ts';

interface List extends ListRecipe {
  /** The ids that the page shows. */
  readonly shown: () => string[];
}

const textOf = (id: string): string => `The text of ${id}`;
const insert = (list: ListRecipe, id: string, nextId?: string) => list.insertItem(id, textOf(id), nextId);

/** Runs the recipe. The test fails if the page ever shows an item twice, or without its text. */
async function listOf(cluster: Cluster): Promise<List> {
  let ids: string[] = [];
  const show = (items: { id: string; text: string }[]): void => {
    ids = items.map(({ id }) => id);
    expect.soft(new Set(ids).size).toBe(ids.length);
    expect.soft(items.filter(({ id, text }) => text !== textOf(id))).toEqual([]);
  };
  return { ...(await openList(cluster, show)), shown: () => ids };
}

async function openThree(ids: string) {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const tabs = await network.openTabs(3, { app: 'list' });
  const lists = await Promise.all([
    listOf(tabs[0].cluster),
    listOf(tabs[1].cluster),
    listOf(tabs[2].cluster),
  ]);
  for (const id of ids) await insert(lists[0], id);
  /** Waits until all pages show the same order. */
  const agreed = async (): Promise<string[]> => {
    await network.until(() => new Set(lists.map((list) => list.shown().join())).size === 1);
    return lists[0].shown();
  };
  return { lists, agreed };
}

test('an insert, a move and a delete at the same time all take effect', async () => {
  const { lists, agreed } = await openThree('abcde');
  await Promise.all([lists[0].deleteItem('a'), insert(lists[1], 'x', 'c'), lists[2].moveItem('e', 'b')]);
  expect((await agreed()).join('')).toBe('ebxcd');
});

test('a deleted item stays deleted, and an item placed before it ends up last', async () => {
  const { lists, agreed } = await openThree('abc');
  await lists[0].deleteItem('a');
  await Promise.all([lists[1].moveItem('a', 'c'), insert(lists[2], 'x', 'a'), lists[0].deleteItem('a')]);
  expect((await agreed()).join('')).toBe('bcx');
});

test('repeating an insert or moving an item before itself changes nothing', async () => {
  const { lists, agreed } = await openThree('abc');
  await insert(lists[1], 'a');
  await lists[2].moveItem('b', 'b');
  expect((await agreed()).join('')).toBe('abc');
});

test('300 inserts from three tabs at the same position keep their order', async () => {
  const { lists, agreed } = await openThree('az');
  const idsOf = (tab: number) => Array.from({ length: 100 }, (_, at) => `${tab}-${at}`);
  await Promise.all(
    lists.map(async (list, tab) => {
      for (const id of idsOf(tab)) await insert(list, id, 'z');
    }),
  );
  const ids = await agreed();
  expect([ids[0], ids.at(-1), ids.length]).toEqual(['a', 'z', 302]);
  for (const tab of lists.keys()) expect(ids.filter((id) => id.startsWith(`${tab}-`))).toEqual(idsOf(tab));
});

test('the list holds 1,680 UUIDs, and another insert changes nothing', async () => {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const [{ cluster }] = await network.openTabs(1, { app: 'list' });
  const uuidOf = (at: number): string => String(at).padStart(36, '0');
  const ids = Array.from({ length: 1679 }, (_, at) => uuidOf(at));
  const list = await openList(cluster, () => undefined);
  await cluster.put('list/order', JSON.stringify(ids));
  await insert(list, uuidOf(1679));
  await expect(insert(list, uuidOf(1680))).rejects.toMatchObject({ code: 'invalid' });
  expect(await cluster.get(`list/item/${uuidOf(1680)}`)).toBeNull();
});

test('faults and page crashes neither lose nor duplicate an item', async () => {
  const ROUNDS = 8;
  const idsOf = (tab: number) => Array.from({ length: ROUNDS }, (_, round) => `${tab}-${round}`);
  await explore(
    async (network) => {
      const tabs = await network.openTabs(3, { app: 'list' });
      const lists: List[] = [];
      const anyOf = (list: List) => list.shown()[Math.floor(network.random() * list.shown().length)];
      await Promise.all(
        tabs.map((tab, at) => {
          const steps = idsOf(at).flatMap((id): ((list: List) => Promise<void>)[] => [
            (list) => insert(list, id, anyOf(list)),
            (list) => insert(list, `${id}-deleted`, anyOf(list)),
            (list) => list.moveItem(anyOf(list) ?? id, anyOf(list)),
            (list) => list.deleteItem(`${id}-deleted`),
          ]);
          // The user repeats a step that an error or the end of the page has interrupted.
          return tab.run(async ({ cluster }) => {
            const list = await listOf(cluster);
            lists[at] = list;
            for (let [step] = steps; step !== undefined; [step] = steps) {
              await step(list).then(
                () => steps.shift(),
                (error: unknown) => expect(error).toHaveProperty('outcome'),
              );
              await network.sleep(300);
            }
          });
        }),
      );
      await network.heal();
      await network.ready();

      const kept = [0, 1, 2].flatMap(idsOf);
      const entries = await tabs[0].cluster.entries({ prefix: 'list/' });
      expect(entries.map(({ key }) => key)).toEqual([...kept.map((id) => `list/item/${id}`), 'list/order']);
      await network.until(() =>
        lists.every((list) => JSON.stringify(list.shown()) === entries.at(-1)?.value),
      );
      expect(lists[0]?.shown().toSorted()).toEqual(kept);
    },
    { seeds: 3, shrink: false },
  );
});
