import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import sirv from 'sirv';
import { createSignalingServer } from '../../../signaling/index.ts';
import { AppTab, gather, test as base, type Driven } from '../support/app-site.ts';
import { firefoxPath } from '../support/firefox.ts';
import { expect } from '../support/fixtures.ts';

// A tab needs a further worker to stand in for a closed one. By then, a deploy may have removed the worker's file.

/** Serves one build at a time, under `/1/` and later under `/2/`. Browsers must revalidate each file. */
interface Host {
  readonly url: string;
  build: 1 | 2;
  /** The Content-Security-Policy. */
  policy: string | null;
  /** The files of the other build that were requested. */
  readonly missed: Set<string>;
}

const test = base.extend<{ host: Host }>({
  host: async ({ site }, use) => {
    const serve = sirv(site.folder, { dev: true, etag: true });
    const server = createServer((request, response) => {
      const path = request.url ?? '/';
      const [, build, file] = /^\/(\d)\/(.+)$/.exec(path) ?? [];
      if (build !== undefined && Number(build) !== host.build) {
        host.missed.add(path);
        response.writeHead(404).end();
        return;
      }
      if (file !== undefined) request.url = `/lib/${file}`;
      response.setHeader('Cache-Control', 'public, max-age=0, must-revalidate');
      if (host.policy !== null) response.setHeader('Content-Security-Policy', host.policy);
      serve(request, response);
    });
    const signaling = createSignalingServer({ server });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://localhost:${(server.address() as AddressInfo).port}/`;
    const host: Host = { url, build: 1, policy: null, missed: new Set() };
    await use(host);
    await signaling.close();
    server.closeAllConnections();
    server.close();
  },
});

interface Browser {
  newPage(): Promise<{ goto(url: string): Promise<unknown> }>;
}

async function visit(browser: Browser, { url }: Host): Promise<Driven> {
  const page = await browser.newPage();
  await page.goto(url);
  return page as unknown as Driven;
}

/** One browser has two tabs. The app is deployed, and the tab with the only vote closes. Returns the other one. */
async function outliveDeploy(browser: Browser, host: Host): Promise<AppTab> {
  const pages = [await visit(browser, host), await visit(browser, host)] as const;
  const [first, second] = await gather(pages, { library: '/1/index.js' });
  await second.untilVoters('A');
  host.build = 2;
  await first.page.close();
  return second;
}

const CLAIMS: Record<string, (browser: Browser, host: Host) => Promise<void>> = {
  'goes on writing after a deploy has removed the worker’s file': async (browser, host) => {
    const tab = await outliveDeploy(browser, host);
    await tab.expectToWrite();
    expect([...host.missed]).toEqual(['/1/worker.js']);
  },
  'asks for a reload after a deploy if its policy forbids a copy of the worker': async (browser, host) => {
    host.policy = "worker-src 'self'";
    const tab = await outliveDeploy(browser, host);
    await tab.until({
      phase: 'no-quorum',
      outage: { cause: 'needs-reload', missing: ['A'], needed: 1 },
      message: expect.stringContaining('Reload the page.') as unknown as string,
    });
    await tab.page.close();
    const reloaded = new AppTab(await visit(browser, host));
    await reloaded.open({ library: '/2/index.js' });
    await reloaded.expectToWrite();
  },
};

for (const [claim, play] of Object.entries(CLAIMS)) {
  test(`in Chromium, the remaining tab ${claim}`, ({ context, host }) => play(context, host));

  test.describe(() => {
    test.skip(firefoxPath === undefined, 'no Firefox is installed');
    test(`in Firefox, the remaining tab ${claim}`, ({ firefox, host }) => play(firefox, host));
  });
}
