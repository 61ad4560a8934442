import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { WebKit, webKitPath } from '../support/webkit.ts';

test.skip(webKitPath === undefined, 'webkit2gtk-driver or xvfb is not installed');

/** An app that reports what it finds, and reloads once its node has stopped. */
const appOf = (reportUrl: string): string => `<!doctype html><script type="module">
  import { openCluster } from '/lib/index.js';
  const report = (data) => fetch('${reportUrl}?' + new URLSearchParams(data), { mode: 'no-cors' });
  const room = await openCluster({ app: 'test', signaling: '/signaling' });
  const found = (await room.get('seat'))?.value ?? 'nothing';
  await room.put('seat', 'taken');
  await report({ found });
  while (room.status.phase !== 'stopped') {
    await room.put('seat', 'taken').catch(() => undefined);
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
  await report({ advice: room.status.advice, message: room.status.message });
  location.reload();
</script>`;

/** The id of the network process in a process group. WebKit runs IndexedDB there. */
function networkProcessOf(group: number): number {
  const isWanted = (id: string): boolean => {
    try {
      const stat = readFileSync(`/proc/${id}/stat`, 'utf8');
      return Number(/\(WebKitNetwork\w*\) \S \d+ (\d+)/.exec(stat)?.[1]) === group;
    } catch {
      return false; // It is no process, or has ended.
    }
  };
  return Number(readdirSync('/proc').find(isWanted));
}

// A WebDriver session ends with the network process, so this test starts the browser itself.
test('WebKit asks for a reload, and keeps its data, after its network process has ended', async ({
  profile,
  site,
}) => {
  test.slow();
  const reports: Record<string, string>[] = [];
  await using server = createServer((request, response) => {
    reports.push(Object.fromEntries(new URL(request.url ?? '', site.url).searchParams));
    response.setHeader('connection', 'close').end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  writeFileSync(
    join(site.folder, 'reporting.html'),
    appOf(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`),
  );
  const browser = spawn('xvfb-run', ['-a', webKitPath ?? '', `${site.url}reporting.html`], {
    stdio: 'ignore',
    detached: true,
    env: { PATH: process.env['PATH'], HOME: profile, WEBKIT_DISABLE_COMPOSITING_MODE: '1' },
  });
  const group = browser.pid ?? Number.NaN;
  try {
    await expect.poll(() => reports, { timeout: 60_000 }).toEqual([{ found: 'nothing' }]);
    process.kill(networkProcessOf(group), 'SIGKILL');
    await expect.poll(() => reports, { timeout: 120_000 }).toHaveLength(3);
    expect(reports.slice(1)).toEqual([
      { advice: 'reload', message: expect.not.stringContaining('deleted') },
      { found: 'taken' },
    ]);
  } finally {
    process.kill(-group, 'SIGTERM');
    await once(browser, 'exit');
  }
});

test('WebKit reports a deleted replica, and the check leaves no database behind', async ({ site }) => {
  const webKit = await WebKit.launch();
  try {
    const [tab] = await gather([await webKit.newPage(site.url)]);
    const replicas = () =>
      tab.page.evaluate(async () => {
        const names = (await indexedDB.databases()).map(({ name = '' }) => name);
        return names.filter((name) => /^tabraft(\/[^/]+\/[^/]+|-probe)$/.test(name));
      }, null);
    const [name = '', ...others] = await replicas();
    expect(others).toEqual([]);
    await tab.page.evaluate((deleted) => void indexedDB.deleteDatabase(deleted), name);
    await tab.until({ phase: 'stopped' });
    expect((await tab.status()).message).toContain('has been deleted');
    expect(await replicas()).toEqual([]);
  } finally {
    await webKit.close();
  }
});
