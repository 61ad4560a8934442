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
});
const rent = { id: 1, title: 'Rent', due: 5 };
const knownRent = { id: 1, title: 'Rent' };

/** A room of two. The leader has stored `values` without schemas, and `room` is the follower. */
async function setUp(values: Record<string, object>, otherSchemas: Record<string, Schema> = {}) {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const options = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
  const newer = await network.openTab().openCluster(options);
  await newer.transact({ then: Object.entries(values).map(([put, value]) => ({ put, value })) });
  const warnings: string[] = [];
  const logger = ({ level, type, message }: LogEvent) =>
    level === 'warn' && type === 'notice' && warnings.push(message);
  const schemas = { 'todo/': Task, 'done/': Task, 'public/': Task, ...otherSchemas };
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

describe('a copy from another prefix that replaces an object', () => {
  it.each<[string, object, object, object]>([
    ['inherits by its id', rent, { id: 1, title: 'Old' }, { id: 1, title: 'Old', due: 5 }],
    ['inherits without an id', { title: 'Rent', due: 5 }, { title: 'Old' }, { title: 'Old', due: 5 }],
    ['inherits by its id if it has properties too', rent, { ...rent, due: 4 }, rent],
    [
      'inherits by an equal unknown property',
      { title: 'Rent', due: 5 },
      { title: 'Old', due: 5 },
      { title: 'Old', due: 5 },
    ],
    ['inherits nothing if it has another id', rent, { id: 2, title: 'Tax' }, { id: 2, title: 'Tax' }],
    [
      'inherits nothing if it has other properties',
      { title: 'Rent', due: 5 },
      { title: 'Tax', due: 6 },
      { title: 'Tax' },
    ],
  ])('%s', async (_, current, copy, expected) => {
    const { room, stored } = await setUp({ 'todo/1': current, 'done/1': copy });
    await room.runTransaction(async (tx) => {
      await tx.get('todo/1');
      tx.put('todo/1', await read(tx, 'done/1'));
    });
    expect(await stored()).toEqual({ 'todo/1': expected, 'done/1': copy });
  });
});

it.each<[string, object, object]>([
  ['moves if a stub keeps only its id', { id: 1, movedTo: 'done/1' }, rent],
  [
    'is copied if its replacement has its id and another of its properties',
    { id: 1, title: 'Moved' },
    knownRent,
  ],
])('an object %s, with a warning', async (_, replacement, expected) => {
  const { room, stored, warnings } = await setUp({ 'todo/1': rent });
  await room.runTransaction(async (tx) => {
    tx.put('done/1', await read(tx, 'todo/1'));
    tx.put('todo/1', replacement);
  });
  expect(await stored()).toEqual({ 'todo/1': { ...replacement, due: 5 }, 'done/1': expected });
  expect(warnings).not.toEqual([]);
});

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
])('publishing an object leaks nothing if it %s', async (_, callback, expected) => {
  const { room, stored } = await setUp({ 'todo/1': rent });
  await room.runTransaction(callback);
  expect(await stored()).toEqual(expected);
});

it('a move warns if the new schema replaces a property with its default', async () => {
  const { room, warnings } = await setUp(
    { 'todo/1': rent },
    { 'done/': Task.extend({ due: z.number().default(0) }) },
  );
  await room.runTransaction((tx) => move(tx, 'todo/1', 'done/1'));
  expect(warnings).toEqual([expect.stringContaining('dropped')]);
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
