import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import type { Cluster, Json, Schemas } from '../../../../../src/rooms/library/index.ts';
import { SEAM, type Seam } from '../../../../../src/rooms/library/seam/seam.ts';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';
import type { Codec } from '../../../../../src/tab/api/codec.ts';
import { findLoss } from '../../../../../src/tab/api/parse-loss.ts';

type Value = Record<string, Json>;
type Room = Cluster<Value>;
type Tx = Parameters<Parameters<Room['runTransaction']>[0]>[0];

const OPTIONS = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
const Task = z.object({ title: z.string(), state: z.enum(['open', 'done']).catch('open') });
const ARCHIVED = { title: 'Milk', state: 'archived' };
const REFUSED = { code: 'outdated', outcome: 'failed' };

/** A room of two. `other` has no schemas and has stored `task`. `room` is a follower with the schema. */
async function setUp(schema: Schemas[string] = Task, value: Json = ARCHIVED, more: object = {}) {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const other = await network.openTab().openCluster({ ...OPTIONS, ...more });
  await other.put('task', value);
  const tab = network.openTab();
  const open = async () => {
    const { invitation } = other;
    const opened = await tab.openCluster({ ...OPTIONS, ...more, schemas: { task: schema }, invitation });
    await opened.ready();
    return opened as unknown as Room;
  };
  const stored = async () => (await other.get('task'))?.value;
  return { network, tab, other, room: await open(), open, stored };
}

const read = async (room: Room) => (await room.get('task')) ?? expect.unreachable();
const renamed = (task: Value | undefined): Value => ({ ...task, title: 'Oat milk' });
const rename = async (tx: Tx) => tx.put('task', renamed((await tx.get('task'))?.value));
const update = (room: Room) => room.update('task', renamed);
const swap = (room: Room, value: Value) =>
  room.transact({ if: [{ key: 'task', value }], then: [{ put: 'task', value: renamed(value) }] });

describe('an edit of a value that the schema replaces', () => {
  it.each<[string, (room: Room) => Promise<unknown>]>([
    ['an update', update],
    ['an update that deletes', (room) => room.update('task', () => null)],
    ['a transaction', (room) => room.runTransaction(rename)],
    ['an action', (room) => withActions(room, { version: 1, actions: { rename } }).run('rename')],
    ['a swap of the value', async (room) => swap(room, (await read(room)).value)],
    [
      'a swap of the revision',
      async (room) => {
        const { key, revision, value } = await read(room);
        return room.transact({ if: [{ key, revision }], then: [{ put: key, value }] });
      },
    ],
  ])('is refused in %s', async (_, edit) => {
    const { room, stored } = await setUp();
    const message: unknown = expect.stringMatching(/"task".*replaces.*value\.state\..*reload.*migrate/);
    await expect(edit(room)).rejects.toMatchObject({ ...REFUSED, message });
    expect(await stored()).toEqual(ARCHIVED);
  });

  it('is refused for a guest without naming the key', async () => {
    const { network, other, room, stored } = await setUp();
    const options = { version: 1, actions: { rename } };
    withActions(room, options);
    const invitation = await other.invite({ actions: ['rename'] });
    const guest = await network.openTab().openGuest({ ...OPTIONS, invitation });
    const message: unknown = expect.not.stringMatching(/task|state/);
    await expect(withActions(guest as unknown as Room, options).run('rename')).rejects.toMatchObject({
      ...REFUSED,
      message,
    });
    expect(await stored()).toEqual(ARCHIVED);
  });

  it.each<[string, Schemas[string], Json, string]>([
    ['a fallback of Valibot', v.object({ n: v.fallback(v.number(), 0) }), { n: 'many' }, 'value.n'],
    ['a fallback for the whole value', z.number().catch(0), 'many', 'value'],
    ['a fallback for null', z.object({ n: z.number().catch(0) }), { n: null }, 'value.n'],
    ['an empty fallback', z.object({ tags: z.array(z.string()).catch([]) }), { tags: [7] }, 'value.tags'],
    ['a fallback of another type', z.object({ a: z.array(z.string()).catch([]) }), { a: {} }, 'value.a'],
    ['a missing element', z.array(z.string().optional().catch(undefined)), [7], 'value.0'],
    ['a coercion', z.object({ n: z.coerce.number() }), { n: '1' }, 'value.n'],
    ['a sort', z.array(z.number()).transform((list) => list.toSorted((a, b) => a - b)), [2, 1], 'value.0'],
  ])('is refused for %s, until a put has migrated the key', async (_, schema, value, path) => {
    const { room, stored } = await setUp(schema, value);
    await expect(room.update('task', (old) => old ?? null)).rejects.toThrow(`with another: ${path}. `);
    expect(await stored()).toEqual(value);
    await room.put('task', (await read(room)).value);
    await room.update('task', (old) => old ?? null);
  });

  it('is not refused for a default or a value that the schema knows', async () => {
    const { room, stored } = await setUp(Task.extend({ n: z.number().default(4) }), {
      title: '',
      state: 'done',
    });
    await update(room);
    expect(await stored()).toEqual({ title: 'Oat milk', state: 'done', n: 4 });
  });

  it.each<[unknown, unknown]>([
    [new Date(1), new Date(2)],
    [Uint8Array.of(1), Uint8Array.of(2)],
    [new URL('https://a.example'), new URL('https://b.example')],
    [new Set([1]), new Set([2])],
    [1n, 2n],
  ])('is found in a custom codec’s %o', (one, other) => {
    const codec: Codec<unknown> = { encode: () => 'new', decode: (text) => (text === 'old' ? [one] : []) };
    expect(findLoss('old', [other], codec)).toMatchObject({ kind: 'replaced' });
    expect(findLoss('old', [one], codec)).toBeNull();
  });
});

it('a reverted deploy can edit if its schema keeps what the bad deploy has added', async () => {
  const kept = z.object({
    title: z.string(),
    state: z.enum(['open', 'archived']),
    price: z.number().optional(),
  });
  const { other, room, stored } = await setUp(kept, { ...ARCHIVED, price: 3 });
  await withActions(other, { version: 2, actions: { sell: () => undefined } }).run('sell');
  await withActions(room, { version: 3, actions: { rename } }).run('rename');
  expect(await stored()).toEqual({ title: 'Oat milk', state: 'archived', price: 3 });
});

describe('the status after the refusal', () => {
  it.each<[string, (tabs: Awaited<ReturnType<typeof setUp>>) => Promise<unknown>]>([
    ['this tab repairs the record', async ({ room }) => room.put('task', (await read(room)).value)],
    ['another tab repairs it', ({ other }) => other.put('task', { title: 'Milk', state: 'done' })],
    ['another tab deletes it', ({ other }) => other.delete('task')],
  ])('stays until %s', async (_, repair) => {
    const tabs = await setUp();
    const { network, room, other } = tabs;
    for (const title of ['Tea', 'Rice']) {
      await other.put('task', ARCHIVED);
      await expect(update(room)).rejects.toMatchObject(REFUSED);
      await other.put('task', { ...ARCHIVED, title });
      await network.sleep(1000);
      expect(room.status.advice).toBe('reload');
      await repair(tabs);
      await network.sleep(1000);
      expect(room.status).toMatchObject({ advice: null, message: null });
    }
  });

  it('follows the key of the last refusal', async () => {
    const { network, room, other } = await setUp();
    await other.put('task2', ARCHIVED);
    await expect(update(room)).rejects.toMatchObject(REFUSED);
    await expect(room.update('task2', renamed)).rejects.toMatchObject(REFUSED);
    await other.delete('task2');
    await network.sleep(1000);
    expect(room.status.advice).toBeNull();
  });

  it('asks the site’s owner for a migration if a reload has not helped', async () => {
    const { network, tab, room, open } = await setUp();
    await expect(update(room)).rejects.toMatchObject(REFUSED);
    await tab.reload();
    const reloaded = await open();
    await expect(update(reloaded)).rejects.toMatchObject(REFUSED);
    await network.until(() => reloaded.status.advice === 'ask-owner');
    expect(reloaded.status.message).toMatch(/must migrate the data, .* accepts the stored "state"\.$/);
  });
});

describe('a swap of the value that was read', () => {
  const Dish = z.object({ title: z.string(), portions: z.number().default(4) });
  const OLD = { title: 'Milk' };
  const SHOWN = { portions: 4, title: 'Milk' };
  const removed = z.unknown().transform(() => undefined);
  let count = 0;

  it.each<[string, Schemas[string], Json, object?]>([
    ['has added a default', Dish, OLD],
    ['adds another default each time', Dish.extend({ id: z.number().default(() => (count += 1)) }), OLD],
    ['has removed a property', Dish.extend({ email: removed.optional() }), { ...SHOWN, email: 'a' }],
    [
      'has added a default, with a custom codec',
      Dish,
      OLD,
      { codec: { encode: JSON.stringify, decode: JSON.parse } },
    ],
  ])('succeeds if the schema %s', async (_, schema, value, more) => {
    const { room, stored } = await setUp(schema, value, more);
    const copy = structuredClone((await read(room)).value);
    expect(await swap(room, { ...copy, title: 'Tea' })).toMatchObject({ applied: false });
    expect(
      await room.transact({
        if: [
          { key: 'task', value: copy },
          { key: 'a', version: 1 },
        ],
      }),
    ).toMatchObject({ applied: false });
    expect(await swap(room, copy)).toMatchObject({ applied: true });
    expect(await stored()).toMatchObject({ title: 'Oat milk', portions: 4 });
  });

  it('fails if another tab has changed the value', async () => {
    const { room, other, stored } = await setUp(Dish, OLD);
    const { value } = await read(room);
    await other.put('task', { title: 'Tea' });
    expect(await swap(room, value)).toMatchObject({ applied: false });
    expect(await stored()).toEqual({ title: 'Tea' });
  });

  it.each<[string, (room: Room) => Promise<unknown>]>([
    ['put', (room) => room.put('task', SHOWN)],
    ['update', (room) => room.update('task', () => SHOWN)],
  ])('succeeds after this tab’s %s has stored the default', async (_, write) => {
    const { room } = await setUp(Dish, OLD);
    await read(room);
    await write(room);
    expect(await swap(room, SHOWN)).toMatchObject({ applied: true });
  });

  it('fails only once if another tab has stored the default since the read', async () => {
    const { room, other } = await setUp(Dish, OLD);
    await read(room);
    await other.put('task', SHOWN);
    expect([await swap(room, SHOWN), await swap(room, SHOWN)]).toMatchObject([
      { applied: false },
      { applied: true },
    ]);
  });

  it('ignores a rewrite that only reorders properties', async () => {
    const { room, other } = await setUp(Dish, SHOWN);
    const { value } = await read(room);
    await other.put('task', value);
    expect(await swap(room, value)).toMatchObject({ applied: true });
  });

  it('follows a hot reload of the schema', async () => {
    const { room } = await setUp(Dish, OLD);
    await read(room);
    const schema = Dish.extend({ portions: z.number().default(2) });
    (room as unknown as Record<typeof SEAM, Seam>)[SEAM].replaceSchemas({ task: schema });
    expect(await swap(room, { ...OLD, portions: 2 })).toMatchObject({ applied: true });
  });
});

it('a condition on a fallback does not hold for the value that it replaces', async () => {
  const { room } = await setUp();
  const { value } = await read(room);
  const result = await room.transact({ if: [{ key: 'task', value }], then: [{ put: 'order', value: {} }] });
  expect(result.applied).toBe(false);
});

it.each(['put', 'transact'])(
  'a condition sees the value of an earlier %s that is still in flight',
  async (call) => {
    const { room } = await setUp(z.object({ title: z.string(), n: z.number().default(4) }), {
      title: 'Milk',
    });
    const { value } = await read(room);
    const writing =
      call === 'put' ? room.put('task', value) : room.transact({ then: [{ put: 'task', value }] });
    expect(await swap(room, value)).toMatchObject({ applied: true });
    await writing;
  },
);
