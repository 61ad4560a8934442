import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../../src/library/actions/index.ts';
import { withText } from '../../../../../src/library/bindings/react/text-path.ts';
import type { Cluster, Json, LogEvent, Schema, TransactionScope } from '../../../../../src/library/index.ts';
import { createTestNetwork } from '../../../../../src/test-kits/index.ts';

/** A room whose key `k` was written without the schema. `raw` reopens it without one. */
async function setUp<T>(schema: Schema<T>, stored: Json, otherSchemas: Record<string, Schema> = {}) {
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
    schemas: { k: schema, ...otherSchemas },
    logger,
  })) as unknown as Cluster<T>;
  const raw = async (key = 'k') => {
    await room.close();
    return (await (await tab.openCluster(options)).get(key))?.value;
  };
  const update = (change: (value: T) => T) => room.update('k', (value) => change(value as T));
  return { network, room, update, raw, warnings };
}

/** The warning of a copy to another schema prefix. */
const WITHHELD: unknown = expect.stringContaining('A copy to a key with another schema prefix');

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
  const written = { ...known, note: undefined, due: 'forged', isAdmin: true };

  it.each<[string, (room: Cluster<Card>) => Promise<unknown>]>([
    ['an update', (room) => room.update('k', () => written)],
    ['a transaction', (room) => room.runTransaction((tx) => tx.entries().then(() => tx.put('k', written)))],
    [
      'an action',
      (room) =>
        withActions(room, {
          version: 1,
          actions: {
            set: (tx, card: Card) => tx.get('k').then(() => tx.put('k', { ...card, note: undefined })),
          },
        }).run('set', written),
    ],
  ])('%s keeps unknown stored properties, and adds none', async (__, write) => {
    const { room, raw, warnings } = await setUp(schema, stored);
    await write(room);
    expect([await raw(), warnings]).toEqual([
      { title: 'c', due: 5, place: { city: 'd', zip: [1] } },
      [expect.stringContaining('spread the old one')],
    ]);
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
    ['edited without being moved', itemsOf('abc'), (items) => items.map(edit), '012', 0],
    ['edited without being moved, and have ids', itemsOf('abc', true), (items) => items.map(edit), '012', 0],
    ['cloned without being moved', itemsOf('aab'), (items) => structuredClone(items), '012', 1],
    [
      'edited, and only an unedited element has unknown properties',
      [added, ...itemsOf('a')],
      (items) => items.with(0, edit(added)),
      '-0',
      0,
    ],
    ['equal, and one is removed', itemsOf('aaa'), (items) => items.slice(1), '12', 0],
    [
      'reordered and mutated',
      itemsOf('abc'),
      (items) => items.reverse().map((each) => Object.assign(each, added)),
      '210',
      0,
    ],
    ['cloned and reordered', itemsOf('abc'), (items) => structuredClone(items).reverse(), '210', 1],
    [
      'cloned and reordered, and have ids',
      itemsOf('abc', true),
      (items) => structuredClone(items).reverse(),
      '210',
      0,
    ],
    ['cloned and shifted', itemsOf('ab'), (items) => [added, ...structuredClone(items)], '-01', 1],
    [
      'cloned with duplicates, and one is appended',
      itemsOf('aab'),
      (items) => [...structuredClone(items), added],
      '012-',
      1,
    ],
    [
      'cloned with duplicates, and shifted',
      itemsOf('aab'),
      (items) => [added, ...structuredClone(items)],
      '---2',
      2,
    ],
    [
      'cloned, and one is repeated',
      itemsOf('ab'),
      (items) => structuredClone([...items.map(({ text, n }) => ({ text, n })), { text: 'a', n: 0 }]),
      '-1-',
      2,
    ],
    [
      'edited, and a new one has the old content',
      itemsOf('a'),
      (items) => [...items.map(edit), { text: 'a', n: 0 }],
      '0-',
      1,
    ],
    ['edited and moved, and have ids', itemsOf('aaa', true), (items) => items.map(edit).reverse(), '210', 0],
    [
      'replaced by an element with a different id',
      itemsOf('ab', true),
      (items) => items.with(0, { ...added, id: 9 }),
      '-1',
      0,
    ],
    ['edited and moved, and have no ids', itemsOf('ab'), (items) => items.map(edit).reverse(), '10', 0],
    ['removed and added in the same write', itemsOf('ab'), (items) => [...items.slice(1), added], '1-', 1],
    ['equal clones, and one is removed', itemsOf('aa'), (items) => structuredClone(items).slice(1), '-', 1],
  ])('never get each other’s properties if they are %s', async (_, stored, change, tags, warningCount) => {
    const { update, raw, warnings } = await setUp(z.array(item), stored);
    await update(change);
    expect([tagsOf(await raw()), warnings.length]).toEqual([tags, warningCount]);
  });

  it.each<Json>([
    { text: 'a', style: {}, tag: 1 },
    { text: 'a', style: { tag: 1 } },
  ])('trigger one warning if an element without an id may have replaced %j', async (stored) => {
    const { update, warnings } = await setUp(z.array(z.object({ text: z.string(), style: z.object({}) })), [
      stored,
    ]);
    for (const text of ['b', 'c']) await update(() => [{ text, style: {} }]);
    expect(warnings).toEqual([expect.stringContaining('dropped stored properties')]);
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

describe('an update that spreads every object', () => {
  const item = z.object({ text: z.string().trim() });
  const byText = (items: { text: string }[]) => items.toSorted((a, b) => a.text.localeCompare(b.text));
  const stored = [
    { text: 'b', tag: 1 },
    { text: 'a', tag: 2 },
  ];

  it.each<[string, Schema<readonly { text: string }[]>, string, Json]>([
    ['trims', z.array(item), ' ', stored],
    ['freezes', z.array(item.readonly()).readonly(), '', stored],
    ['sorts', z.array(item).transform(byText), '', stored.toReversed()],
  ])('needs no warning if the schema %s them', async (_, schema, suffix, expected) => {
    const { update, raw, warnings } = await setUp(schema, stored);
    const { value } = await update((items) => items.map((each) => ({ ...each, text: each.text + suffix })));
    expect(value?.flatMap((each) => Object.getOwnPropertySymbols(each))).toEqual([]);
    expect([await raw(), warnings]).toEqual([expected, []]);
  });
});

describe('a stored seat object', () => {
  const seat = z.object({ state: z.string(), buyer: z.string().optional() });
  const known = { state: 'sold', buyer: 'Ada' };
  const stored = { ...known, email: 'ada@example.com' };

  it('does not leak its buyer’s address to the object that replaces it', async () => {
    const { update, raw, warnings } = await setUp(seat, stored);
    await update(() => ({ state: 'free' }));
    await update(() => ({ state: 'sold', buyer: 'Bob' }));
    expect([await raw(), warnings.length]).toEqual([{ state: 'sold', buyer: 'Bob' }, 1]);
  });

  it('loses a property that is set to undefined', async () => {
    const { update, raw, warnings } = await setUp(seat, stored);
    await update((old) => ({ ...old, email: undefined }));
    expect([await raw(), warnings]).toEqual([known, []]);
  });

  it('keeps unknown properties when moved to another key, but not when its deleted key is rewritten', async () => {
    const { room, raw, warnings } = await setUp(seat, stored);
    await room.runTransaction(async (tx) => {
      for (const { value } of await tx.entries()) {
        tx.delete('k');
        for (const key of ['k', 'archive']) tx.put(key, value);
      }
    });
    expect([(await room.get('archive'))?.value, await raw(), warnings]).toEqual([
      stored,
      known,
      [expect.stringContaining('A write moved')],
    ]);
  });

  it.each<[string, Schema, object]>([
    ['the other key’s schema', seat.omit({ buyer: true }), {}],
    ['the callback', seat, { buyer: undefined }],
  ])('is published without its unknown properties if %s redacts it', async (_, schema, redaction) => {
    const { room, raw, warnings } = await setUp(seat, stored, { public: schema });
    await room.runTransaction(async (tx) => {
      for (const { value } of await tx.entries()) tx.put('public', { ...value, ...redaction });
    });
    expect([await raw('public'), warnings]).toEqual([{ state: 'sold' }, []]);
  });

  it('keeps its properties when a field edits it', async () => {
    const { room, raw, warnings } = await setUp<unknown>(z.array(seat), [stored]);
    await room.update('k', (value) => withText('k', value, '0.buyer', 'Ada L.'));
    expect([await raw(), warnings]).toEqual([[{ ...stored, buyer: 'Ada L.' }], []]);
  });

  it('can be merged with another object, and written as a record', async () => {
    const schema = z.object({ seats: z.array(seat), merged: z.record(z.string(), z.unknown()) });
    const { update, raw } = await setUp(schema, { seats: [stored, { ...known, row: 1 }], merged: {} });
    await update(({ seats }) => ({ seats: [], merged: { ...seats[0], ...seats[1] } }));
    expect(await raw()).toEqual({ seats: [], merged: { ...stored, row: 1 } });
  });
});

describe('a write under another schema', () => {
  const address = z.object({ city: z.string() });
  const person = z.object({ name: z.string(), address, pets: z.array(z.object({ kind: z.string() })) });
  type Person = z.infer<typeof person>;
  type Tx = TransactionScope<unknown>;
  const pets = [
    { kind: 'cat', chip: 1 },
    { kind: 'dog', chip: 2 },
  ];
  const stored = { name: 'Ada', email: 'e', address: { city: 'c', street: 's' }, pets };
  const known = person.parse(stored);

  async function run(body: (tx: Tx, read: Person) => unknown) {
    const { room, raw, warnings } = await setUp<unknown>(person, stored, { public: person.partial() });
    await room.runTransaction(async (tx) => body(tx, (await tx.get('k'))?.value as Person));
    return { published: await raw('public'), source: await raw(), warnings };
  }

  it.each<[string, (tx: Tx, read: Person) => unknown, unknown]>([
    ['is unchanged', () => undefined, stored],
    ['is spread', (tx, read) => tx.put('k', { ...read, name: 'A' }), { ...stored, name: 'A' }],
    ['is cloned', (tx, read) => tx.put('k', structuredClone(read)), stored],
    [
      'has an array element removed',
      (tx, read) => tx.put('k', { ...read, pets: read.pets.slice(1) }),
      { ...stored, pets: pets.slice(1) },
    ],
    [
      'moves to another key with the same schema',
      (tx, read) => {
        tx.delete('k');
        tx.put('k2', read);
      },
      undefined,
    ],
  ])('copies no unknown property if the source %s', async (_, changeSource, source) => {
    const result = await run((tx, read) => {
      tx.put('public', { ...read });
      changeSource(tx, read);
    });
    expect([result.published, result.source]).toEqual([known, source]);
  });

  it('does not copy unknown properties from an explicitly selected object or array', async () => {
    const result = await run((tx, read) => {
      tx.put('public', { address: read.address, pets: read.pets.map((pet) => ({ ...pet })) });
      tx.put('k', { ...read, pets: read.pets.slice(1) });
    });
    expect(result.published).toEqual({ address: known.address, pets: known.pets });
  });

  it('does not copy unknown properties into objects rebuilt within a spread copy', async () => {
    const result = await run((tx, read) =>
      tx.put('public', { ...read, address: { city: read.address.city }, pets: structuredClone(read.pets) }),
    );
    expect(result).toEqual({ published: known, source: stored, warnings: [WITHHELD] });
  });

  it('keeps unknown properties on the source’s edited clone if it publishes a redacted original', async () => {
    const result = await run((tx, read) => {
      tx.put('public', { ...read, name: undefined });
      tx.put('k', person.parse({ ...read, name: 'A' }));
    });
    expect(result).toEqual({
      published: { address: known.address, pets: known.pets },
      source: { ...stored, name: 'A' },
      warnings: [expect.stringContaining('inherited'), WITHHELD],
    });
  });

  it('moves unknown properties if the source is deleted, even after the write was read back', async () => {
    const result = await run(async (tx, read) => {
      tx.put('public', read);
      await tx.get('public');
      tx.delete('k');
    });
    expect(result).toEqual({ published: stored, source: undefined, warnings: [] });
  });

  it.each(['public', 'plain'])(
    'moves unknown properties if the copy in %s is read back and edited first',
    async (key) => {
      const { room, raw, warnings } = await setUp<unknown>(person, stored, { public: person });
      await room.runTransaction(async (tx) => {
        tx.put(key, (await tx.get('k'))?.value);
        tx.put(key, { ...((await tx.get(key))?.value as Person), name: 'A' });
        tx.delete('k');
      });
      expect([await raw(key), warnings]).toEqual([{ ...stored, name: 'A' }, []]);
    },
  );

  it.each<[string, (read: Person) => Person]>([
    ['written', (read) => read],
    ['cloned', (read) => structuredClone(read)],
  ])(
    'moves unknown properties if the source is %s and read back before it is deleted',
    async (_, version) => {
      const result = await run(async (tx, read) => {
        tx.put('k', version(read));
        await tx.entries({ prefix: 'k' });
        tx.put('public', read);
        tx.delete('k');
      });
      expect(result.published).toEqual(stored);
    },
  );

  it.each<[string, (tx: Tx, again: Person) => void]>([
    ['stays', () => undefined],
    ['is written again', (tx, again) => tx.put('k', { ...again })],
  ])('does not copy unknown properties if the source is read back and %s', async (_, next) => {
    const result = await run(async (tx, read) => {
      tx.put('k', read);
      next(tx, (await tx.get('k'))?.value as Person);
      tx.put('public', read);
    });
    expect(result).toEqual({ published: known, source: stored, warnings: [WITHHELD] });
  });

  it.each<[string, (tx: Tx, read: Person) => void]>([
    ['a changed clone replaces the source', (tx, read) => tx.put('k', person.parse({ ...read, name: 'A' }))],
    [
      'its rows are rebuilt',
      (tx, read) => tx.put('k', { ...read, pets: read.pets.map(({ kind }) => ({ kind: `${kind}s` })) }),
    ],
    [
      'it has a second destination',
      (tx, read) => {
        tx.delete('k');
        tx.put('archive', read);
      },
    ],
  ])('warns of a move that may be meant as a copy, because %s', async (name, changeSource) => {
    const { warnings } = await run((tx, read) => {
      tx.put('public', name.includes('rows') ? { pets: read.pets } : read);
      changeSource(tx, read);
    });
    expect(warnings).toContainEqual(expect.stringContaining('If guests must not read them'));
  });

  it('moves unknown properties without a warning, even if another key gets a similar new object', async () => {
    const result = await run((tx, read) => {
      tx.put('public', read);
      tx.delete('k');
      tx.put('k2', { name: 'Bob', address: { city: 'd' }, pets: [] });
    });
    expect([result.published, result.warnings]).toEqual([stored, []]);
  });

  it('does not move unknown properties if a later write restores the source', async () => {
    const result = await run(async (tx, read) => {
      tx.put('k', { name: 'Bob', address: { city: 'd' }, pets: [] });
      tx.put('public', read);
      await tx.get('public');
      tx.put('k', read);
    });
    expect([result.published, result.source]).toEqual([known, stored]);
  });

  it('moves unknown properties if the source is replaced, and the replacement inherits none', async () => {
    const bob = { name: 'Bob', address: { city: 'd' }, pets: [] };
    const result = await run((tx, read) => {
      tx.put('k', bob);
      tx.put('public', read);
      return tx.get('k');
    });
    expect([result.published, result.source]).toEqual([stored, bob]);
  });

  it('keeps the unknown properties of a moved row, but not those of a copied object', async () => {
    const result = await run((tx, read) => {
      tx.put('public', { address: read.address, pets: read.pets.slice(0, 1) });
      tx.put('k', { ...read, pets: read.pets.slice(1) });
    });
    expect([result.published, result.warnings]).toEqual([
      { address: known.address, pets: [pets[0]] },
      [WITHHELD],
    ]);
  });

  it('drops a redacted object’s unknown properties with a warning if the source is deleted', async () => {
    const result = await run((tx, read) => {
      tx.put('public', { ...read, name: undefined });
      tx.delete('k');
    });
    expect([result.published, result.warnings]).toEqual([{ address: stored.address, pets }, [WITHHELD]]);
  });

  it('does not move unknown properties with a clone', async () => {
    const result = await run((tx, read) => {
      tx.put('public', structuredClone(read));
      tx.delete('k');
    });
    expect(result.published).toEqual(known);
  });
});

describe('a copy that still has a tracking symbol', () => {
  type Room = Cluster<unknown>;
  const texts = z.record(z.string(), z.string());
  const undo = z.object({ steps: z.array(texts) });

  it.each<[string, (room: Room, value: object) => Promise<unknown>]>([
    ['put', (room, value) => room.put('undo', value)],
    ['transact', (room, value) => room.transact({ then: [{ put: 'undo', value }] })],
    ['update', (room, value) => room.update('undo', () => value)],
    ['a transaction', (room, value) => room.runTransaction((tx) => tx.put('undo', value))],
    [
      'a transaction with its own tracking symbols',
      (room, value) => room.runTransaction((tx) => tx.get('k').then(() => tx.put('undo', value))),
    ],
    [
      'an action',
      (room, value) =>
        withActions(room, { version: 1, actions: { save: (tx) => tx.put('undo', value) } }).run('save'),
    ],
  ])('is accepted by %s, which leaves it unchanged', async (_, write) => {
    const { room, update, raw } = await setUp<unknown>(
      z.object({ name: z.string() }),
      { name: 'a', tag: 1 },
      { undo },
    );
    let kept = {};
    await update((old) => ((kept = { ...(old as object) }), old));
    const value = Object.freeze({ steps: [kept] });
    await write(room, value);
    expect(await raw('undo')).toEqual({ steps: [{ name: 'a' }] });
    expect(Object.getOwnPropertySymbols(value.steps[0])).toHaveLength(1);
  });

  it('is accepted by a codec that rejects symbols', async () => {
    const network = createTestNetwork({ seed: 1 });
    onTestFinished(() => network.close());
    const encode = (value: object) => JSON.stringify(z.record(z.string(), z.unknown()).parse(value));
    const codec = { encode, decode: (text: string) => JSON.parse(text) as object };
    const tab = network.openTab();
    const first = await tab.openCluster({ app: 'test', codec });
    await first.put('k', { name: 'a', tag: 1 });
    await first.close();
    const room = await tab.openCluster({
      app: 'test',
      codec,
      schemas: { k: z.object({ name: z.string() }) },
    });
    let kept = {};
    await room.update('k', (old) => ((kept = { ...old }), { name: 'b', ...old }));
    await room.put('plain', kept);
    expect(await room.transact({ if: [{ key: 'plain', value: kept }] })).toMatchObject({ applied: true });
  });

  it('can be compared, parsed and put into a query once it is cloned', async () => {
    const { room, update, raw } = await setUp(z.object({ name: z.string() }), { name: 'a', tag: 1 });
    const shown = (await room.get('k'))?.value;
    await update((old) => {
      const plain = structuredClone(old);
      expect(isDeepStrictEqual(plain, shown)).toBe(true);
      expect([texts.parse(plain), String(new URLSearchParams(plain))]).toEqual([shown, 'name=a']);
      return { ...old, name: 'b' };
    });
    expect(await raw()).toEqual({ name: 'b', tag: 1 });
  });
});

it.each<[string, Schema<object>, Json]>([
  ['catch', z.object({ data: z.array(z.object({ n: z.number() })).catch([]) }), [{ n: 'new' }]],
  ['fallback', v.object({ data: v.fallback(v.picklist(['open']), 'open') }), 'archived'],
  ['tuple', v.object({ data: v.tuple([v.number()]) }), [1, 1]],
])('a write warns if it stores the lossy output of a %s, and a read does not', async (_, schema, data) => {
  const { room, update, warnings } = await setUp(schema, { data });
  await room.runTransaction((tx) => tx.get('k'));
  expect(warnings).toEqual([]);
  await update((value) => ({ ...value }));
  expect(warnings).toEqual([expect.stringContaining('without a fallback')]);
});

it('a write warns if it copies part of a lossy value to another key', async () => {
  const schema = z.object({ inner: z.object({ n: z.number().catch(0) }) });
  const { room, warnings } = await setUp<unknown>(schema, { inner: { n: 'new' } });
  await room.runTransaction(async (tx) =>
    tx.put('copy', ((await tx.get('k'))?.value as { inner: object } | undefined)?.inner),
  );
  expect(warnings).toEqual([expect.stringContaining('without a fallback')]);
});

it('cloned rows that differ only in a nested object keep their own properties', async () => {
  const schema = z.array(z.object({ at: z.object({ x: z.number() }) }));
  const rows = [1, 2].map((x) => ({ at: { x }, tag: x }));
  const { update, raw } = await setUp(schema, rows);
  await update((old) => structuredClone(old).reverse());
  expect(await raw()).toEqual(rows.toReversed());
});

it('a transform still migrates a property, and unknown properties are kept', async () => {
  const schema = z.union([
    z.object({ name: z.string() }).transform(({ name }) => ({ title: name })),
    z.object({ title: z.string() }),
  ]);
  const { update, raw, warnings } = await setUp(schema, { name: 'old', due: 5 });
  await update((old) => ({ ...old, title: `${old.title}er` }));
  expect([await raw(), warnings.length]).toEqual([{ title: 'older', due: 5 }, 1]);
});

it('a property named __proto__ is treated as data, and a merged value must fit the size limit', async () => {
  const text = `{"title":"a","__proto__":{"notes":"${'x'.repeat(60_000)}"}}`;
  const { update, raw } = await setUp(z.object({ title: z.string() }), JSON.parse(text) as Json);
  await update(() => ({ title: 'a' }));
  await expect(update(() => ({ title: 'x'.repeat(10_000) }))).rejects.toMatchObject({ code: 'invalid' });
  expect(JSON.stringify(await raw())).toBe(text);
});

it('views that hide an entry warn once, without logging its data', async () => {
  const { network, room, warnings } = await setUp(v.number(), 'secret');
  const views = [room.live({ prefix: '' }), room.live({ key: 'k', predict: true })];
  await network.until(() => views.every((view) => view.getSnapshot().error !== null));
  expect(warnings).toEqual([expect.stringContaining('hides entries')]);
  expect(warnings[0]).not.toContain('secret');
});

it('a write warns if a new object takes the id of a renumbered one', async () => {
  const schema = z.array(z.object({ id: z.number(), name: z.string() }));
  const { update, warnings } = await setUp(schema, [{ id: 1, name: 'Ada', meal: 'vegan' }]);
  await update((old) => [{ id: 1, name: 'Bob' }, ...old.map((each) => ({ ...each, id: each.id + 1 }))]);
  expect(warnings).toEqual([expect.stringContaining('inherited')]);
});

describe('in a list where only the first element has unknown properties', () => {
  const person = z.object({ id: z.number(), name: z.string() });
  type People = z.infer<typeof person>[];
  const renumber = (people: People) => people.map((each, id) => ({ ...each, id }));

  it.each<[string, (people: People) => People, number]>([
    ['warns if the second element gets the first one’s id', (old) => renumber(old.slice(1)), 1],
    [
      'warns if the ids shift and a new element gets the second one’s id',
      (old) => renumber([...old.slice(1), { id: 9, name: 'Cy' }]),
      1,
    ],
    [
      'does not warn if it rebuilds both elements',
      (old) => old.map(({ id, name }) => ({ id, name: `${name}!` })),
      0,
    ],
    [
      'does not warn if the first element gets the second one’s name',
      (old) => old.with(0, { id: 0, name: 'Bob' }),
      0,
    ],
  ])('a write %s', async (_, change, warningCount) => {
    const { update, warnings } = await setUp(z.array(person), [
      { id: 0, name: 'Ada', meal: 'vegan' },
      { id: 1, name: 'Bob' },
    ]);
    await update(change);
    expect(warnings).toHaveLength(warningCount);
  });
});

it('any number of objects keep unknown properties when a strict schema rejects them in copies', async () => {
  const shape = { n: z.number() };
  const schema = z.object({ copies: z.array(z.strictObject(shape)), items: z.array(z.object(shape)) });
  const items = Array.from({ length: 100 }, (_, n) => ({ n, tag: n }));
  const { update, raw, warnings } = await setUp(schema, { copies: [], items });
  await update((old) => ({ copies: old.items, items: old.items.toReversed() }));
  expect([await raw(), warnings]).toEqual([
    { copies: items.map(({ n }) => ({ n })), items: items.toReversed() },
    [expect.stringContaining('dropped')],
  ]);
});

it('a write warns if clones with the same id may have swapped parents', async () => {
  const people = z.array(z.object({ id: z.number(), name: z.string() }));
  const { update, warnings } = await setUp(z.object({ a: people, b: people }), {
    a: [{ id: 1, name: 'Ada', meal: 'vegan' }],
    b: [{ id: 1, name: 'Bob', meal: 'fish' }],
  });
  await update(({ a, b }) => structuredClone({ a: b, b: a }));
  expect(warnings).toEqual([expect.stringContaining('inherited')]);
});

it('the frozen result of an update stays frozen, and has no symbol', async () => {
  const { update, raw } = await setUp(z.object({ n: z.number() }), { n: 0, tag: 1 });
  const { value } = await update((old) => Object.freeze({ ...old, n: 1 }));
  expect([Reflect.ownKeys(value ?? {}), Object.isFrozen(value), await raw()]).toEqual([
    ['n'],
    true,
    { n: 1, tag: 1 },
  ]);
});
