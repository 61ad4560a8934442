import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connectedTo, expect, Tab, test, TestServer } from '../support/fixtures.ts';

test('a reconnecting tab uses the latest credentials from config.json', async ({ context, profile }) => {
  const file = join(profile, 'config.json');
  const provide = async (username: string): Promise<void> => {
    // Nothing listens there: these tabs need no relay.
    const iceServers = [{ urls: 'turn:127.0.0.1:9', username, credential: 'secret' }];
    await writeFile(file, JSON.stringify({ iceServers }));
  };
  await provide('first');
  await context.addInitScript(() => {
    const usernames: (string | undefined)[] = [];
    Object.assign(globalThis, { usernames });
    globalThis.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super(configuration);
        usernames.push(configuration?.iceServers?.[0]?.username);
      }
    };
  });
  const usernamesIn = async ({ page }: Tab) => {
    // A tab is connected over a fallback before it has created its WebRTC connection.
    await expect.poll(() => page.evaluate('usernames.length')).toBeGreaterThan(0);
    return page.evaluate(() => (globalThis as unknown as { usernames: string[] }).usernames.splice(0));
  };

  const server = new TestServer(file);
  await server.start();
  try {
    const tab = await Tab.open(context, server.url);
    await tab.ready();
    const other = await Tab.open(context, server.url);
    await other.ready();
    await connectedTo(tab, 1);
    expect(new Set(await usernamesIn(tab))).toEqual(new Set(['first']));

    await provide('second');
    // The tab asks again only if its credentials are old.
    await tab.page.evaluate(() => {
      const now = Date.now.bind(Date);
      Date.now = () => now() + 60_000;
    });
    await other.page.close();
    await (await Tab.open(context, server.url)).ready();
    await expect
      .poll(async () => (await tab.status()).peers.some(({ state }) => state === 'connected'))
      .toBe(true);
    expect(new Set(await usernamesIn(tab))).toEqual(new Set(['second']));
  } finally {
    await server.stop();
  }
});
