import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type WebSocket from 'ws';
import { readStartOptions } from '../../../src/cli/common/start-options.ts';
import { adviceIn, wordsOf } from '../../support/advice.ts';
import { serveFolder } from '../../support/served-folder.ts';
import { sendJoin, startSite } from '../../support/signaling-site.ts';

// Each test takes the advice out of a message of the server, follows it, and sees the work succeed.

type Page = Pick<WebSocket.ClientOptions, 'origin' | 'headers'>;

let warnings: string[];
beforeEach(() => {
  warnings = [];
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  vi.spyOn(console, 'warn').mockImplementation((text: string) => void warnings.push(text));
});
afterEach(() => vi.restoreAllMocks());

/** Returns `joined`, or the reason of the rejection. */
async function visit(site: { readonly port: number }, page: Page): Promise<string> {
  const response = await (await sendJoin(site, crypto.randomUUID(), page)).next();
  return response.type === 'refused' ? response.reason : response.type;
}

async function emptyConfig(): Promise<string> {
  const { folder } = await serveFolder('an app', { 'config.json': '{}' });
  return join(folder, 'config.json');
}

const STRANGER = { origin: 'https://stranger.example' };
const named = (host: string): Page => ({ origin: `https://${host}`, headers: { host } });

describe.each<[string, 'only it' | 'all']>([
  ['https://app.example', 'only it'],
  ['https://app.example:8443', 'only it'],
  ['http://app.example:443', 'only it'],
  ['https://xn--bcher-kva.example', 'only it'],
  ['https://[2001:db8::7]:8443', 'only it'],
  ['chrome-extension://abcdefghijklmnopabcdefghijklmnop', 'only it'],
  ['capacitor://app.example', 'only it'],
  ['app://Bundle', 'only it'],
  ['app://-', 'only it'],
  ['file://', 'only it'],
  ['moz-extension://0b6f2c1e-7a54-4d0c-9f3b-2e8d1c5a7b90', 'all'],
  ['safari-web-extension://0b6f2c1e-7a54-4d0c-9f3b-2e8d1c5a7b90', 'all'],
  ['null', 'all'],
  [`https://${'preview.'.repeat(20)}example`, 'all'],
])('a rejected page from %s', (origin, admitted) => {
  /** The advice admits other sites only if it says so. */
  async function expectAdmitted(site: { readonly port: number }, reason: string): Promise<void> {
    expect(await visit(site, { origin })).toBe('joined');
    const admitsAll = (await visit(site, STRANGER)) === 'joined';
    expect([admitsAll, reason.includes('all origins')]).toEqual([admitted === 'all', admitted === 'all']);
  }

  test('can join once the suggested flag is set', async () => {
    const reason = await visit(await serveFolder('an app'), { origin });
    // This server reads no configuration, so the flag ends the advice.
    const { origins } = readStartOptions(wordsOf(adviceIn(reason, /start it with (\S+ \S+)$/)), {});
    await expectAdmitted(await serveFolder('an app', {}, { origins }), reason);
  });

  test('can join once the suggested configuration is used', async () => {
    const configFile = await emptyConfig();
    const site = await serveFolder('an app', {}, { configFile });
    const reason = await visit(site, { origin });
    const origins = [adviceIn(reason, /add "(\S+)" to signaling\.origins in its configuration/)];
    await writeFile(configFile, JSON.stringify({ signaling: { origins } }));
    await expectAdmitted(site, reason);
  });

  test('can join once the suggested option is set', async () => {
    const reason = await visit(await startSite(), { origin });
    const origins = [adviceIn(reason, /add "(\S+)" to the option origins of createSignalingServer/)];
    await expectAdmitted(await startSite({ origins }), reason);
  });
});

test.each(['capacitor://localhost', 'tauri://localhost', 'http://tauri.localhost', 'https://localhost'])(
  'a native app at %s needs no option',
  async (origin) => {
    expect(await visit(await startSite(), { origin, headers: { host: 'tabs.example' } })).toBe('joined');
  },
);

test.each(['null', 'wss://example.org', 'example.org:8443', 'chrome-extension://'])(
  'neither the flag nor the option accepts %s as an origin',
  async (origin) => {
    expect(() => readStartOptions(['--origin', origin], {})).toThrow("Option '--origin <url>' argument");
    await expect(startSite({ origins: [origin] })).rejects.toThrow('origins: expected');
  },
);

describe.each(['tabs.example', 'tabs.example:8443', 'tabs.example.'])(
  'with the unknown host name %s',
  (host) => {
    test('the lab’s server works with the suggested flag', async () => {
      const reason = await visit(await serveFolder('the lab'), named(host));
      const { origins } = readStartOptions(wordsOf(adviceIn(reason, /start it with (.+)$/)), {});
      const site = await serveFolder('the lab', {}, { origins });
      expect(await visit(site, named(host))).toBe('joined');
      expect((await site.ask('/config.json', { host })).status).toBe(200);
    });

    test('an app’s server works with the suggested option', async () => {
      const reason = await visit(await startSite({ allowedHosts: [] }), named(host));
      const allowedHosts = [adviceIn(reason, /add "(\S+)" to allowedHosts/)];
      expect(await visit(await startSite({ allowedHosts }), named(host))).toBe('joined');
    });
  },
);

test('the error for a non-local listen address suggests an address that works', async () => {
  const problem = await serveFolder('an app', {}, { host: '192.0.2.1' }).then(String, String);
  const { host } = readStartOptions(['--host', adviceIn(problem, /a local address or (\S+)$/)], {});
  expect(await visit(await serveFolder('an app', {}, { host }), {})).toBe('joined');
});

test('each client behind a proxy has its own limits once the warning’s suggestion is applied', async () => {
  const limits = { connectionsPerAddress: 1 };
  const before = await serveFolder('an app', {}, { limits });
  expect(await visit(before, { headers: { 'x-real-ip': '192.0.2.1' } })).toBe('joined');
  expect(await visit(before, { headers: { 'x-real-ip': '192.0.2.2' } })).toContain('from one address');

  const header = adviceIn(warnings.join(), /the proxy to send ([\w-]+)/);
  const { trustProxy } = readStartOptions([adviceIn(warnings.join(), /trust it with (\S+)/), 'loopback'], {});
  const after = await serveFolder('an app', {}, { limits, trustProxy });
  for (const client of ['192.0.2.1', '192.0.2.2'])
    expect(await visit(after, { headers: { [header]: client } })).toBe('joined');
});
