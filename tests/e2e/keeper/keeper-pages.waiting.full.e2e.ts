import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import sirv from 'sirv';
import { buildLibrary } from '../../../scripts/package/build-library.mjs';
import { createSignalingServer } from '../../../signaling/index.ts';
import { systemClock } from '../../../src/shared/base/clock.ts';
import { DeployWatch } from '../../../src/rooms/keeper/page/deploys.ts';
import { KeptRoom } from '../../../src/rooms/keeper/kept-room.ts';
import type { RoomLink } from '../../../src/rooms/keeper/links.ts';
import { pollPage } from '../../../src/rooms/keeper/poll-page.ts';
import { ChromiumPage } from '../../../src/rooms/keeper/room-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { buildReleaseLibrary, hasReleases } from '../support/release-builds.ts';
import { visit } from '../support/visit.ts';

test.use({ serviceWorkers: 'block' });

const TIMING = { clock: systemClock, timeoutMs: 15_000, deployEveryMs: 500 };
const cleanups: (() => Promise<unknown>)[] = [];

test.afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** `before` and `after` run around `withActions`. */
const scriptOf = ({ version = 1, before = '', after = '' } = {}): string => `
import { isGuestLink, openCluster } from './index.js';
import { withActions } from './actions.js';
import { openGuest } from './guest.js';

if ('tabraftKeeper' in window) {
  (await navigator.serviceWorker.register('/sw.js')).addEventListener('updatefound', () => {});
  (await navigator.serviceWorker.ready).active.postMessage('hello');
}
const open = isGuestLink(location.hash) ? openGuest : openCluster;
window.appCluster = await open({ app: 'count', signaling: '/signaling', invitation: location.hash });
${before}
const add = async (tx) => tx.put('count', String(Number((await tx.get('count'))?.value ?? 0) + 1));
window.appActions = withActions(appCluster, { version: ${version}, actions: { add } });
${after}`;

/** A site whose files need a cookie, and whose page may not fetch. Each deploy removes all files of the one before. */
async function startSite(library: string) {
  const site = { url: '', folder: '/1/', script: scriptOf() };
  const files = sirv(library, { dev: true });
  const server = createServer((request, response) => {
    const { url = '', headers } = request;
    if (url === '/') {
      response.writeHead(200, {
        'content-type': 'text/html',
        'content-security-policy': `default-src 'none'; script-src 'self'; connect-src ws://${headers.host}/signaling`,
        'set-cookie': 'seen=1; SameSite=Strict; HttpOnly',
      });
      response.end(`<!doctype html><script type="module" src="${site.folder}main.js"></script>`);
    } else if (headers.cookie === undefined) response.writeHead(401).end();
    else if (!url.startsWith(site.folder)) response.writeHead(404).end();
    else if (url.endsWith('/main.js'))
      response.writeHead(200, { 'content-type': 'text/javascript' }).end(site.script);
    else files(Object.assign(request, { url: url.slice(site.folder.length - 1) }), response);
  });
  const signaling = createSignalingServer({ server });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  site.url = `http://localhost:${(server.address() as AddressInfo).port}/`;
  cleanups.push(async () => {
    await signaling.close();
    server.close().closeAllConnections();
  });
  return site;
}

async function openApp(browser: BrowserContext, url: string): Promise<Page> {
  const page = await visit(browser, url);
  await expect.poll(() => page.evaluate(() => 'appActions' in window)).toBe(true);
  await page.evaluate(() => appCluster.ready());
  return page;
}

async function linkOf(host: Page): Promise<RoomLink> {
  const invitation = await host.evaluate(() => appCluster.invitation);
  return { line: 1, id: 'room', url: host.url() + invitation, secret: invitation.slice('#c='.length) };
}

async function newPage(browser: BrowserContext): Promise<ChromiumPage> {
  return new ChromiumPage(await browser.newPage(), TIMING.timeoutMs, () => undefined);
}

function keep(browser: BrowserContext, link: RoomLink) {
  const lines: string[] = [];
  const room = new KeptRoom({
    ...TIMING,
    link,
    backups: {
      newest: () => Promise.resolve(null),
      isDue: () => Promise.resolve(false),
      add: () => Promise.reject(new Error('None is due.')),
      addManual: () => Promise.reject(new Error('None is due.')),
      addRollbacks: () => Promise.resolve(),
    },
    deploys: new DeployWatch(),
    newPage: () => newPage(browser),
    diskSpace: () => 'enough',
    onChange: ({ state, message }) => lines.push(`${state}: ${message ?? ''}`),
    onError: () => undefined,
  });
  void room.run();
  cleanups.push(() => room.stop());
  const until = (line: RegExp) => expect.poll(() => lines.at(-1), { timeout: 60_000 }).toMatch(line);
  return { room, lines, until };
}

/** The names of the site's databases that belong to a room. */
async function copiesIn(browser: BrowserContext): Promise<string[]> {
  const all = await browser.pages()[0]?.evaluate(() => indexedDB.databases());
  return (all ?? []).map(({ name = '' }) => name).filter((name) => name.startsWith('tabraft/'));
}

test('a keeper keeps running actions through broken deploys and a good one', async ({
  otherBrowser,
  profile,
}) => {
  test.setTimeout(300_000);
  await buildLibrary(profile);
  const site = await startSite(profile);
  const host = await openApp(await otherBrowser(), site.url);
  const guestsLink = await host.evaluate(() => appCluster.invite({ read: ['count'], actions: ['add'] }));
  const browser = await otherBrowser();
  const { room, lines, until } = keep(browser, await linkOf(host));
  await until(/^ready: $/);
  await host.context().close();
  const copies = (await copiesIn(browser)).length;

  const guest = await openApp(await otherBrowser(), site.url + guestsLink);
  const stop = new AbortController();
  const stream = (async () => {
    let count = 0;
    for (; count < 10_000 && !stop.signal.aborted; count += 1)
      await guest.evaluate(async () => {
        await appActions.run('add');
        await new Promise((resolve) => setTimeout(resolve, 50));
      });
    return count;
  })();

  await test.step('the old actions stay active if a deploy raises the version and then hangs', async () => {
    const after = 'await appCluster.ready(); setTimeout(() => { for (;;); }, 1000);';
    Object.assign(site, { folder: '/2/', script: scriptOf({ version: 2, after }) });
    await until(/^bad-deploy: .*is not responding/);
  });

  await test.step('a good deploy takes over, and the closed pages leave no replica behind', async () => {
    Object.assign(site, { folder: '/3/', script: scriptOf() });
    await until(/^ready: $/);
    stop.abort();
    const count = await stream;
    expect(await guest.evaluate(async () => (await appCluster.get('count'))?.value)).toBe(String(count));
    expect(lines.join('\n')).not.toMatch(/^failed|outdated|deploy check/m);
    await expect.poll(() => browser.pages().length).toBe(1);
    await expect.poll(() => copiesIn(browser), { timeout: 60_000 }).toHaveLength(copies);
  });

  await test.step('after a restart, a page without the actions is not ready', async () => {
    const link = { line: 1, id: 'room', url: browser.pages()[0]?.url() ?? '' };
    await room.stop();
    site.script = scriptOf({ before: 'typo();' });
    const restarted = keep(browser, { ...link, secret: new URL(link.url).hash.slice('#c='.length) });
    await restarted.until(/^no-actions: .*typo is not defined/);
    expect(restarted.lines.join('\n')).not.toMatch(/^ready/m);
  });

  await test.step('Playwright records none of the page’s requests', async () => {
    const [page] = browser.pages();
    const requests: string[] = [];
    page?.on('request', (request) => requests.push(request.url()));
    await page?.evaluate(`import('/3/index.js?again').then(() => null)`);
    expect(requests).toEqual([]);
  });
});

for (const release of ['this release', '2.0.0'] as const)
  test(`a page of ${release} lists its rooms and rollbacks, and erases a room`, async ({
    otherBrowser,
    profile,
  }) => {
    test.skip(release !== 'this release' && !hasReleases(), 'It needs the git history.');
    test.setTimeout(300_000);
    const library = join(profile, 'lib');
    await (release === 'this release' ? buildLibrary(library) : buildReleaseLibrary(release, library));
    const site = await startSite(library);
    const browser = await otherBrowser();
    const host = await openApp(browser, site.url);
    const kept = await linkOf(host);
    const copies = await copiesIn(browser);
    const other = await host.evaluate<string>(`import('/1/index.js')
      .then(({ createCluster }) => createCluster({ app: 'count', signaling: '/signaling' }))
      .then((room) => room.ready().then(() => room.invitation.slice(3)))`);
    await host.close();

    const page = await newPage(browser);
    await page.load(kept, 'restore');
    for await (const { kind } of pollPage(page, TIMING)) if (kind === 'opening') break;
    expect((await page.storedRooms()).sort()).toEqual([kept.secret, other].sort());
    await page.erase(other);
    expect(await page.storedRooms()).toEqual([kept.secret]);
    expect(await copiesIn(browser)).toEqual(copies);

    const serving = await newPage(browser);
    await serving.load(kept, 'keep');
    for await (const { kind } of pollPage(serving, TIMING)) if (kind === 'open') break;
    const rollbacks = () =>
      serving.withRollbacks((all) =>
        Promise.all(all.map(async (each) => [each.savedAt, each.digest, await each.text()])),
      );
    expect(await rollbacks()).toEqual([]);
    // These stand for the library's rollbacks. The second one needs several chunks.
    const texts = ['abc', '€'.repeat(800_000)];
    await browser
      .pages()
      .at(-1)
      ?.evaluate((all) => {
        const files = all.map((text, savedAt) => ({ savedAt, backup: new Blob([text]) }));
        tabraftKeeper.room().rollbacks = () => Promise.resolve(files);
      }, texts);
    expect(await rollbacks()).toEqual([
      [0, 'ba7816bf', 'abc'],
      [1, expect.any(String), texts[1]],
    ]);
  });
