import { once } from 'node:events';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLogger, createServer, type InlineConfig, preview } from 'vite';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import tabraft, { type PluginOptions } from '../../../../src/rooms/library/bindings/vite.ts';
import { adviceIn } from '../../../support/advice.ts';
import { sendJoin } from '../../../support/signaling-site.ts';

const ALICE = 'alice-0123456789abcdef';

const responseOf = async (site: AddressInfo, host: string) =>
  (await sendJoin(site, ALICE, { origin: `http://${host}`, headers: { host } })).next();

beforeEach(() => void vi.spyOn(console, 'error').mockImplementation(() => undefined));

describe.each(['server', 'preview'] as const)('the plugin in Vite’s %s', (kind) => {
  async function start(base: string, allowedHosts: true | string[], options: PluginOptions = {}) {
    const root = await mkdtemp(join(tmpdir(), 'tabraft-'));
    await mkdir(join(root, 'dist'));
    const config: InlineConfig = {
      root,
      base,
      configFile: false,
      logLevel: 'silent',
      plugins: [tabraft(options)],
      [kind]: { port: 0, host: '127.0.0.1', allowedHosts },
    };
    const vite = await (kind === 'server' ? (await createServer(config)).listen() : preview(config));
    // Hooks run in reverse order, so the pages have gone by then.
    onTestFinished(() => vite.close().then(() => rm(root, { recursive: true })));
    return vite.httpServer?.address() as AddressInfo;
  }

  test('serves signaling and the relay under the base path and at the root', async () => {
    const site = await start('/quiz/', []);
    for (const path of ['/quiz/signaling', '/signaling'])
      expect(await (await sendJoin(site, ALICE, { path })).next()).toMatchObject({ circuits: true });
  });

  test('forwards its options', async () => {
    const iceServers = [{ urls: 'stun:192.0.2.7' }];
    const site = await start('./', [], { signaling: { relay: false, iceServers } });
    expect(await (await sendJoin(site, ALICE)).next()).toEqual({
      type: 'joined',
      peers: [],
      ice: { servers: iceServers },
    });
  });

  test('accepts a cross-origin page with the option that its rejection message suggests', async () => {
    const page = { origin: 'capacitor://app.example' };
    const { reason } = await (await sendJoin(await start('/', []), ALICE, page)).nextOf('refused');
    const origins = [adviceIn(reason, /add "(\S+)" to .* signaling\.origins of tabraft\/vite/)];
    const site = await start('/', [], { signaling: { origins } });
    expect(await (await sendJoin(site, ALICE, page)).next()).toMatchObject({ type: 'joined' });
  });

  test('accepts only the host names that Vite allows', async () => {
    const site = await start('/', ['one.example', '.all.example']);
    for (const host of ['localhost', '192.0.2.7', 'one.example', 'all.example', 'sub.all.example'])
      expect(await responseOf(site, host)).toMatchObject({ type: 'joined' });
    for (const host of ['sub.one.example', 'small.example'])
      expect(await responseOf(site, `${host}:5173`)).toMatchObject({
        code: 'unknown-host',
        reason: expect.stringContaining(`add "${host}" to allowedHosts`) as string,
      });
    expect(await responseOf(await start('/', true), 'any.example')).toMatchObject({ type: 'joined' });
  });
});

test.each(['configureServer', 'configurePreviewServer'] as const)(
  '%s accepts the host names that Vite 6 lists separately',
  async (hook) => {
    const httpServer = createHttpServer();
    const hosts = { allowedHosts: ['listed.example'] };
    const config = {
      server: hosts,
      preview: hosts,
      additionalAllowedHosts: ['own.example'],
      logger: console,
    };
    tabraft()[hook]({ httpServer, config });
    await once(httpServer.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void httpServer.close());
    const site = httpServer.address() as AddressInfo;
    for (const host of ['listed.example', 'own.example'])
      expect(await responseOf(site, host)).toMatchObject({ type: 'joined' });
    expect(await responseOf(site, 'other.example')).toMatchObject({ code: 'unknown-host' });
  },
);

test('the warning about Vite’s middleware mode is silenced by the option that it suggests', async () => {
  const root = await mkdtemp(join(tmpdir(), 'tabraft-'));
  onTestFinished(() => rm(root, { recursive: true }));
  const warningsWith = async (options: PluginOptions): Promise<string[]> => {
    const warnings: string[] = [];
    const customLogger = { ...createLogger('silent'), warn: (text: string) => void warnings.push(text) };
    const server = { middlewareMode: true, ws: false } as const;
    const plugins = [tabraft(options)];
    await (
      await createServer({ root, mode: 'development', configFile: false, customLogger, server, plugins })
    ).close();
    return warnings;
  };
  const option = adviceIn((await warningsWith({})).join(), /give the plugin (\w+): false/);
  expect(await warningsWith({ [option]: false })).toEqual([]);
});
