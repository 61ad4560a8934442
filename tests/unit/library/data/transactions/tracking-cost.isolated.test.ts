import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../../src/library/actions/index.ts';
import type { Cluster } from '../../../../../src/library/index.ts';
import { createTestNetwork } from '../../../../../src/test-kits/index.ts';
import type { Store } from '../../../../support/ordinary-programs.ts';

const Item = z.object({ id: z.number().optional(), count: z.number() });
const schemas = { 'private/': Item, 'public/': Item };

/** One round of an action's loop. `memory` lasts from round to round. */
type Round = (tx: Store, at: number, memory: { sum: object }) => Promise<void>;

const read = async (tx: Store, key: string): Promise<object> => (await tx.get(key))?.value as object;

async function mergeOnce(tx: Store, count: number): Promise<void> {
  const record = await read(tx, 'private/0');
  const summary = await read(tx, 'public/sum');
  tx.put('private/0', { ...record, count });
  tx.put('public/sum', { ...summary, ...record });
}

const ROUNDS: Record<string, Round> = {
  'merges one record into a summary': mergeOnce,
  async 'merges different records into a summary'(tx, at) {
    tx.put('public/sum', { ...(await read(tx, 'public/sum')), ...(await read(tx, `private/${at}`)) });
  },
  async 'merges records in a variable, and writes each result to a new key'(tx, at, memory) {
    memory.sum = { ...memory.sum, ...(await read(tx, `private/${at}`)) };
    tx.put(`private/sum/${at}`, memory.sum);
  },
  async 'moves one record along a chain of keys'(tx, at) {
    const keyOf = (link: number): string =>
      link === 0 ? 'private/0' : `${link % 2 === 0 ? 'private' : 'public'}/link/${link}`;
    tx.put(keyOf(at + 1), await read(tx, keyOf(at)));
    tx.delete(keyOf(at));
  },
  async 'moves every record to a key without a schema, and reads it back'(tx, at) {
    tx.put(`trash/${at}`, await read(tx, `private/${at}`));
    tx.delete(`private/${at}`);
    await tx.get(`trash/${at}`);
  },
  async 'rebuilds every record'(tx, at) {
    tx.put(`private/${at}`, { ...structuredClone(await read(tx, `private/${at}`)), count: 1 });
  },
  async 'deletes every record and creates another'(tx, at) {
    await tx.get(`private/${at}`);
    tx.delete(`private/${at}`);
    tx.put(`private/new/${at}`, { id: -1 - at, count: 0 });
  },
};

/** The built-in functions with which code visits collections, and the objects in them. */
const COUNTED: readonly (readonly [object, ...string[]])[] = [
  [Array.prototype, 'every', 'filter', 'flatMap', 'includes', 'map'],
  [Map.prototype, 'get', 'has', 'set'],
  [Set.prototype, 'add', 'has'],
  [Object, 'hasOwn', 'keys'],
];

/** Counts the calls of those functions while `run` is pending. A call on an array counts once per element. */
async function countWork(run: () => Promise<unknown>): Promise<number> {
  let work = 0;
  const originals = COUNTED.flatMap(([owner, ...names]) =>
    names.map((name) => ({
      owner,
      name,
      original: Reflect.get(owner, name) as (...args: unknown[]) => unknown,
    })),
  );
  for (const { owner, name, original } of originals) {
    Reflect.set(owner, name, function (this: unknown, ...args: unknown[]): unknown {
      work += Array.isArray(this) ? this.length : 1;
      return Reflect.apply(original, this, args);
    });
  }
  try {
    await run();
  } finally {
    for (const { owner, name, original } of originals) Reflect.set(owner, name, original);
  }
  return work;
}

/** Returns the work per round of an action. The even records have a property that the schema does not know. */
async function workPerRound(round: Round, rounds: number, records = rounds): Promise<number> {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const options = { app: 'test', codec: 'json', logger: () => undefined } as const;
  const tab = network.openTab();
  const newer = await tab.openCluster(options);
  const values = Array.from({ length: records }, (_, id) => ({
    id,
    count: 0,
    ...(id % 2 === 0 && { note: id }),
  }));
  await Promise.all(values.map((value) => newer.put(`private/${value.id}`, value)));
  await newer.close();
  const room = (await tab.openCluster({ ...options, schemas })) as unknown as Cluster<object>;
  async function loop(tx: unknown): Promise<void> {
    const memory = { sum: {} };
    for (let at = 0; at < rounds; at += 1) await round(tx as Store, at, memory);
  }
  const actions = withActions(room, { version: 1, actions: { loop } });
  const work = await countWork(() => actions.run('loop'));
  await room.close();
  return work / rounds;
}

it.each(Object.entries(ROUNDS))(
  'the work is linear in an action that %s',
  async (_, round) => {
    const small = await workPerRound(round, 150);
    expect(await workPerRound(round, 900)).toBeLessThan(1.2 * small);
  },
  120_000,
);

it('the work of merges is linear up to the limit of 65,000 reads and changes', async () => {
  const small = await workPerRound(mergeOnce, 250, 1);
  expect(await workPerRound(mergeOnce, 65_000 / 4, 1)).toBeLessThan(1.2 * small);
}, 120_000);
