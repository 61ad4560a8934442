import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { Transactions } from '../../../../../src/library/data/transactions/transactions.ts';
import { WARNINGS } from '../../../../../src/library/data/unknown-properties/warnings.ts';
import { JSON_CODEC } from '../../../../../src/tab/api/codec.ts';
import type { Schema, Schemas } from '../../../../../src/tab/api/schemas.ts';
import type { TransactionScope } from '../../../../../src/tab/api/types.ts';
import { ScriptedData } from '../../../../support/scripted-data.ts';

type Row = Record<string, unknown>;
type Tx = TransactionScope<unknown>;

const Task: z.ZodType = z.object({
  id: z.number().optional(),
  title: z.string().optional(),
  note: z.string().optional(),
  left: z.lazy(() => Task).optional(),
  right: z.lazy(() => Task).optional(),
  rows: z.array(z.lazy(() => Task)).optional(),
});
const SCHEMAS = { a: Task, b: Task, c: Task };

const read = async (tx: Tx, key: string) => (await tx.get(key))?.value as Row;
const rowsOf = (value: Row) => value['rows'] as Row[];
const symbolsOf = (value: unknown) => Object.getOwnPropertySymbols(value);
const schemaOf = (parse: (value: Row) => unknown): Schema => ({
  '~standard': { validate: (value) => ({ value: parse(value as Row) }) },
});

/** Runs a transaction on `values`, which a newer deploy has stored. The first letter of a key is its schema prefix. */
async function run<T>(values: Row, callback: (tx: Tx) => Promise<T>, schemas: Schemas = SCHEMAS) {
  const warnings: unknown[] = [];
  const log = (_: string, message: string) =>
    warnings.push(Object.entries(WARNINGS).find(([, text]) => text === message)?.[0]);
  const data = new ScriptedData({ codec: JSON_CODEC, schemas, log });
  for (const [key, value] of Object.entries(values)) data.write(key, JSON.stringify(value));
  const result = await new Transactions(data).run(callback);
  const stored = Object.fromEntries([...data.stored].map(([key, { value }]) => [key, JSON.parse(value)]));
  return { stored, warnings, result };
}

function edit(value: unknown, change: (old: Row) => unknown, schema: Schema = Task) {
  return run({ a: value }, async (tx) => tx.put('a', change(await read(tx, 'a'))), { a: schema });
}

describe('a new object in the place of a stored one', () => {
  const one = { id: 1, title: 'one' };
  const two = { id: 2, title: 'two' };
  const x = { title: 'x' };
  const y = { title: 'y' };
  const tag = (row: object) => ({ ...row, tag: 1 });

  it.each<[string, Row, (old: Row) => Row, Row, ...string[]]>([
    ['inherits silently by its id', tag(one), () => ({ id: 1 }), tag({ id: 1 })],
    ['inherits nothing with another id', tag(one), () => two, two, 'dropped'],
    ['inherits without an id, with a warning', tag(x), () => y, tag(y), 'assumed'],
    [
      'inherits if it removes a known property explicitly',
      tag({ ...x, note: 'n' }),
      () => ({ ...y, note: undefined }),
      tag(y),
      'assumed',
    ],
    ['inherits nothing if it lacks a known property', tag({ ...x, note: 'n' }), () => y, y, 'dropped'],
    [
      'follows its id to another property',
      { left: tag(one), right: two },
      () => ({ left: two, right: one }),
      { left: two, right: tag(one) },
    ],
    [
      'does not follow its id to another property if it looks like another type',
      { left: tag(one) },
      () => ({ right: { id: 1, note: 'n' } }),
      { right: { id: 1, note: 'n' } },
      'dropped',
    ],
    [
      'follows its id in an array, whatever its properties',
      { rows: [two, tag(one)] },
      () => ({ rows: [{ id: 1 }] }),
      { rows: [tag({ id: 1 })] },
    ],
    [
      'inherits nothing if two new rows have its id',
      { rows: [tag(one)] },
      () => ({ rows: [{ id: 1 }, { id: 1 }] }),
      { rows: [{ id: 1 }, { id: 1 }] },
      'dropped',
    ],
    [
      'inherits nothing if two stored rows have its id',
      { rows: [tag(one), tag({ id: 1, note: 'n' })] },
      () => ({ rows: [{ id: 1 }] }),
      { rows: [{ id: 1 }] },
      'dropped',
    ],
    [
      'inherits nothing if only some of the equal rows keep their indexes',
      { rows: [tag(x), tag(x), y] },
      () => ({ rows: [x, y, x].map((row) => ({ ...row })) }),
      { rows: [x, y, x] },
      'dropped',
    ],
    [
      'inherits nothing by content outside an array',
      { left: tag(x) },
      () => ({ right: x }),
      { right: x },
      'dropped',
    ],
    [
      'inherits nothing if the stored one was written elsewhere',
      { left: tag(x) },
      (old) => ({ left: y, right: old['left'] }),
      { left: y, right: tag(x) },
      'dropped',
    ],
    [
      'inherits with a warning if it has the id of one that was written elsewhere',
      { left: tag(one) },
      (old) => ({ left: { id: 1 }, right: old['left'] }),
      { left: tag({ id: 1 }), right: tag(one) },
      'assumed',
    ],
    [
      'needs no warning if the two were swapped',
      { left: tag(x), right: y },
      (old) => ({ ...old, left: { ...(old['right'] as Row) }, right: old['left'] }),
      { left: y, right: tag(x) },
    ],
    [
      'inherits within a spread parent, next to an unchanged sibling',
      tag({ left: tag(one), right: tag(two) }),
      (old) => ({ ...old, left: { id: 1 } }),
      tag({ left: tag({ id: 1 }), right: tag(two) }),
    ],
    [
      'warns if it may be an unmarked row that was given its id',
      { rows: [tag(one), two] },
      () => ({ rows: [{ id: 1, title: 'edited' }] }),
      { rows: [tag({ id: 1, title: 'edited' })] },
      'assumed',
    ],
    [
      'needs no warning if the missing row has unknown properties, so that a spread would show',
      { rows: [tag(one), tag(two)] },
      () => ({ rows: [{ id: 1, title: 'edited' }] }),
      { rows: [tag({ id: 1, title: 'edited' })] },
    ],
    [
      'needs no warning if the missing row has other properties',
      { rows: [tag(one), { ...two, note: 'n' }] },
      () => ({ rows: [{ id: 1, title: 'edited' }] }),
      { rows: [tag({ id: 1, title: 'edited' })] },
    ],
    [
      'warns if it may be a missing object with the same id',
      { left: tag(one), rows: [tag({ id: 1, title: 'row' })] },
      () => ({ left: { id: 1, title: 'edited' }, rows: [] }),
      { left: tag({ id: 1, title: 'edited' }), rows: [] },
      'assumed',
      'dropped',
    ],
    [
      'warns if it may be any of several missing rows',
      { rows: [tag(one), { id: 2 }, { id: 3, note: 'n' }] },
      () => ({ rows: [{ id: 1, title: 'edited' }] }),
      { rows: [tag({ id: 1, title: 'edited' })] },
      'assumed',
    ],
    [
      'follows its id to another property if it has gained a property',
      { left: tag(one) },
      () => ({ right: { ...one, note: 'n' } }),
      { right: tag({ ...one, note: 'n' }) },
    ],
    [
      'needs no warning if it is unchanged, although it has a twin',
      { left: tag(one), right: tag(one) },
      (old) => structuredClone(old),
      { left: tag(one), right: tag(one) },
    ],
    [
      'is not suspected if it has nothing in common with a removed row',
      { rows: [tag(x)] },
      () => ({ rows: [{ note: 'n' }] }),
      { rows: [{ note: 'n' }] },
    ],
    [
      'is suspected if it shares one property with a removed row',
      { rows: [tag({ ...x, note: 'n' })] },
      () => ({ rows: [y] }),
      { rows: [y] },
      'dropped',
    ],
  ])('%s', async (_, before, change, after, ...expected) => {
    const { stored, warnings } = await edit(before, change);
    expect([stored['a'], warnings]).toEqual([after, expected]);
  });

  it('needs no warning if it returns to an earlier version of its own key', async () => {
    const { stored, warnings } = await run({ a: tag(one) }, async (tx) => {
      await tx.get('a');
      tx.put('a', { id: 1, title: 'edited' });
      await tx.get('a');
      tx.put('a', one);
    });
    expect([stored, warnings]).toEqual([{ a: tag(one) }, []]);
  });

  it('warns if it equals the old value of another key', async () => {
    const other = { id: 1, title: 'other' };
    const { warnings } = await run({ a1: tag(one), a2: other }, async (tx) => {
      await tx.entries();
      tx.put('a1', other);
      tx.put('a2', { id: 1, title: 'third' });
    });
    expect(warnings).toEqual(['assumed']);
  });

  it.each([
    [['a1'], []],
    [['a2'], ['dropped']],
    [['a1', 'a2'], ['dropped']],
    [['a2', 'a1'], ['dropped']],
  ])('that resembles a deleted one is suspected only in another key (%j)', async (keys, expected) => {
    const { warnings } = await run({ a1: tag(x) }, async (tx) => {
      await tx.get('a1');
      tx.delete('a1');
      for (const key of keys) tx.put(key, y);
    });
    expect(warnings).toEqual(expected);
  });

  it('does not count if the callback overwrites it', async () => {
    const { stored, warnings } = await run({ a: tag(x) }, async (tx) => {
      const old = await read(tx, 'a');
      tx.put('a', y);
      tx.put('b', old);
      tx.delete('b');
      tx.put('a', old);
    });
    expect([stored, warnings]).toEqual([{ a: tag(x) }, []]);
  });
});

describe('a schema that changes what it reads', () => {
  it.each<[string, unknown, Schema, boolean]>([
    ['adds a default', {}, z.object({ n: z.number().default(1) }), false],
    ['strips a property of a row', [{ tag: 1 }, 1], z.array(z.object({}).or(z.number())), false],
    ['sorts numbers', [2, 1], z.array(z.number()).transform((all) => all.toSorted()), false],
    ['replaces a number', [1, 'x'], z.array(z.number().catch(0)), true],
    [
      'replaces one of two properties',
      { m: 1, n: 'x' },
      z.object({ m: z.number(), n: z.number().catch(0) }),
      true,
    ],
    [
      'replaces a value that a sibling also has',
      { m: 'x', n: 'x' },
      z.object({ m: z.number().catch(0), n: z.string() }),
      true,
    ],
    ['empties an array', [{}], z.array(z.number()).catch([]), true],
    ['replaces a text', 'x', z.enum(['y']).catch('y'), true],
    ['replaces an object with an array', {}, z.array(z.number()).catch([]), true],
    ['parses a date', '1970-01-01T00:00:00.000Z', z.coerce.date(), false],
  ])('warns in a write only if data is lost: it %s', async (_, value, schema, isLossy) => {
    const { warnings } = await edit(value, (old) => old, schema);
    expect(warnings).toEqual(isLossy ? ['lossy'] : []);
  });

  const schemas = { a: z.object({ n: z.number().catch(0) }) };

  it.each<[string, (tx: Tx) => void, string[]]>([
    ['warns if its key is overwritten after another read', (tx) => tx.put('a1', { n: 5 }), ['lossy']],
    [
      'warns if it is rebuilt in another key',
      (tx) => {
        tx.delete('a1');
        tx.put('a3', { n: 0 });
      },
      ['lossy'],
    ],
    ['needs no warning if its key is deleted', (tx) => tx.delete('a1'), []],
    ['needs no warning if another key is written', (tx) => tx.put('a2', { n: 5 }), []],
  ])('%s', async (_, change, expected) => {
    const values = { a1: { n: 'new' }, a2: { n: 1 } };
    const { warnings } = await run(values, (tx) => tx.entries().then(() => change(tx)), schemas);
    expect(warnings).toEqual(expected);
  });

  it('may return what the codec cannot encode, but a write then warns', async () => {
    const schema = schemaOf(({ n }) => ({ n: n === 'big' ? 1n : n }));
    const { stored, warnings } = await edit({ n: 'big' }, ({ n }) => ({ n: Number(n) }), schema);
    expect([stored, warnings]).toEqual([{ a: { n: 1 } }, ['lossy']]);
    expect((await run({ a: { n: 'big' } }, (tx) => tx.get('a'), { a: schema })).warnings).toEqual([]);
  });

  it('warns if it strips a written object that has unknown properties', async () => {
    const schema = z.object({ left: Task.optional() });
    const copy = async (tx: Tx) => tx.put('a2', { right: (await read(tx, 'a'))['left'] });
    const { warnings } = await run({ a: { left: { tag: 1 } } }, copy, { a: schema });
    expect(warnings).toEqual(['dropped']);
  });
});

describe('properties that a schema rejects', () => {
  const strict = z.strictObject({});
  const loose = z.object({});
  const rows = (count: number, nameOf: (at: number) => string) =>
    Array.from({ length: count }, (_, at) => ({ [nameOf(at)]: 1 }));

  it('are dropped only from the object that rejects them', async () => {
    const schema = z.object({ from: loose.optional(), strict: strict.optional(), loose: loose.optional() });
    const { stored, warnings } = await edit(
      { from: { tag: 1 } },
      ({ from }) => ({ strict: from, loose: from }),
      schema,
    );
    expect([stored['a'], warnings]).toEqual([{ strict: {}, loose: { tag: 1 } }, ['dropped']]);
  });

  it.each([
    ['a deeper', (copy: unknown) => ({ rows: copy }), z.object({ rows: z.array(strict) })],
    ['another', (copy: unknown) => copy, z.array(strict)],
  ])('in %s place do not cost reordered rows theirs, however many', async (_, wrap, copies) => {
    const items = rows(100, (at) => `tag${at}`);
    const schema = z.object({ copy: copies.optional(), rows: z.array(loose) });
    const { stored } = await edit(
      { rows: items },
      (old) => ({ copy: wrap(old['rows']), rows: rowsOf(old).toReversed() }),
      schema,
    );
    expect(rowsOf(stored['a'] as Row)).toEqual(items.toReversed());
  });

  it('by name do not cost any number of rows their other properties', async () => {
    const row = schemaOf(({ rows: all }) => ({ rows: (all as Row[]).map(({ old }) => ({ n: old ?? 0 })) }));
    const items = Array.from({ length: 100 }, () => ({ old: 1, tag: 1 }));
    const { stored } = await edit({ rows: items }, (old) => old, row);
    expect(rowsOf(stored['a'] as Row)).toEqual(items.map(() => ({ n: 0, tag: 1 })));
  });

  it('as the input of a transform are dropped, even if it only adds to the output', async () => {
    const schema = schemaOf(({ old }) => (old === undefined ? {} : { migrated: old }));
    const { stored } = await edit({ old: 1, tag: 1 }, ({ migrated: _migrated, ...rest }) => rest, schema);
    expect(stored['a']).toEqual({ tag: 1 });
  });

  it('as the input of a transform are dropped if it removes a known property', async () => {
    const schema = schemaOf(({ hidden, title }) => (hidden === undefined ? { title } : {}));
    const { stored } = await edit({ hidden: true, tag: 1 }, (old) => ({ ...old, title: 'x' }), schema);
    expect(stored['a']).toEqual({ title: 'x', tag: 1 });
  });

  it('at the top level do not cost any number of nested ones', async () => {
    const items = Object.assign({}, ...rows(100, (at) => `tag${at}`)) as Row;
    const { stored } = await edit(
      { left: items },
      (old) => ({ ...(old['left'] as Row), ...old }),
      z.strictObject({ left: loose }),
    );
    expect(stored['a']).toEqual({ left: items });
  });

  it('are tried in a bounded number of groups', async () => {
    let parses = 0;
    const schema = z.preprocess(
      (value) => ((parses += 1), value),
      z.object({ rows: z.array(loose), copies: z.array(strict) }),
    );
    const items = rows(300, (at) => `tag${at}`);
    await edit({ rows: items, copies: [] }, (old) => ({ rows: [], copies: old['rows'] }), schema);
    expect(parses).toBeGreaterThan(64);
    expect(parses).toBeLessThan(80);
  });
});

describe('tracking symbols', () => {
  const value = { title: 'x', left: { tag: 1 }, right: {} };

  it('mark only the objects with unknown properties, and only while the callback runs', async () => {
    const seen: Row[] = [];
    const { result } = await run({ a: value }, async (tx) => {
      const old = await read(tx, 'a');
      const written = { ...(old['left'] as Row) };
      tx.put('a2', written);
      seen.push(old, old['left'] as Row, old['right'] as Row, written);
      return { counts: seen.map((each) => symbolsOf(each).length), returned: { ...written } };
    });
    expect(result.counts).toEqual([0, 1, 0, 1]);
    expect([...seen, result.returned].flatMap(symbolsOf)).toEqual([]);
  });

  it('are removed from a result in place, and from a read value that is not written', async () => {
    let left = {};
    const returned = {};
    const { result } = await run({ a: value }, async (tx) => {
      left = (await read(tx, 'a'))['left'] as Row;
      return Object.assign(returned, left);
    });
    expect([result === returned, symbolsOf(result), symbolsOf(left)]).toEqual([true, [], []]);
  });

  it('do not change an object that a schema shares, which is copied and stays frozen', async () => {
    const shared = Object.freeze({ left: Object.freeze({}), right: {} });
    const callback = async (tx: Tx) => {
      const old = await read(tx, 'a');
      tx.put('a', old);
      return [old === shared, ...[old, old['left'], old['right']].map((each) => Object.isFrozen(each))];
    };
    const schemas = { a: schemaOf(() => shared) };
    const before = { left: { tag: 1 }, right: {} };
    const marked = await run({ a: before }, callback, schemas);
    expect([marked.result, marked.stored]).toEqual([[false, true, true, false], { a: before }]);
    expect((await run({ a: shared }, callback, schemas)).result[0]).toBe(true);
  });

  it('of another callback are left on the app’s object, even in a large merge', async () => {
    const foreign = (
      await run({ a: value }, async (tx) => {
        const copy = { ...((await read(tx, 'a'))['left'] as Row) };
        return () => copy;
      })
    ).result();
    const values = Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`a${at}`, { tag: 1 }]));
    await run(values, async (tx) => {
      for (const entry of await tx.entries()) Object.assign(foreign, entry.value);
      tx.put('a', foreign);
    });
    expect(symbolsOf(foreign)).toHaveLength(1);
  });

  it('are traced in a frozen tree, which the write does not change', async () => {
    const schema = z.object({ left: z.object({}).readonly() }).readonly();
    const { stored, warnings } = await edit({ left: { tag: 1 }, tag: 2 }, (old) => old, schema);
    expect([stored['a'], warnings]).toEqual([{ left: { tag: 1 }, tag: 2 }, []]);
  });

  it('follow a class instance that a schema returns', async () => {
    class Card {
      constructor(public title: unknown) {}
    }
    const schema = schemaOf(({ title }) => new Card(title));
    const before = { title: 'x', tag: 1 };
    const { stored, warnings } = await edit(before, (old) => Object.assign(old, { title: 'y' }), schema);
    expect([stored['a'], warnings]).toEqual([{ ...before, title: 'y' }, []]);
  });

  it('stay on a written object, so that it can be written again', async () => {
    const { stored, warnings } = await run({ a: value }, async (tx) => {
      const old = await read(tx, 'a');
      for (const key of ['a1', 'a2']) tx.put(key, { ...old, left: { ...(old['left'] as Row) } });
      tx.put('a3', old);
      tx.put('a4', old);
    });
    expect([Object.values(stored), warnings]).toEqual([[value, value, value, value, value], []]);
  });
});

describe('a callback that reads its own writes', () => {
  const x = { title: 'x' };
  const tagged = { ...x, tag: 1 };
  const copy = async (tx: Tx, from: string, to: string, changes = {}) =>
    tx.put(to, { ...(await read(tx, from)), ...changes });

  it.each<[string, (tx: Tx) => Promise<void>, Row, ...string[]]>([
    [
      'brings a property back to the prefix to which it has moved, even through a copy',
      async (tx) => {
        await copy(tx, 'a', 'b');
        tx.delete('a');
        await copy(tx, 'b', 'c');
        await copy(tx, 'c', 'b');
      },
      { b: tagged, c: x },
      'withheld',
    ],
    [
      'brings a property back to its own prefix, even through a redacted copy',
      async (tx) => {
        await copy(tx, 'a', 'b');
        tx.delete('a');
        await copy(tx, 'b', 'b', { title: undefined });
        await copy(tx, 'b', 'a2');
        tx.delete('b');
      },
      { a2: { tag: 1 } },
    ],
    [
      'brings a property back from a copy that it has redacted',
      async (tx) => {
        await copy(tx, 'a', 'b');
        await copy(tx, 'b', 'b', { title: undefined });
        await copy(tx, 'b', 'a2');
        for (const key of ['a', 'b']) tx.delete(key);
      },
      { a2: { tag: 1 } },
    ],
    [
      'redacts a copy after any number of rounds',
      async (tx) => {
        await copy(tx, 'a', 'b');
        await copy(tx, 'b', 'b');
        await copy(tx, 'b', 'b', { title: undefined });
        tx.delete('a');
      },
      { b: {} },
      'withheld',
    ],
    [
      'sets a property in a move without a warning',
      async (tx) => {
        await copy(tx, 'a', 'a');
        await copy(tx, 'a', 'plain', { tag: 2 });
        tx.delete('a');
      },
      { plain: { ...x, tag: 2 } },
    ],
    [
      'removes a property without a warning',
      async (tx) => {
        await copy(tx, 'a', 'a');
        await copy(tx, 'a', 'a', { tag: undefined });
      },
      { a: x },
    ],
    [
      'keeps the properties of a write that it deletes before the read resolves',
      async (tx) => {
        await copy(tx, 'a', 'a');
        const taken = read(tx, 'a');
        tx.delete('a');
        tx.put('a2', await taken);
      },
      { a2: tagged },
    ],
    [
      'inherits nothing from a value that it deletes during a second read',
      async (tx) => {
        await tx.get('a');
        const again = tx.get('a');
        tx.delete('a');
        await again;
        tx.put('a', { title: 'y' });
      },
      { a: { title: 'y' } },
    ],
    [
      'inherits nothing from an object that it has written elsewhere before the read',
      async (tx) => {
        const old = await read(tx, 'a');
        tx.put('a', { title: 'y' });
        tx.put('a2', old);
        await tx.get('a');
        tx.put('a3', old);
      },
      { a: { title: 'y' }, a2: tagged, a3: tagged },
      'dropped',
    ],
    [
      'does not see a property while one of two copies keeps its object under the old prefix',
      async (tx) => {
        const old = await read(tx, 'a');
        for (const key of ['a2', 'a3', 'plain']) tx.put(key, old);
        for (const key of ['a', 'a3']) tx.delete(key);
        tx.put('seen', 'tag' in (await read(tx, 'plain')));
      },
      { a2: tagged, plain: x, seen: false },
      'withheld',
    ],
    [
      'sees a property once the last of two copies has left the old prefix',
      async (tx) => {
        const old = await read(tx, 'a');
        for (const key of ['a2', 'a3', 'plain']) tx.put(key, old);
        for (const key of ['a', 'a2', 'a3']) tx.delete(key);
        tx.put('seen', (await read(tx, 'plain'))['tag']);
      },
      { plain: tagged, seen: 1 },
    ],
  ])('%s', async (_, callback, expected, ...expectedWarnings) => {
    const { stored, warnings } = await run({ a: tagged }, callback);
    expect([stored, warnings]).toEqual([expected, expectedWarnings]);
  });

  it.each<[string, Row, Schema, unknown, string[]]>([
    ['that it has set', { tag: 2 }, z.looseObject({}), 2, []],
    ['that it has removed', { tag: undefined }, z.looseObject({}), undefined, []],
    [
      'that the new schema has given a default',
      {},
      z.looseObject({ tag: z.number().default(3) }),
      3,
      ['dropped'],
    ],
  ])('does not get back the old value of a moved property %s', async (_, changes, b, tag, expected) => {
    const move = async (tx: Tx) => {
      await copy(tx, 'a', 'b', changes);
      tx.delete('a');
      return read(tx, 'b');
    };
    const { result, stored, warnings } = await run({ a: tagged }, move, { a: Task, b });
    expect([result, stored, warnings]).toEqual([{ ...x, tag }, { b: { ...x, tag } }, expected]);
  });

  it('can remove a property of a nested object that has moved', async () => {
    const { stored } = await run({ a: { left: tagged } }, async (tx) => {
      await copy(tx, 'a', 'plain');
      tx.delete('a');
      const moved = await read(tx, 'plain');
      delete (moved['left'] as Row)['tag'];
      tx.put('plain', moved);
    });
    expect(stored).toEqual({ plain: { left: x } });
  });

  it('keeps the properties of a written object that its schema changes again', async () => {
    const schema = z.object({ title: z.string().transform((title) => `${title}!`) });
    const twice = (tx: Tx) => copy(tx, 'a', 'a2').then(() => copy(tx, 'a2', 'a3'));
    expect((await run({ a: tagged }, twice, { a: schema })).stored['a3']).toMatchObject({ tag: 1 });
  });

  it('is warned if a clone lacks the properties that it could not see', async () => {
    const clone = async (tx: Tx) => {
      await copy(tx, 'a', 'b');
      tx.delete('a');
      tx.put('b2', structuredClone(await read(tx, 'b')));
      tx.delete('b');
    };
    const b = z.object({ title: z.string(), tag: z.number().optional() });
    const { stored, warnings } = await run({ a: { ...tagged, hidden: 1 } }, clone, { a: Task, b });
    expect([stored, warnings]).toEqual([{ b2: tagged }, ['dropped']]);
  });

  it('gets no symbol on a rewritten object that never had unknown properties', async () => {
    const { result } = await run({ a: tagged, a2: x }, async (tx) => {
      await tx.entries();
      tx.put('a2', { title: 'y' });
      return symbolsOf(await read(tx, 'a2')).length;
    });
    expect(result).toBe(0);
  });

  it('fails as soon as it reads back more properties than a value can hold', async () => {
    const values = Object.fromEntries(['a1', 'a2', 'a3'].map((key) => [key, { [key.padEnd(40_000)]: 1 }]));
    const merged: string[] = [];
    const merging = run(values, async (tx) => {
      for (const key of Object.keys(values)) {
        await copy(tx, key, 'a', await read(tx, 'a'));
        merged.push(key);
      }
    });
    await expect(merging).rejects.toMatchObject({ code: 'invalid' });
    expect(merged).not.toContain('a3');
  });
});

describe('an object from another prefix', () => {
  it.each<[string, Row, (tx: Tx, a: Row, b: Row) => void, Row, ...string[]]>([
    [
      'is swapped with the one that it replaces without a warning',
      { a: { title: 'x', tag: 1 }, b: { title: 'y' } },
      (tx, a, b) => {
        tx.put('a', b);
        tx.put('b', a);
      },
      { a: { title: 'y' }, b: { title: 'x', tag: 1 } },
    ],
    [
      'inherits nothing if any part of its value has unknown properties',
      { a: { id: 1, tag: 1 }, b: { id: 1, left: { tag: 2 } } },
      (tx, _, b) => {
        tx.put('a', b);
        tx.delete('b');
      },
      { a: { id: 1, left: { tag: 2 } } },
      'dropped',
    ],
    [
      'inherits by its id within a spread parent that has unknown properties',
      { a: { left: { id: 1, tag: 1 }, tag: 2 }, b: { id: 1, title: 'y' } },
      (tx, a, b) => tx.put('a', { ...a, left: b }),
      { a: { left: { id: 1, title: 'y', tag: 1 }, tag: 2 }, b: { id: 1, title: 'y' } },
      'assumed',
    ],
    [
      'is a template for the objects that the callback rebuilds within it',
      { a: { left: { title: 'x', tag: 1 } }, b: { left: { title: 'y' } } },
      (tx, _, b) => tx.put('a', Object.assign(b, { left: { title: 'z' } })),
      { a: { left: { title: 'z' } }, b: { left: { title: 'y' } } },
      'dropped',
    ],
    [
      'does not make an equal object stay, if it is only a template',
      { a: { title: 'x', tag: 1 }, b: { title: 'x' } },
      (tx, a, b) => {
        tx.put('c', a);
        tx.put('a', b);
      },
      { a: { title: 'x' }, b: { title: 'x' }, c: { title: 'x', tag: 1 } },
    ],
    [
      'moves if an object with another id replaces it',
      { a: { id: 1, tag: 1 } },
      (tx, a) => {
        tx.put('c', a);
        tx.put('a', { id: 2 });
      },
      { a: { id: 2 }, c: { id: 1, tag: 1 } },
    ],
    [
      'warns of the rows that it withholds, although its array is shorter than before',
      { a: { rows: [{ tag: 1 }, {}] } },
      (tx, a) => tx.put('c', { rows: Object.assign(rowsOf(a), { length: 1 }) }),
      { a: { rows: [{ tag: 1 }, {}] }, c: { rows: [{}] } },
      'withheld',
    ],
  ])('%s', async (_, values, change, expected, ...expectedWarnings) => {
    const { stored, warnings } = await run(values, async (tx) =>
      change(tx, await read(tx, 'a'), await read(tx, 'b')),
    );
    expect([stored, warnings]).toEqual([expected, expectedWarnings]);
  });
});

it('stored rows keep their properties if the schema changes each of them', async () => {
  const schema = z.array(z.object({ n: z.number().transform(Math.abs) }));
  const before = [-1, -2].map((n) => ({ n, tag: n }));
  const { stored } = await edit(before, (old) => old, schema);
  expect(stored['a']).toEqual(before.map(({ tag }) => ({ n: -tag, tag })));
});

describe('a merge of many objects', () => {
  const valuesOf = (prefix: string, count: number) =>
    Object.fromEntries(
      Array.from({ length: count }, (_, at) => [`${prefix}${at}`, { [`${prefix}${at}`]: 1 }]),
    );
  const merge = (values: Row) => Object.assign({}, ...Object.values(values)) as Row;
  const readAll = async (tx: Tx) =>
    Object.assign({}, ...(await tx.entries()).map(({ value }) => value)) as Row;

  it.each([
    [32, 33],
    [33, 2],
  ])('has at most 32 symbols after a write, and keeps the app’s own (%i)', async (count, symbols) => {
    const values = valuesOf('a', count);
    const { stored, result } = await run(values, async (tx) => {
      const sum = { ...(await readAll(tx)), [Symbol('own')]: 1 };
      tx.put('a', sum);
      tx.put('a', sum);
      return symbolsOf(sum).length;
    });
    expect([stored['a'], result]).toEqual([merge(values), symbols]);
  });

  it('keeps its properties if it is frozen', async () => {
    const values = valuesOf('a', 40);
    const { stored } = await run(values, async (tx) => {
      const sum = Object.freeze(await readAll(tx));
      tx.put('a', sum);
      tx.put('a', sum);
    });
    expect(stored['a']).toEqual(merge(values));
  });

  it.each([
    ['moves the properties of the prefix whose objects have all left', [], true],
    ['moves none if one object of each prefix stays', ['a7'], false],
  ])('%s', async (_, staying: string[], isMove) => {
    const left = valuesOf('a', 20);
    const { stored, result } = await run({ ...left, ...valuesOf('b', 20) }, async (tx) => {
      const sum = await readAll(tx);
      for (const key of Object.keys(left)) if (!staying.includes(key)) tx.delete(key);
      tx.put('plain', sum);
      tx.put('plain', sum);
      return structuredClone(await read(tx, 'plain'));
    });
    const expected = isMove ? merge(left) : {};
    expect([result, stored['plain']]).toEqual([expected, expected]);
  });

  it('leaves out the properties that the callback removes or sets', async () => {
    const values = valuesOf('a', 40);
    const { stored } = await run(values, async (tx) => {
      const sum = await readAll(tx);
      tx.put('a', sum);
      tx.put('a', { ...sum, a1: undefined });
    });
    expect(stored['a']).toEqual({ ...merge(values), a1: undefined });
  });
});

it('a warning without a logger names the key', async () => {
  const notices: string[] = [];
  const data = new ScriptedData({
    codec: JSON_CODEC,
    schemas: SCHEMAS,
    log: undefined as never,
    onNotice: ({ text }) => notices.push(text),
  });
  data.write('a1', '{"tag":1}');
  await new Transactions(data).update('a1', () => ({}));
  expect(notices).toEqual([`${WARNINGS.assumed} The key is "a1".`]);
});

it('a write that restores properties stays ephemeral', async () => {
  const data = new ScriptedData({ codec: JSON_CODEC, schemas: SCHEMAS });
  data.write('a', '{"tag":1}');
  await new Transactions(data).run(async (tx) => tx.put('a', await read(tx, 'a'), { ephemeral: true }));
  expect(data.stored.get('a')).toMatchObject({ value: '{"tag":1}', owner: 0 });
});
