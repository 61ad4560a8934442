import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Comlink from 'comlink';
import { expect, onTestFinished, test } from 'vitest';
import { rolldown } from 'rolldown';
import { slimComlink, slimFflate } from '../../../scripts/package/slim-dependencies.mjs';
import { Reader } from '../../../src/core/common/bytes.ts';
import * as compression from '../../../src/core/common/compression.ts';
import { importBuilt } from '../../support/import-built.ts';

const ROOT = join(import.meta.dirname, '../../..');

/** The built library has `idb` without its iterators, cursors and indexes. The tests of the storage run the sources, and would not notice. */
test('no module of the worker that imports idb uses its iterators, cursors or indexes', async () => {
  const bundle = await rolldown({ input: join(ROOT, 'src/node/worker.ts'), platform: 'browser' });
  const { output } = await bundle.generate({ codeSplitting: false });
  await bundle.close();
  const sources = output[0].moduleIds
    .filter((id) => id.endsWith('.ts'))
    .map((id) => ({ id, code: readFileSync(id, 'utf8') }))
    .filter(({ code }) => code.includes("from 'idb'"));
  expect(sources).not.toEqual([]);
  expect(
    sources
      .filter(({ code }) => /for await|\.iterate\(|Cursor\(|\.index\(|FromIndex\(/.test(code))
      .map(({ id }) => id),
  ).toEqual([]);
});

test('the built worker compresses to the same bytes as the sources, and rejects damaged data', async () => {
  const built = await importBuilt<typeof compression>(
    join(ROOT, 'src/core/common/compression.ts'),
    slimFflate(),
  );
  const bytes = new TextEncoder().encode(
    JSON.stringify(Array.from({ length: 20_000 }, (_, at) => ({ at: at ** 2 }))),
  );
  const compressed = built.compress(bytes) ?? new Uint8Array();
  expect(Buffer.compare(compressed, compression.compress(bytes) ?? bytes)).toBe(0);
  expect(Buffer.compare(built.readCompressed(new Reader(compressed)), bytes)).toBe(0);
  expect(() => built.readCompressed(new Reader(compressed.fill(0xff, 6, 100)))).toThrow('is damaged');
});

test('the built comlink passes on results, errors and transferred values', async () => {
  const path = join(ROOT, 'node_modules/comlink/dist/esm/comlink.mjs');
  const { expose, transfer, wrap } = await importBuilt<typeof Comlink>(path, slimComlink());
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const api = {
    sizeOf: (buffer: ArrayBuffer) => buffer.byteLength,
    fail: () => Promise.reject(new Error('It has failed.')),
  };
  expose(api, port1);
  const remote = wrap<typeof api>(port2);
  const buffer = new ArrayBuffer(3);
  expect([await remote.sizeOf(transfer(buffer, [buffer])), buffer.byteLength]).toEqual([3, 0]);
  await expect(remote.fail()).rejects.toThrow('It has failed.');
});
