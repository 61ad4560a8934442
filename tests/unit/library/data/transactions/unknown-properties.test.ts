import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../../src/library/actions/index.ts';
import type { Cluster, Json, LogEvent, Schema } from '../../../../../src/library/index.ts';
import { createTestNetwork } from '../../../../../src/test-kits/index.ts';

/** A room whose key `k` was written without the schema. `raw` reopens it without one. */
async function setUp<T>(schema: Schema<T>, stored: Json) {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const options = { app: 'test', codec: 'json' } as const;
  const tab = network.openTab();
  const first = await tab.openCluster(options);
  await first.put('k', stored);
  await first.close();
  const warnings: string[] = [];
  const logger = ({ level, type, message }: LogEvent) =>
    level === 'warn' && type === 'notice' && warnings.push(message);
  const room = (await tab.openCluster({
    ...options,
    schemas: { k: schema },
    logger,
  })) as unknown as Cluster<T>;
  const raw = async () => {
    await room.close();
    return (await (await tab.openCluster(options)).get('k'))?.value;
  };
  const update = (change: (value: T) => T) => room.update('k', (value) => change(value as T));
  return { network, room, update, raw, warnings };
}

interface Card {
  title: string;
  note?: string | undefined;
  place: { city: string };
}

describe.each<[string, Schema<Card>]>([
  [
    'zod',
    z.object({ title: z.string(), note: z.string().optional(), place: z.object({ city: z.string() }) }),
  ],
  [
    'valibot',
    v.object({ title: v.string(), note: v.optional(v.string()), place: v.object({ city: v.string() }) }),
  ],
])('with %s', (_, schema) => {
  const stored = { title: 'a', note: 'known', due: 5, place: { city: 'b', zip: [1] } };
  const known = { title: 'c', place: { city: 'd' } };
  const written = { ...known, due: 'forged', isAdmin: true };

  it.each<[string, (room: Cluster<Card>) => Promise<unknown>]>([
    ['an update', (room) => room.update('k', () => written)],
    ['a transaction', (room) => room.runTransaction((tx) => tx.entries().then(() => tx.put('k', written)))],
    [
      'an action',
      (room) =>
        withActions(room, {
          version: 1,
          actions: { set: (tx, card: Card) => tx.get('k').then(() => tx.put('k', card)) },
        }).run('set', written),
    ],
  ])('%s keeps unknown stored properties, and adds none', async (__, write) => {
    const { room, raw, warnings } = await setUp(schema, stored);
    await write(room);
    expect([await raw(), warnings]).toEqual([{ title: 'c', due: 5, place: { city: 'd', zip: [1] } }, []]);
  });

  it.each<[string, (room: Cluster<Card>) => Promise<unknown>]>([
    ['a put', (room) => room.put('k', written)],
    [
      'a put after a delete',
      (room) =>
        room.runTransaction(async (tx) => {
          await tx.get('k');
          tx.delete('k');
          tx.put('k', written);
        }),
    ],
  ])('%s replaces the value', async (__, write) => {
    const { room, raw } = await setUp(schema, stored);
    await write(room);
    expect(await raw()).toEqual(known);
  });
});

describe('array elements', () => {
  const item = z.object({ id: z.number().optional(), text: z.string(), n: z.number() });
  type Item = z.infer<typeof item>;
  const itemsOf = (texts: string, hasIds = false) =>
    texts.split('').map((text, at) => ({ ...(hasIds && { id: at }), text, n: 0, tag: at }));
  const edit = (each: Item): Item => ({ ...each, n: 1 });
  const added = { text: 'new', n: 0 };
  const tagsOf = (items: unknown) => (items as { tag?: number }[]).map(({ tag }) => tag ?? '-').join('');

  it.each<[string, Json, (items: Item[]) => Item[], string, number]>([
    ['edited in their places', itemsOf('abc'), (items) => items.map(edit), '012', 1],
    ['edited in their places with ids', itemsOf('abc', true), (items) => items.map(edit), '012', 0],
    ['cloned in their places', itemsOf('aab'), (items) => structuredClone(items), '012', 0],
    [
      'edited, and only another has unknown ones',
      [added, ...itemsOf('a')],
      (items) => items.with(0, edit(added)),
      '-0',
      0,
    ],
    ['equal, and one is removed', itemsOf('aaa'), (items) => items.slice(1), '12', 0],
    [
      'moved and edited in place',
      itemsOf('abc'),
      (items) => items.reverse().map((each) => Object.assign(each, added)),
      '210',
      0,
    ],
    ['cloned and reordered', itemsOf('abc'), (items) => structuredClone(items).reverse(), '210', 0],
    ['cloned and shifted', itemsOf('ab'), (items) => [added, ...structuredClone(items)], '-01', 0],
    ['edited and moved with ids', itemsOf('aaa', true), (items) => items.map(edit).reverse(), '210', 0],
    ['replaced with another id', itemsOf('ab', true), (items) => items.with(0, { ...added, id: 9 }), '-1', 0],
    ['edited and moved without ids', itemsOf('ab'), (items) => items.map(edit).reverse(), '--', 1],
    ['removed and added at once', itemsOf('ab'), (items) => [...items.slice(1), added], '1-', 1],
    ['equal clones, and one is removed', itemsOf('aa'), (items) => structuredClone(items).slice(1), '-', 1],
  ])('never get each other’s properties if they are %s', async (_, stored, change, tags, warningCount) => {
    const { update, raw, warnings } = await setUp(z.array(item), stored);
    await update(change);
    expect([tagsOf(await raw()), warnings.length]).toEqual([tags, warningCount]);
  });

  it.each<Json>([
    { text: 'a', style: {}, tag: 1 },
    { text: 'a', style: { tag: 1 } },
  ])('warn once if one without an id may have replaced %j', async (stored) => {
    const { update, warnings } = await setUp(z.array(z.object({ text: z.string(), style: z.object({}) })), [
      stored,
    ]);
    for (const text of ['b', 'c']) await update(() => [{ text, style: {} }]);
    expect(warnings).toEqual([expect.stringContaining('If the element was replaced')]);
  });

  it('keep their properties in another array', async () => {
    const board = z.object({ open: z.array(item), done: z.array(item) });
    const { update, raw } = await setUp(board, { open: itemsOf('ab', true), done: [] });
    await update(({ open }) => ({ open: [], done: open.map(edit) }));
    expect(await raw()).toMatchObject({
      done: [
        { tag: 0, n: 1 },
        { tag: 1, n: 1 },
      ],
    });
  });

  it('keep their properties if the schema sorts them', async () => {
    const sorted = z.array(item).transform((items) => items.toSorted((a, b) => a.text.localeCompare(b.text)));
    const { update, raw } = await setUp(sorted, itemsOf('xy'));
    await update((items) => [...items, added]);
    expect(tagsOf(await raw())).toBe('-01');
  });
});

it('a transform still migrates a property, and the unknown ones stay', async () => {
  const schema = z.union([
    z.object({ name: z.string() }).transform(({ name }) => ({ title: name })),
    z.object({ title: z.string() }),
  ]);
  const { update, raw, warnings } = await setUp(schema, { name: 'old', due: 5 });
  await update(({ title }) => ({ title: `${title}er` }));
  expect([await raw(), warnings.length]).toEqual([{ title: 'older', due: 5 }, 1]);
});

it('a property named __proto__ stays data, and a merged value must fit the size limit', async () => {
  const text = `{"title":"a","__proto__":{"notes":"${'x'.repeat(60_000)}"}}`;
  const { update, raw } = await setUp(z.object({ title: z.string() }), JSON.parse(text) as Json);
  await update(() => ({ title: 'a' }));
  await expect(update(() => ({ title: 'x'.repeat(10_000) }))).rejects.toMatchObject({ code: 'invalid' });
  expect(JSON.stringify(await raw())).toBe(text);
});

it('views that hide an entry warn once, and give the logger no data', async () => {
  const { network, room, warnings } = await setUp(v.number(), 'secret');
  const views = [room.live({ prefix: '' }), room.live({ key: 'k', predict: true })];
  await network.until(() => views.every((view) => view.getSnapshot().error !== null));
  expect(warnings).toEqual([expect.stringContaining('hides entries')]);
  expect(warnings[0]).not.toContain('secret');
});
