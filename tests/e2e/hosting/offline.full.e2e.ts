import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { RealBrowser } from '../../../src/cli/drive/browser.ts';
import { builtLab, expect, openCluster, openTabs, Tab, test } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { expectToWork, kept } from '../support/offline.ts';

test.use({ serviceWorkers: 'allow' });

test('with the server stopped, three tabs reload, a fourth opens, and all read and write', async ({
  context,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 3);
  const [first] = tabs;
  if (first === undefined) throw new Error('three tabs');
  expect(await first.put('before', 'kept')).toMatchObject({ outcome: 'ok' });
  await kept(first);
  const ids = (await Promise.all(tabs.map((tab) => tab.status()))).map(({ memberId }) => memberId);
  await server.stop();

  await Promise.all(tabs.map((tab) => tab.reload()));
  for (const [position, tab] of tabs.entries()) expect((await tab.ready()).memberId).toBe(ids[position]);
  // The page's address stays as it was typed.
  const address = `${server.url}?heartbeatMs=120`;
  const fourth = await Tab.open(context, address);
  await expectToWork([...tabs, fourth]);
  expect(fourth.page.url()).toMatch(new RegExp(`\\?heartbeatMs=120#cluster=`));
  expect(await fourth.get('before')).toEqual({ outcome: 'ok', value: 'kept' });
  await fourth.page.getByRole('button', { name: 'Signaling server offline' }).click();
  await fourth.page.locator('tabraft-status-mark').getByText('More', { exact: true }).click();
  await expect(fourth.page.getByText(/Tabs in this browser can still find each other/)).toBeVisible();
});

/** Chromium writes the names of new caches some seconds after their content. */
async function cachesOnDisk(profile: string, url: string): Promise<number> {
  const folder = join(profile, 'Default/Service Worker/CacheStorage');
  const files = (await readdir(folder, { recursive: true })).filter((file) => file.endsWith('index.txt'));
  const lists = await Promise.all(files.map((file) => readFile(join(folder, file), 'latin1')));
  return lists.join('').split(`tabraft ${url}`).length - 1;
}

test('a browser that is killed and started again opens the page without a server', async ({
  profile,
  server,
}) => {
  const before = await RealBrowser.launch(LAUNCH.executablePath, profile);
  const [tab] = await openTabs(before, server.url, 1);
  if (tab === undefined) throw new Error('one tab');
  expect(await tab.put('before', 'kept')).toMatchObject({ outcome: 'ok' });
  await kept(tab);
  await server.stop();
  // The browser is killed as early as it can be: whatever it would write later is not there then.
  await expect.poll(() => cachesOnDisk(profile, server.url)).toBe(2);
  await before.kill();

  const after = await RealBrowser.launch(LAUNCH.executablePath, profile);
  try {
    const reopened = await openTabs(after, server.url, 1);
    await expectToWork(reopened);
    expect(await reopened[0]?.get('before')).toEqual({ outcome: 'ok', value: 'kept' });
  } finally {
    await after.close();
  }
});

// Vite emits a worker for every module that it visits, even if it then removes the code that starts that worker.
test('the offline cache lists only scripts that the page can load', async () => {
  const read = (file: string) => readFile(join(builtLab(), file), 'utf8');
  const { files } = JSON.parse(await read('build.json')) as { files: object };
  const unused = new Set(Object.keys(files).filter((file) => /^assets\/.+\.js$/.test(file)));
  expect([...unused]).toContainEqual(expect.stringContaining('worker'));

  const pending = ['index.html'];
  for (const file of pending) {
    const text = await read(file);
    const named = [...unused].filter((script) => text.includes(basename(script)));
    for (const script of named) unused.delete(script);
    pending.push(...named);
  }
  expect([...unused]).toEqual([]);
});
