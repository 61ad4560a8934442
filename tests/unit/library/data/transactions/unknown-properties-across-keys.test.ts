import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import type { Cluster, LogEvent, Schema } from '../../../../../src/library/index.ts';
import { createTestNetwork } from '../../../../../src/test-kits/index.ts';
import type { Store } from '../../../../support/ordinary-programs.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease } from '../../../../support/release-tabs.ts';

const Task = z.object({
  id: z.number().optional(),
  title: z.string().optional(),
  movedTo: z.string().optional(),
  owner: z.object({ name: z.string() }).optional(),
});
const Wide = Task.extend({ due: z.number().optional() });
const rent = { id: 1, title: 'Rent', due: 5 };
const knownRent = { id: 1, title: 'Rent' };

/** A room of two. The leader has stored `values` without schemas, and `room` is the follower. */
async function setUp(values: Record<string, object>, otherSchemas: Record<string, Schema> = {}) {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const options = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
  const newer = await network.openTab().openCluster(options);
  await newer.transact({ then: Object.entries(values).map(([put, value]) => ({ put, value })) });
  const warnings: (string | undefined)[] = [];
  const logger = ({ level, type, message }: LogEvent) =>
    level === 'warn' &&
    type === 'notice' &&
    warnings.push(
      /dropped the|dropped|moved|inherited/.exec(message)?.[0].replace('dropped the', 'withheld'),
    );
  const schemas = { 'todo/': Task, 'done/': Task, 'public/': Task, 'wide/': Wide, ...otherSchemas };
  const { invitation } = newer;
  const room = (await network
    .openTab()
    .openCluster({ ...options, invitation, schemas, logger })) as unknown as Cluster<object>;
  await room.ready();
  const stored = async () =>
    Object.fromEntries((await newer.entries()).map(({ key, value }) => [key, value]));
  return { room, stored, warnings };
}

const read = async (tx: Store, key: string): Promise<object> => (await tx.get(key))?.value as object;

async function move(tx: Store, from: string, to: string): Promise<void> {
  tx.put(to, await read(tx, from));
  tx.delete(from);
}

const old = { title: 'Old' };
const unnamed = { title: 'Rent', due: 5 };
const ada = { name: 'Ada' };
const adaWithEmail = { ...ada, email: 'e' };

describe('a value from another prefix that replaces an object', () => {
  it.each<[string, object, object, 'stays' | 'is deleted', object, string[]]>([
    ['inherits by its id', rent, { id: 1, ...old }, 'stays', { ...rent, ...old }, ['inherited']],
    [
      'inherits by the id of the object that contains it',
      { id: 1, owner: adaWithEmail },
      { id: 1, owner: ada },
      'stays',
      { id: 1, owner: adaWithEmail },
      ['inherited'],
    ],
    [
      'inherits without an id if it is an undo step',
      unnamed,
      old,
      'is deleted',
      { ...old, due: 5 },
      ['inherited'],
    ],
    ['inherits nothing if it is a template', unnamed, old, 'stays', old, ['dropped']],
    [
      'inherits nothing within a template',
      { owner: adaWithEmail },
      { owner: ada },
      'stays',
      { owner: ada },
      ['dropped'],
    ],
    ['inherits nothing if it has another id', rent, { id: 2 }, 'is deleted', { id: 2 }, ['dropped']],
    [
      'inherits nothing if it is a backup with properties',
      rent,
      { ...rent, due: 4 },
      'stays',
      knownRent,
      ['withheld', 'dropped'],
    ],
    [
      'inherits nothing if it moves with properties',
      rent,
      { id: 1, tag: 4 },
      'is deleted',
      { id: 1, tag: 4 },
      ['dropped'],
    ],
    [
      'keeps only the properties that both have',
      { ...unnamed, tag: 1 },
      { ...old, due: 5, tag: 2 },
      'stays',
      { ...old, due: 5 },
      ['withheld', 'dropped'],
    ],
  ])('%s', async (_, current, other, fate, expected, expectedWarnings) => {
    const { room, stored, warnings } = await setUp({ 'todo/1': current, 'done/1': other });
    await room.runTransaction(async (tx) => {
      await tx.get('todo/1');
      tx.put('todo/1', await read(tx, 'done/1'));
      if (fate === 'is deleted') tx.delete('done/1');
    });
    expect([(await stored())['todo/1'], warnings]).toEqual([expected, expectedWarnings]);
  });
});

describe('an edit that may be a move or a publication', () => {
  const stub = { id: 1, movedTo: 'done/1' };

  it.each<[string, (tx: Store) => Promise<void>, object, ...string[]]>([
    [
      'leaves the properties in a stub with the same id',
      async (tx) => {
        tx.put('done/1', await read(tx, 'todo/1'));
        tx.put('todo/1', stub);
      },
      { 'todo/1': { ...stub, due: 5 }, 'done/1': knownRent },
      'withheld',
    ],
    [
      'leaves them in a template with the same id',
      async (tx) => {
        tx.put('done/1', await read(tx, 'todo/1'));
        tx.put('public/1', stub);
        tx.put('todo/1', await read(tx, 'public/1'));
      },
      { 'todo/1': { ...stub, due: 5 }, 'done/1': knownRent, 'public/1': stub },
      'inherited',
      'withheld',
    ],
    [
      'moves them if it deletes the source before it writes the stub',
      async (tx) => {
        await move(tx, 'todo/1', 'done/1');
        tx.put('todo/1', stub);
      },
      { 'todo/1': stub, 'done/1': rent },
      'moved',
    ],
    [
      'moves them if it deletes the source before the read resolves',
      async (tx) => {
        const taken = read(tx, 'todo/1');
        tx.delete('todo/1');
        tx.put('done/1', await taken);
      },
      { 'done/1': rent },
      'moved',
    ],
  ])('%s, with a warning', async (_, callback, expected, ...expectedWarnings) => {
    const { room, stored, warnings } = await setUp({ 'todo/1': rent });
    await room.runTransaction(callback);
    expect([await stored(), warnings]).toEqual([expected, expectedWarnings]);
  });
});

it.each<[string, object | null, string[]]>([
  ['needs no warning if the source stays', null, []],
  ['warns if a nested object has left the source', { id: 1 }, ['withheld']],
])('a copy that omits a known property %s', async (_, replacement, expected) => {
  const { room, stored, warnings } = await setUp({ 'todo/1': { ...rent, owner: adaWithEmail } });
  await room.runTransaction(async (tx) => {
    tx.put('public/1', { ...(await read(tx, 'todo/1')), title: undefined });
    if (replacement !== null) tx.put('todo/1', replacement);
  });
  expect([(await stored())['public/1'], warnings]).toEqual([{ id: 1, owner: ada }, expected]);
});

describe.each(['wide/1', 'plain'])(
  'a callback that reads back %s, whose schema does not strip a property,',
  (key) => {
    const edit = async (tx: Store, change: (task: { due?: number }) => object): Promise<void> =>
      tx.put(key, change(await read(tx, key)));
    const postpone = (tx: Store): Promise<void> =>
      edit(tx, (task) => ({ ...task, due: (task.due ?? 0) + 1 }));

    it.each<[string, (tx: Store) => Promise<void>]>([
      ['has moved there', (tx) => move(tx, 'todo/1', key)],
      [
        'has moved there by way of a third prefix',
        (tx) => move(tx, 'todo/1', 'done/1').then(() => move(tx, 'done/1', key)),
      ],
      [
        'was cloned, and has then moved there',
        async (tx) => {
          tx.put('todo/1', structuredClone(await read(tx, 'todo/1')));
          await move(tx, 'todo/1', key);
        },
      ],
      [
        'was saved, and has then moved there',
        async (tx) => {
          const task = await read(tx, 'todo/1');
          tx.put('todo/1', task);
          tx.put(key, task);
          tx.delete('todo/1');
        },
      ],
      [
        'has moved there since an earlier read',
        async (tx) => {
          tx.put(key, await read(tx, 'todo/1'));
          await tx.get(key);
          tx.delete('todo/1');
        },
      ],
    ])('sees it if its object %s', async (_, prepare) => {
      const { room, stored, warnings } = await setUp({ 'todo/1': rent });
      await room.runTransaction((tx) => prepare(tx).then(() => postpone(tx)));
      expect([await stored(), warnings]).toEqual([{ [key]: { ...rent, due: 6 } }, []]);
    });

    it.each<[string, (tx: Store, task: object) => unknown]>([
      ['is unchanged', () => undefined],
      ['is written again', (tx, task) => tx.put('todo/1', { ...task })],
      ['is cloned', (tx, task) => tx.put('todo/1', structuredClone(task))],
      ['is written back from the copy', async (tx) => tx.put('todo/1', await read(tx, key))],
    ])('does not see it if the source %s', async (_, changeSource) => {
      const { room, stored } = await setUp({ 'todo/1': rent });
      await room.runTransaction(async (tx) => {
        const task = await read(tx, 'todo/1');
        tx.put(key, task);
        await changeSource(tx, task);
        await edit(tx, structuredClone);
      });
      expect(await stored()).toEqual({ 'todo/1': rent, [key]: knownRent });
    });

    it.each<[string, (task: { due?: number }) => object, object]>([
      ['clone it', (task) => structuredClone(task), rent],
      ['remove it with rest syntax', ({ due: _due, ...rest }) => rest, knownRent],
    ])('can %s', async (_, change, expected) => {
      const { room, stored, warnings } = await setUp({ 'todo/1': rent });
      await room.runTransaction((tx) => move(tx, 'todo/1', key).then(() => edit(tx, change)));
      expect([await stored(), warnings]).toEqual([{ [key]: expected }, []]);
    });

    it('can move a clone of it to another key', async () => {
      const { room, stored, warnings } = await setUp({ 'todo/1': rent });
      await room.runTransaction(async (tx) => {
        await move(tx, 'todo/1', key);
        tx.put('other', structuredClone(await read(tx, key)));
        tx.delete(key);
      });
      expect([await stored(), warnings]).toEqual([{ other: rent }, []]);
    });

    it('gets a warning if it sets the property, and only then deletes the source', async () => {
      const { room, stored, warnings } = await setUp({ 'todo/1': rent });
      await room.runTransaction(async (tx) => {
        tx.put(key, await read(tx, 'todo/1'));
        await postpone(tx);
        tx.delete('todo/1');
      });
      expect([await stored(), warnings]).toEqual([{ [key]: { ...rent, due: 1 } }, ['dropped']]);
    });

    it('gets a warning if it has seen the property, and then restores the source', async () => {
      const { room, warnings } = await setUp({ 'todo/1': rent });
      await room.runTransaction(async (tx) => {
        const task = await read(tx, 'todo/1');
        await move(tx, 'todo/1', key);
        await postpone(tx);
        tx.put('todo/2', task);
      });
      expect(warnings).toContain('moved');
    });
  },
);

it.each<[string, (tx: Store) => Promise<void>, object]>([
  [
    'has just moved to its prefix',
    async (tx) => {
      await move(tx, 'todo/1', 'done/1');
      tx.put('public/1', await read(tx, 'done/1'));
    },
    { 'done/1': rent, 'public/1': knownRent },
  ],
  [
    'is deleted before the read resolves, and then restored',
    async (tx) => {
      const taken = read(tx, 'todo/1');
      tx.delete('todo/1');
      tx.put('public/1', await taken);
      tx.put('todo/1', await taken);
    },
    { 'todo/1': rent, 'public/1': knownRent },
  ],
  [
    'moves to a key without a schema and back',
    async (tx) => {
      await move(tx, 'todo/1', 'plain');
      tx.put('public/1', await read(tx, 'plain'));
      await move(tx, 'plain', 'todo/1');
    },
    { 'todo/1': rent, 'public/1': knownRent },
  ],
  [
    'is deleted after its copy was read back and redacted',
    async (tx) => {
      tx.put('public/1', await read(tx, 'todo/1'));
      tx.put('public/1', { ...(await read(tx, 'public/1')), title: undefined });
      tx.delete('todo/1');
    },
    { 'public/1': { id: 1 } },
  ],
  [
    'is edited, and deleted after its copy was read back and redacted',
    async (tx) => {
      tx.put('todo/1', { ...(await read(tx, 'todo/1')), title: 'Tax' });
      tx.put('public/1', await read(tx, 'todo/1'));
      tx.put('public/1', { ...(await read(tx, 'public/1')), title: undefined });
      tx.delete('todo/1');
    },
    { 'public/1': { id: 1 } },
  ],
  [
    'is deleted after its copy was read back and cloned',
    async (tx) => {
      tx.put('public/1', await read(tx, 'todo/1'));
      tx.put('public/1', structuredClone(await read(tx, 'public/1')));
      tx.delete('todo/1');
    },
    { 'public/1': knownRent },
  ],
  [
    'is replaced by a stub, which is read back and replaced again',
    async (tx) => {
      tx.put('public/1', await read(tx, 'todo/1'));
      tx.put('todo/1', { id: 1, movedTo: 'public/1' });
      await tx.get('todo/1');
      tx.put('todo/1', knownRent);
    },
    { 'todo/1': rent, 'public/1': knownRent },
  ],
])('publishing an object leaks nothing if it %s', async (_, callback, expected) => {
  const { room, stored } = await setUp({ 'todo/1': rent });
  await room.runTransaction(callback);
  expect(await stored()).toEqual(expected);
});

it('an object that has moved keeps its properties if it is read back and rebuilt', async () => {
  const { room, stored, warnings } = await setUp({ 'todo/1': rent });
  await room.runTransaction(async (tx) => {
    await move(tx, 'todo/1', 'done/1');
    await tx.get('done/1');
    tx.put('done/1', { id: 1 });
  });
  expect([await stored(), warnings]).toEqual([{ 'done/1': { id: 1, due: 5 } }, []]);
});

it('a rebuilt object inherits its properties although another object moves into it', async () => {
  const { room, stored } = await setUp({ 'todo/1': rent, 'done/1': { owner: adaWithEmail } });
  await room.runTransaction(async (tx) => {
    await tx.get('todo/1');
    tx.put('todo/1', { ...knownRent, owner: ((await read(tx, 'done/1')) as { owner: object }).owner });
    tx.delete('done/1');
  });
  expect(await stored()).toEqual({ 'todo/1': { ...rent, owner: adaWithEmail } });
});

it('a write runs its schema no more often than `room.put`, if there are no unknown properties', async () => {
  let runs = 0;
  const { room } = await setUp({ 'todo/1': knownRent }, { 'done/': Task.refine(() => (runs += 1)) });
  const runsInWrite = await room.runTransaction(async (tx) => {
    tx.put('done/1', await read(tx, 'todo/1'));
    return runs;
  });
  runs = 0;
  await room.put('done/2', knownRent);
  expect(runsInWrite).toBe(runs);
});

it('a running merge fails as soon as it has collected more properties than a value can hold', async () => {
  const keys = Array.from({ length: 60 }, (_, at) => `todo/${at}`);
  const { room } = await setUp(Object.fromEntries(keys.map((key) => [key, { [key.padEnd(2500)]: 1 }])));
  let merged = 0;
  const merging = room.runTransaction(async (tx) => {
    let sum = {};
    for (const key of keys) {
      sum = { ...sum, ...(await read(tx, key)) };
      tx.put('done/1', sum);
      merged += 1;
    }
  });
  await expect(merging).rejects.toMatchObject({ code: 'invalid' });
  expect(merged).toBeLessThan(keys.length);
});

it('a move warns if the new schema replaces a property with its default', async () => {
  const { room, warnings } = await setUp(
    { 'todo/1': rent },
    { 'done/': Task.extend({ due: z.number().default(0) }) },
  );
  await room.runTransaction((tx) => move(tx, 'todo/1', 'done/1'));
  expect(warnings).toEqual(['dropped']);
});

it.each([
  ['moves all of their properties if they are deleted', true],
  ['publishes none of their properties if they stay', false],
])('a running merge of 60 objects %s', async (_, isMove) => {
  const keys = Array.from({ length: 60 }, (__, at) => `todo/${at}`);
  const { room, stored } = await setUp(Object.fromEntries(keys.map((key) => [key, { [key]: 1 }])));
  await room.runTransaction(async (tx) => {
    let sum = {};
    for (const key of keys) {
      sum = { ...sum, ...(await read(tx, key)) };
      tx.put('done/1', sum);
      if (isMove) tx.delete(key);
    }
  });
  expect((await stored())['done/1']).toEqual(Object.fromEntries(isMove ? keys.map((key) => [key, 1]) : []));
});

it.runIf(hasReleases())(
  'the actions add-on of 0.7.0 keeps the properties in a move',
  async () => {
    const release = await loadRelease('0.7.0');
    const { room, stored } = await setUp({ 'todo/1': rent });
    const actions = { finish: (tx: unknown) => move(tx as Store, 'todo/1', 'done/1') };
    await release.withActions(room, { version: 1, actions }).run('finish');
    expect(await stored()).toEqual({ 'done/1': rent });
  },
  120_000,
);
