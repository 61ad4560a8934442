import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { STORAGE_KEYS } from '../../../src/shared/base/storage-keys.ts';
import { loginOf } from '../../../src/rooms/test-kits/playwright/saved-login.ts';

const stateWith = (keys: string[], databases: string[], files: string[]) => ({
  cookies: [],
  origins: [
    {
      origin: 'https://app.test',
      localStorage: keys.map((name) => ({ name, value: 'value' })),
      indexedDB: databases.map((name) => ({ name })),
      opfs: files.map((path) => ({ path })),
    },
  ],
});

test('a saved login includes the app’s storage, but not the library’s', async () => {
  const keys = Object.entries(STORAGE_KEYS)
    .filter(([name, { store }]) => store === 'localStorage' && !name.startsWith('lab'))
    .map(([, { key }]) => (key as (...parts: string[]) => string)('a', 'b'));
  const databases = ['tabraft/room/member', 'tabraft-app/app', 'tabraft-self', 'tabraft-rollbacks'];
  const own = ['token', 'tabraft-demo'];
  const saved = stateWith(
    [...own, ...keys],
    [...own, ...databases],
    [...own, 'tabraft-log', 'tabraft-log/room'],
  );
  expect(await loginOf(saved)).toEqual(stateWith(own, own, own));
});

test('a saved login can be a file that has only cookies', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tabraft-login-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'state.json');
  const cookies = [{ name: 'session', value: 'secret' }];
  await writeFile(file, JSON.stringify({ cookies }));
  expect(await loginOf(file)).toEqual({ cookies, origins: [] });
});
