import { mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { trimClasses } from '../../../scripts/package/trim-classes.mjs';
import { importBuilt } from '../../support/import-built.ts';

/** Builds a class with these members, and runs `use` on an instance `a`. */
async function build(members: string, use: string, isClosed = true) {
  const folder = await realpath(await mkdtemp(join(tmpdir(), 'tabraft-')));
  onTestFinished(() => rm(folder, { recursive: true }));
  const input = join(folder, 'a.ts');
  await writeFile(
    input,
    `/* “…” */ class A { ${members} } export const a = new A(); export const result = ${use};`,
  );
  const plugin = trimClasses(isClosed ? folder : undefined);
  const { a, result } = await importBuilt<{ a: object; result: unknown }>(input, plugin);
  return {
    result,
    fields: Object.keys(a),
    methods: Object.getOwnPropertyNames(Object.getPrototypeOf(a)).slice(1),
  };
}

const FIELDS = '#one = 1; private two = 2; constructor(private readonly four = 4, readonly open = 0) {}';

test('private fields become # fields', async () => {
  const built = await build(
    `${FIELDS} sum() { return this.#one + (() => this.two)() + this.four; }`,
    'a.sum()',
  );
  expect(built).toMatchObject({ result: 7, fields: ['open'] });
});

test.each([
  ['of another instance', 'sum(other: A) { return this.#one + other.two; }', 'a.sum(a)'],
  ['by destructuring', 'sum() { const { two } = this; return this.#one + two; }', 'a.sum()'],
  [
    'with another this',
    'sum() { return this.#one + { two: 2, get() { return this.two; } }.get(); }',
    'a.sum()',
  ],
  ['from outside', 'sum() { return this.#one; }', "a.sum() + a['two']"],
])('a private field keeps its name if it may be read %s', async (_, method, use) => {
  const { result, fields } = await build(`${FIELDS} ${method}`, use);
  expect([result, fields.includes('two')]).toEqual([3, true]);
});

test('a class without # members still works behind a proxy', async () => {
  const { result } = await build('private two = 2; get() { return this.two; }', 'new Proxy(a, {}).get()');
  expect(result).toBe(2);
});

test('a method that nothing names is dropped, but only in the closed folder', async () => {
  const members = 'called() {} named() {} get taken() { return 1; } toJSON() {} unused() {}';
  const use = "[a.called(), 'named', (({ taken }) => taken)(a)]";
  const kept = ['called', 'named', 'taken', 'toJSON'];
  expect((await build(members, use)).methods).toEqual(kept);
  expect((await build(members, use, false)).methods).toEqual([...kept, 'unused']);
});
