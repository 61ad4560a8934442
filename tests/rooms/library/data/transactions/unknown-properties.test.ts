import fc from 'fast-check';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import type { Cluster, Json, Schemas } from '../../../../../src/rooms/library/index.ts';
import { SEAM, type Seam } from '../../../../../src/rooms/library/seam/seam.ts';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';
import { JSON_CODEC, type Codec } from '../../../../../src/tab/api/codec.ts';
import { findLoss } from '../../../../../src/tab/api/parse-loss.ts';

type Room = Cluster<Record<string, Json>>;
type Tx = Parameters<Parameters<Room['runTransaction']>[0]>[0];

const OPTIONS = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
const Task = z.object({ title: z.string() });
const TASK = { title: 'Rent', due: 5 };
const TAX = { title: 'Tax' };

/** A room of two. `newer` has no schemas and has stored `todo/1`. `older` is a follower with `schemas`. */
async function setUp(schemas: Schemas = { 'todo/': Task, 'public/': Task }, stored: Json = TASK) {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const newer = await network.openTab().openCluster(OPTIONS);
  await newer.put('todo/1', stored);
  const tab = network.openTab();
  const open = async () => {
    const room = await tab.openCluster({ ...OPTIONS, schemas, invitation: newer.invitation });
    await room.ready();
    return room as unknown as Room;
  };
  const values = async () =>
    Object.fromEntries((await newer.entries()).map(({ key, value }) => [key, value]));
  return { network, tab, newer, older: await open(), open, values };
}

const read = async (room: Room) => (await room.get('todo/1')) ?? expect.unreachable();
const REFUSED = { code: 'outdated', outcome: 'failed' };

const CALLBACKS: [string, (tx: Tx) => Promise<unknown>][] = [
  ['changes the key', (tx) => tx.get('todo/1').then(() => tx.put('todo/1', TAX))],
  ['deletes a key of a range', (tx) => tx.entries({ prefix: 'todo/' }).then(() => tx.delete('todo/1'))],
  [
    'publishes the value and deletes its key',
    async (tx) => {
      tx.put('public/1', (await tx.get('todo/1'))?.value ?? TAX);
      tx.delete('todo/1');
    },
  ],
  [
    'deletes the key before its read has resolved',
    async (tx) => {
      const reading = tx.get('todo/1');
      tx.delete('todo/1');
      tx.put('public/1', (await reading)?.value ?? TAX);
    },
  ],
  [
    'reads its own write back',
    async (tx) => {
      await tx.get('todo/1');
      tx.put('todo/1', TAX);
      await tx.get('todo/1');
    },
  ],
];

async function swap(room: Room, revision: number) {
  return room.transact({ if: [{ key: 'todo/1', revision }], then: [{ put: 'todo/1', value: TAX }] });
}

describe('an edit of a value with an unknown property', () => {
  it.each<[string, (room: Room) => Promise<unknown>]>([
    ['an update', (room) => room.update('todo/1', (old) => ({ ...old, ...TAX }))],
    ['an async update that deletes', (room) => room.update('todo/1', () => Promise.resolve(null))],
    ...CALLBACKS.flatMap(([name, edit]): [string, (room: Room) => Promise<unknown>][] => [
      [`a transaction that ${name}`, (room) => room.runTransaction(edit)],
      [`an action that ${name}`, (room) => withActions(room, { version: 1, actions: { edit } }).run('edit')],
    ]),
    ['a swap of the revision from get', async (room) => swap(room, (await read(room)).revision)],
    [
      'a swap of the revision from a transaction',
      async (room) => swap(room, (await room.runTransaction((tx) => tx.get('todo/1')))?.revision ?? 0),
    ],
    [
      'a swap of the revision from a view',
      (room) =>
        new Promise<number>((resolve) => {
          room
            .live({ prefix: 'todo/' })
            .subscribe(({ entries: [first] }) => first && resolve(first.revision));
        }).then((revision) => swap(room, revision)),
    ],
    [
      'a swap of the revision from a watch',
      async (room) => {
        for await (const { revision } of room.watch({ key: 'todo/1' })) await swap(room, revision);
      },
    ],
    [
      'a swap of the version, after a watch',
      async (room) => {
        for await (const { key } of room.watch({ key: 'todo/1' }))
          await room.transact({ if: [{ key, version: 1 }], then: [{ delete: key }] });
      },
    ],
    [
      'a swap of the version that deletes a prefix',
      async (room) => {
        const { key, version } = await read(room);
        return room.transact({ if: [{ key, version }], then: [{ deletePrefix: 'todo/' }], else: [] });
      },
    ],
  ])('is refused in %s', async (_, edit) => {
    const { older, values } = await setUp();
    const message: unknown = expect.stringMatching(/"todo\/1".*value\.due\..*reload.*optional/);
    await expect(edit(older)).rejects.toMatchObject({ ...REFUSED, message });
    expect(await values()).toEqual({ 'todo/1': TASK });
  });

  it('is refused for a guest without naming the key', async () => {
    const { network, newer, older, values } = await setUp();
    const options = { version: 1, actions: { edit: CALLBACKS[0]?.[1] ?? expect.unreachable() } };
    withActions(older, options);
    const invitation = await newer.invite({ actions: ['edit'] });
    const guest = await network.openTab().openGuest({ ...OPTIONS, invitation });
    const message: unknown = expect.not.stringMatching(/todo|due/);
    await expect(withActions(guest as unknown as Room, options).run('edit')).rejects.toMatchObject({
      ...REFUSED,
      message,
    });
    expect(await values()).toEqual({ 'todo/1': TASK });
  });

  it('is refused if the property arrives during the first attempt', async () => {
    const { newer, older, values } = await setUp(undefined, { title: 'Rent' });
    let adding: Promise<unknown> | undefined;
    const updating = older.update('todo/1', async () => {
      await (adding ??= newer.put('todo/1', TASK));
      return TAX;
    });
    await expect(updating).rejects.toMatchObject(REFUSED);
    expect(await values()).toEqual({ 'todo/1': TASK });
  });

  it('succeeds if the property is removed during the first attempt', async () => {
    const { newer, older, values } = await setUp();
    let removing: Promise<unknown> | undefined;
    await older.update('todo/1', async () => {
      await (removing ??= newer.put('todo/1', { title: 'Rent' }));
      return TAX;
    });
    expect([await values(), older.status.advice]).toEqual([{ 'todo/1': TAX }, null]);
  });

  it.each<[string, Schemas[string]]>([
    ['a loose schema', z.looseObject(Task.shape)],
    ['a schema that reserves its name', Task.extend({ due: z.unknown().optional() })],
  ])('keeps it with %s', async (_, schema) => {
    const { older, values } = await setUp({ 'todo/': schema });
    await older.update('todo/1', (old) => ({ ...old, ...TAX }));
    expect(await values()).toEqual({ 'todo/1': { ...TASK, ...TAX } });
  });

  it.each<[string, Schemas[string]]>([
    [
      'Zod',
      Task.extend({
        due: z
          .unknown()
          .transform(() => undefined)
          .optional(),
      }),
    ],
    [
      'Valibot',
      v.object({
        title: v.string(),
        due: v.optional(
          v.pipe(
            v.unknown(),
            v.transform(() => undefined),
          ),
        ),
      }),
    ],
  ])('drops it, also from a copy, if a schema of %s returns it as undefined', async (_, schema) => {
    const { older, values } = await setUp({ '': schema });
    await older.runTransaction(async (tx) => {
      tx.put('public/1', (await tx.get('todo/1'))?.value ?? TAX);
      tx.put('todo/1', TAX);
    });
    expect(await values()).toEqual({ 'public/1': { title: 'Rent' }, 'todo/1': TAX });
  });

  it('can rename it with a transform that returns the old name as undefined', async () => {
    const optional = z.number().optional();
    const schema = Task.extend({ due: optional, day: optional }).transform((task) => ({
      ...task,
      day: task.day ?? task.due,
      due: undefined,
    }));
    const { older, values } = await setUp({ 'todo/': schema });
    await older.update('todo/1', (old) => ({ ...old, ...TAX }));
    expect(await values()).toEqual({ 'todo/1': { ...TAX, day: 5 } });
  });
});

it.each<[string, (room: Room) => Promise<unknown>, Record<string, Json>]>([
  ['a put replaces the value', (room) => read(room).then(() => room.put('todo/1', TAX)), { 'todo/1': TAX }],
  ['a delete removes it', (room) => read(room).then(() => room.delete('todo/1')), {}],
  [
    'a transaction that does not read the key replaces it',
    (room) => room.runTransaction((tx) => tx.put('todo/1', TAX)),
    { 'todo/1': TAX },
  ],
  [
    'a copy has only the known properties',
    (room) => room.runTransaction(async (tx) => tx.put('public/1', (await tx.get('todo/1'))?.value ?? TAX)),
    { 'todo/1': TASK, 'public/1': { title: 'Rent' } },
  ],
  [
    'a condition on the key can guard another key',
    async (room) => {
      const { key, revision } = await read(room);
      const then = [{ put: 'todo/10', value: TAX }, { deletePrefix: 'todo/2' }];
      await room.transact({ if: [{ key, revision }], then, else: [{ delete: key }] });
    },
    { 'todo/1': TASK, 'todo/10': TAX },
  ],
  [
    'a swap can follow the tab’s own put',
    async (room) => {
      await read(room);
      await swap(room, (await room.put('todo/1', { title: 'Gas' })).revision);
      await room.transact({ if: [{ key: 'todo/1', version: 3 }], then: [{ put: 'todo/1', value: TAX }] });
    },
    { 'todo/1': TAX },
  ],
  [
    'a swap can follow a read of a recreated key with the same version',
    async (room) => {
      await read(room);
      await room.delete('todo/1');
      await room.put('todo/1', { title: 'Gas' });
      const { key, version } = await read(room);
      await room.transact({ if: [{ key, version }], then: [{ put: key, value: TAX }] });
    },
    { 'todo/1': TAX },
  ],
])('despite an unknown property, %s', async (_, write, expected) => {
  const { older, values } = await setUp();
  await write(older);
  expect(await values()).toEqual(expected);
});

it('a swap that expects a missing key is not refused after a watch', async () => {
  const { older } = await setUp();
  await older.watch({ key: 'todo/1' }).next();
  const creation = { if: [{ key: 'todo/1', version: 0 }], then: [{ put: 'todo/1', value: TAX }] };
  expect(await older.transact(creation)).toMatchObject({ applied: false });
});

it('a watch of older values does not hide the newest one’s unknown property', async () => {
  const { newer, older } = await setUp(undefined, { title: 'Rent' });
  const first = await read(older);
  const { revision } = await newer.put('todo/1', TASK);
  await read(older);
  await older.watch({ key: 'todo/1', from: first.revision }).next();
  await expect(swap(older, revision)).rejects.toMatchObject(REFUSED);
});

describe('the status after a refused edit', () => {
  const refuse = (room: Room) => expect(room.update('todo/1', () => TAX)).rejects.toMatchObject(REFUSED);

  it('advises a reload, and then names the property for the site’s owner', async () => {
    const { network, tab, older, open } = await setUp();
    await read(older);
    await network.sleep(1000);
    expect(older.status.advice).toBeNull();
    await refuse(older);
    await network.until(() => older.status.advice === 'reload');

    await tab.reload();
    const reloaded = await open();
    await refuse(reloaded);
    await network.until(() => reloaded.status.advice === 'ask-owner');
    expect(reloaded.status.message).toContain(
      'A reload has not helped, so the site’s owner must change the app’s schema, so that it keeps "due".',
    );
  });

  it('is cleared by a hot reload only if the new schema knows the property', async () => {
    const { network, older } = await setUp();
    const seam = (older as unknown as Record<typeof SEAM, Seam>)[SEAM];
    await refuse(older);
    const advice = [];
    for (const schema of [Task.extend({}), z.looseObject(Task.shape)]) {
      seam.replaceSchemas({ 'todo/': schema });
      await network.sleep(1000);
      advice.push(older.status.advice);
    }
    expect(advice).toEqual(['reload', null]);
  });

  it('stays while other keys are edited', async () => {
    const { network, older } = await setUp();
    await refuse(older);
    await older.put('todo/2', TAX);
    await older.update('todo/2', () => TAX);
    await network.sleep(1000);
    expect(older.status.advice).toBe('reload');
  });
});

describe('the search for an unknown property', () => {
  const pathIn = (stored: unknown, output: unknown, codec: Codec<unknown> = JSON_CODEC) =>
    findLoss(codec.encode(stored), output, codec)?.path ?? null;

  class Money {
    readonly #cents: number;
    constructor(cents: number) {
      this.#cents = cents;
    }
    toJSON() {
      return { cents: this.#cents };
    }
  }

  it.each<[unknown, unknown, string | null]>([
    [{ rows: [{ a: 1 }, { a: 2, b: null }] }, { rows: [{ a: 1 }, { a: 2 }] }, 'value.rows.1.b'],
    [{ rows: [1, 2] }, { rows: [1] }, 'value.rows'],
    [{ data: { a: 1 } }, { data: null }, 'value.data'],
    [{ constructor: 1 }, {}, 'value.constructor'],
    [JSON.parse('{"__proto__":1}'), {}, 'value.__proto__'],
    [{ old: { a: 1 }, b: 2 }, { old: undefined }, 'value.b'],
    [{ price: { cents: 5 } }, { price: new Money(5) }, null],
    [{ price: { cents: 5, tax: 1 } }, { price: new Money(5) }, 'value.price.tax'],
    [{ count: '1', b: 2 }, { count: '1', added: 1n }, 'value.b'],
    [{ at: '1970-01-01T00:00:00.000Z' }, { at: new Date(0), added: 1 }, null],
  ])('compares %j with the schema’s output', (stored, output, path) => {
    expect(pathIn(stored, output)).toBe(path);
  });

  it('names the array whose element the schema has dropped', () => {
    const found = findLoss('{"tags":[["a","a"]]}', { tags: [['a']] }, JSON_CODEC);
    expect(found).toEqual({ kind: 'replaced', name: 'tags', path: 'value.tags.0' });
  });

  it('visits each object of a cyclic value once', () => {
    let visits = 0;
    const output = {
      get self(): unknown {
        visits += 1;
        return visits < 100 ? output : {};
      },
    };
    const decode = () => {
      const stored = { self: {} };
      stored.self = stored;
      return stored;
    };
    expect(findLoss<unknown>('old', output, { encode: () => 'new', decode })).toBeNull();
    expect(visits).toBeLessThan(2);
  });

  it('looks into the maps and sets of a custom codec', () => {
    for (const Collection of [Map, Set]) {
      const make = (entries: [string, object][]) => new (Collection as typeof Map)(entries);
      const codec = {
        encode: (value: unknown) => JSON.stringify([...(value as Set<unknown>)]),
        decode: (text: string) => make(JSON.parse(text) as [string, object][]),
      };
      expect(pathIn(make([['a', TASK]]), make([['a', TAX]]), codec)).toBe('value.0.1.due');
      expect(pathIn(make([['a', TAX]]), make([['a', TAX]]), codec)).toBeNull();
    }
  });

  it('finds one exactly if a random value has more than its schema', () => {
    interface Shape {
      readonly schema: v.GenericSchema;
      readonly value: unknown;
      readonly hasMore: boolean;
    }
    const { shape } = fc.letrec<{ shape: Shape }>((tie) => ({
      shape: fc.oneof(
        { maxDepth: 4 },
        fc.jsonValue({ maxDepth: 1 }).map((value) => ({ schema: v.unknown(), value, hasMore: false })),
        tie('shape').map((item) => ({ ...item, schema: v.array(item.schema), value: [item.value] })),
        fc.tuple(tie('shape'), tie('shape'), fc.nat(4)).map(([a, b, chance]) => ({
          schema: v.object({ a: a.schema, b: b.schema }),
          value: { b: b.value, ...(chance === 0 && { more: 1 }), a: a.value },
          hasMore: a.hasMore || b.hasMore || chance === 0,
        })),
      ),
    }));
    fc.assert(
      fc.property(shape, ({ schema, value, hasMore }) => {
        expect(pathIn([value], [v.parse(schema, value)])?.endsWith('.more') ?? false).toBe(hasMore);
      }),
    );
  });
});
