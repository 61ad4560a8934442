import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');

/** The built library has `idb` without its iterators. The tests of the storage run the sources, and would not notice. */
test('no module of the worker that imports idb uses its iterators', async () => {
  const bundle = await rolldown({ input: join(ROOT, 'src/node/worker.ts'), platform: 'browser' });
  const { output } = await bundle.generate({ codeSplitting: false });
  await bundle.close();
  const sources = output[0].moduleIds
    .filter((id) => id.endsWith('.ts'))
    .map((id) => ({ id, code: readFileSync(id, 'utf8') }))
    .filter(({ code }) => code.includes("from 'idb'"));
  expect(sources).not.toEqual([]);
  expect(sources.filter(({ code }) => /for await|\.iterate\(/.test(code)).map(({ id }) => id)).toEqual([]);
});
