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
