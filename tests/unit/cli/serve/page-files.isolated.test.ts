import { once } from 'node:events';
import type * as FileSystem from 'node:fs/promises';
import { mkdtemp, open, rm, truncate, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { PageFiles } from '../../../../src/cli/serve/files.ts';

vi.mock('node:fs/promises', { spy: true });

/** Longer than a file needs to count as complete. */
const SETTLE_MS = 150;

let folder: string;
let file: string;
let server: Server;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
  file = join(folder, 'page.js');
  await writeFile(file, 'old '.repeat(1000));
  await writeFile(join(folder, 'index.html'), 'the page');
  const files = new PageFiles(folder);
  server = createServer((request, response) => void files.answer(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await sleep(SETTLE_MS);
});

afterEach(async () => {
  server.close();
  await rm(folder, { recursive: true });
  vi.mocked(open).mockReset();
});

async function load(path: string): Promise<{ status: number; text: string; headers: Headers }> {
  const response = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
  return { status: response.status, text: await response.text(), headers: response.headers };
}

/** Lets a build act after the server has opened a file and seen its size, and before it reads it. */
function betweenStatAndRead(act: () => Promise<void>, times: 'once' | 'always' = 'once'): void {
  const openAndAct: typeof open = async (...args) => {
    const real = await vi.importActual<typeof FileSystem>('node:fs/promises');
    const handle = await real.open(...args);
    const stat = handle.stat.bind(handle) as () => ReturnType<typeof handle.stat>;
    vi.spyOn(handle, 'stat').mockImplementationOnce(async () => {
      const stats = await stat();
      await act();
      return stats;
    });
    return handle;
  };
  if (times === 'once') vi.mocked(open).mockImplementationOnce(openAndAct);
  else vi.mocked(open).mockImplementation(openAndAct);
}

describe('a file that a build changes between stat and read', () => {
  test('is served with its old content if the build deletes it', async () => {
    betweenStatAndRead(() => rm(file));
    expect(await load('/page.js')).toMatchObject({ status: 200, text: 'old '.repeat(1000) });
    expect(await load('/page.js')).toMatchObject({ status: 404, text: 'Not found\n' });
  });

  test.each([
    ['shortens', () => truncate(file, 40), 'old '.repeat(10)],
    [
      'writes different content of the same length to',
      () => writeFile(file, 'new '.repeat(1000)),
      'new '.repeat(1000),
    ],
    ['appends to', () => writeFile(file, 'end', { flag: 'a' }), `${'old '.repeat(1000)}end`],
  ])('is served with its new content if the build %s it', async (_name, act, text) => {
    betweenStatAndRead(act);
    const response = await load('/page.js');
    expect([response.status, response.text]).toEqual([200, text]);
  });
});

test.each([
  ['keeps changing', () => writeFile(file, 'more', { flag: 'a' })],
  ['stays empty', () => truncate(file, 0)],
])('a file that %s is answered with 503', async (_name, act) => {
  betweenStatAndRead(act, 'always');
  const { status, text, headers } = await load('/page.js');
  expect([status, text, headers.get('retry-after')]).toEqual([
    503,
    'The page is being built. It will load automatically when it is ready.\n',
    '2',
  ]);
});

test('the response for a page that a build has deleted asks the browser to retry', async () => {
  await rm(join(folder, 'index.html'));
  const { status, headers } = await load('/');
  expect([status, headers.get('refresh')]).toEqual([503, '2']);
  await writeFile(join(folder, 'index.html'), 'the new page');
  expect(await load('/')).toMatchObject({ status: 200, text: 'the new page' });
});
