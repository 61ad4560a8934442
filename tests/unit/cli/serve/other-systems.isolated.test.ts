import { realpathSync } from 'node:fs';
import { open, realpath } from 'node:fs/promises';
import { Server } from 'node:net';
import { platform } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { startServer } from '../../../../src/cli/serve/http.ts';
import { serveFolder } from '../../../support/served-folder.ts';

// Mocks imitate what Windows and macOS do differently, so these tests run on every system.

vi.mock('node:fs/promises', { spy: true });
vi.mock('node:os', { spy: true });

const errorWith = (code: string): Error => Object.assign(new Error(code), { code });

afterEach(() => {
  vi.resetAllMocks();
  vi.restoreAllMocks();
});

describe('on Windows', () => {
  beforeEach(() => {
    vi.mocked(platform).mockReturnValue('win32');
  });

  test.each(['/a.js:Zone.Identifier', '/a.js%3A%3A$DATA', '/C:/a.js', '/assets%5Ca.js', '/assets\\a.js'])(
    '%s does not reach the file system',
    async (path) => {
      const { ask } = await serveFolder('an app', { 'a.js': 'script', 'assets/a.js': 'script' });
      expect((await ask(path)).status).toBe(404);
      expect(realpath).not.toHaveBeenCalled();
    },
  );

  test('a route with a colon gets the app’s page', async () => {
    const { ask } = await serveFolder('an app');
    expect(String((await ask('/slots/12:30')).body)).toBe('the page');
  });

  test.each(['EBUSY', 'EPERM'])('the lab waits for a file that a build has locked (%s)', async (code) => {
    const { ask } = await serveFolder('the lab');
    vi.mocked(open).mockRejectedValueOnce(errorWith(code));
    expect(String((await ask('/')).body)).toBe('the page');
  });

  test('the lab does not wait for a file on a broken disk', async () => {
    vi.spyOn(console, 'error').mockImplementation(() => undefined);
    const { ask } = await serveFolder('the lab');
    vi.mocked(open).mockRejectedValueOnce(errorWith('EIO'));
    expect((await ask('/')).status).toBe(500);
  });

  test('a reserved port is not mistaken for a privileged one', async () => {
    vi.spyOn(Server.prototype, 'listen').mockImplementation(() => {
      throw errorWith('EACCES');
    });
    const options = { port: 5173, host: null, distDir: '.', configFile: null };
    await expect(startServer(options)).rejects.toThrow('The system reserves port 5173');
    await expect(startServer({ ...options, port: 80 })).rejects.toThrow('choose one above 1023');
  });
});

test.skipIf(process.platform === 'win32')('other systems serve a file with a colon in its name', async () => {
  const { ask } = await serveFolder('an app', { '12:30.txt': 'lunch' });
  expect(String((await ask('/12:30.txt')).body)).toBe('lunch');
});

test('a configuration file in the served folder is rejected even if its path differs in letter case', async () => {
  const { folder } = await serveFolder('an app', { 'dist/index.html': 'page', 'Dist/tabraft.json': '{}' });
  vi.spyOn(realpathSync, 'native').mockImplementation((path) => String(path).toLowerCase());
  const paths = {
    distDir: folder,
    appDir: join(folder, 'dist'),
    configFile: join(folder, 'Dist/tabraft.json'),
  };
  await expect(startServer({ port: 0, host: null, ...paths })).rejects.toThrow('every visitor could read it');
});
