import { createHash } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseConfig } from '../../../../src/shared/config/schema.ts';
import { serveFolder } from '../../../support/served-folder.ts';

test('each text of an algorithm has its own path, and a deleted file does not break the configuration', async () => {
  const { folder } = await serveFolder('the lab', { 'my register.js': 'export default "first";' });
  const algorithmFile = join(folder, 'my register.js');
  const site = await serveFolder('the lab', {}, { algorithmFile });
  const currentPath = async (): Promise<string> => {
    const checked = parseConfig(JSON.parse(String((await site.ask('/config.json')).body)));
    return checked.ok ? `/${checked.config.algorithm}` : checked.problems.join();
  };
  const served = async (path: string, server = site): Promise<string> => {
    const { status, headers, body } = await server.ask(path);
    return `${status} ${headers['content-type']?.split(';')[0]} ${status === 200 ? /first|second/.exec(String(body))?.[0] : String(body)}`;
  };
  const first = await currentPath();
  expect(first).toMatch(/^\/algorithm\/\w{16}\/my%20register\.js\?\w{8}$/);
  await writeFile(algorithmFile, 'export default "second";');
  const second = await currentPath();
  expect([await served(first), await served(second)]).toEqual([
    '200 text/javascript first',
    '200 text/javascript second',
  ]);
  const restarted = await serveFolder('the lab', {}, { algorithmFile });
  expect([await served(second, restarted), await served(first, restarted)]).toEqual([
    '200 text/javascript second',
    '404 text/plain The module has changed. Reload all tabs.',
  ]);
  await rm(algorithmFile);
  expect(await served(await currentPath())).toBe(`404 text/plain ${algorithmFile}: there is no such file`);
});

test('the algorithm is served only under the host names that get the configuration', async () => {
  const { folder } = await serveFolder('the lab', { 'mine.js': 'export default "private";' });
  const site = await serveFolder('the lab', {}, { algorithmFile: join(folder, 'mine.js') });
  const { algorithm } = JSON.parse(String((await site.ask('/config.json')).body)) as { algorithm: string };
  const { status, body } = await site.ask(`/${algorithm}`, { host: 'other.example' });
  expect([status, String(body).includes('private')]).toEqual([403, false]);
});

test.each([
  ['missing.js', '--algorithm: missing.js: there is no such file'],
  ['README.md', 'expected a JavaScript or TypeScript file'],
])('the server does not start with the algorithm %s', async (algorithmFile, problem) => {
  await expect(serveFolder('the lab', {}, { algorithmFile })).rejects.toThrow(problem);
});

async function serveModule(files: Record<string, string | Buffer>, entry: string) {
  const { folder } = await serveFolder('the lab', {});
  for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), content);
  const site = await serveFolder('the lab', {}, { algorithmFile: join(folder, entry) });
  const path = async (): Promise<string> =>
    (JSON.parse(String((await site.ask('/config.json')).body)) as { algorithm: string }).algorithm;
  return { folder, path, bundle: async () => site.ask(`/${await path()}`) };
}

test.each([
  ['export const one = ;', 'util.ts:1:20: Unexpected ";"'],
  ['export const two = 2;', 'mine.ts:1:10: No matching export in "util.ts" for import "one"'],
  ['export { one } from "https://example.invalid/one.js";', 'util.ts:1:21: A URL cannot be imported'],
  [Buffer.from('// é', 'latin1'), /util\.ts: .*UTF-8/],
])('the server does not start if an imported file is %s', async (util, problem) => {
  const files = { 'mine.ts': "import { one } from './util.ts';\nexport default one;", 'util.ts': util };
  await expect(serveModule(files, 'mine.ts')).rejects.toThrow(problem);
});

test.each(['utf8', 'utf16le'] as const)(
  'a module in %s with a byte-order mark is served, under the hash that names its stored data in 2.0.0',
  async (encoding) => {
    const bytes = Buffer.from('\ufeffexport default "fine";\r\n', encoding);
    const { path, bundle } = await serveModule({ 'mine.js': bytes }, 'mine.js');
    expect((await path()).split('/')[1]).toBe(createHash('sha256').update(bytes).digest('hex').slice(0, 16));
    expect(String((await bundle()).body)).toContain('= "fine"');
  },
);

test('a bundle is cached for good and has its sources, and each change of it has another address', async () => {
  const util = 'export class Box { value?: number; }';
  const files = { 'mine.ts': "export { Box as default } from './util.ts';", 'util.ts': util };
  const { folder, path, bundle } = await serveModule(files, 'mine.ts');
  const { headers, body } = await bundle();
  expect(headers['cache-control']).toContain('immutable');
  const map: unknown = JSON.parse(atob(String(body).split('base64,').at(-1) ?? ''));
  expect(map).toMatchObject({ sourcesContent: expect.arrayContaining([util]) as unknown });
  const [place, version] = (await path()).split('?');
  // Like another release, this changes the bundle but none of the sources.
  await writeFile(
    join(folder, 'tsconfig.json'),
    '{ "compilerOptions": { "useDefineForClassFields": false } }',
  );
  const rebuilt = (await path()).split('?');
  expect([rebuilt[0] === place, rebuilt[1] === version]).toEqual([true, false]);
  await writeFile(join(folder, 'util.ts'), `${util} // edited`);
  expect((await path()).split('?')[0]).not.toBe(place);
});
