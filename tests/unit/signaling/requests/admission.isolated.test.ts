import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { hostname, networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import WebSocket from 'ws';
import { type RunningServer, type ServerOptions, startServer } from '../../../../src/cli/serve/http.ts';
import {
  createSignalingServer,
  type SignalingOptions,
  type SignalingServer,
} from '../../../../signaling/index.ts';

type Headers = Readonly<Record<string, string>>;

const JOIN = JSON.stringify({ type: 'join', room: 'r'.repeat(16), peer: 'p'.repeat(16) });
const FOREIGN = { origin: 'https://evil.example' };

let logged: string[];
beforeEach(() => {
  logged = [];
  vi.spyOn(console, 'error').mockImplementation((text: string) => void logged.push(text));
  // Most pages here come as through a proxy, of which the server warns.
  vi.spyOn(console, 'warn').mockImplementation(() => undefined);
});
afterEach(() => vi.restoreAllMocks());

/** Joins a room as a page would that sends these headers. Returns the first response: `joined`, or a rejection. */
async function enter(port: number, headers: Headers): Promise<Record<string, unknown>> {
  const socket = new WebSocket(`ws://127.0.0.1:${port}/signaling`, { headers });
  try {
    return await new Promise((resolve, reject) => {
      socket.once('open', () => socket.send(JOIN));
      socket.once('message', (data: Buffer) =>
        resolve(JSON.parse(data.toString()) as Record<string, unknown>),
      );
      socket.once('error', reject);
    });
  } finally {
    socket.terminate();
  }
}

describe('the signaling server of an app', () => {
  let app: Server;
  let signaling: SignalingServer | null = null;

  beforeEach(async () => {
    app = createServer();
    await once(app.listen(0, '127.0.0.1'), 'listening');
  });
  afterEach(async () => {
    await signaling?.close();
    signaling = null;
    app.close();
  });

  async function visit(headers: Headers, options: SignalingOptions = {}): Promise<Record<string, unknown>> {
    signaling ??= createSignalingServer({ server: app, ...options });
    return enter((app.address() as AddressInfo).port, headers);
  }

  const address = Object.values(networkInterfaces())
    .flat()
    .find((each) => each?.family === 'IPv4');
  const host = 'tabs.example.org';

  test.each<[string, Headers, readonly string[]]>([
    ['a non-browser client, which sends no origin', {}, []],
    ['a page from the same host', { host, origin: `https://${host}` }, []],
    [
      'a page from the same host on another port',
      { host: `${host}:8080`, origin: `http://${host}:5173` },
      [],
    ],
    [
      'a page behind a proxy that sets X-Forwarded-Host',
      { 'x-forwarded-host': host, origin: `https://${host}` },
      [],
    ],
    ['a page from localhost, such as a development server’s', { host, origin: 'http://localhost:5173' }, []],
    ['a page at another address of this machine', { host, origin: `https://${address?.address}:5173` }, []],
    ['a page from an allowed origin', FOREIGN, ['https://other.example', 'https://evil.example/its/page']],
    ['any page if the allowed origins include *', FOREIGN, ['*']],
  ])('admits %s', async (_name, headers, origins) => {
    expect(await visit(headers, { origins })).toEqual({ type: 'joined', peers: [] });
    expect(logged).toEqual([]);
  });

  test.each<[string, Headers]>([
    ['a page from another site', FOREIGN],
    [
      'a page whose host name only starts with the server’s',
      { host, origin: `https://${host}.evil.example` },
    ],
    ['a page from a subdomain', { host, origin: `https://x.${host}` }],
    ['a page with a null origin, such as a sandboxed one', { origin: 'null' }],
    ['an allowed host with a different scheme', { origin: 'http://listed.example' }],
  ])('rejects %s', async (_name, headers) => {
    expect(await visit(headers, { origins: ['https://listed.example'] })).toMatchObject({
      type: 'refused',
      code: 'foreign-origin',
    });
    expect(signaling?.health().refused).toEqual({ 'foreign-origin': 1 });
  });

  test('rejects other origins if the app has listed none', async () => {
    expect(await visit(FOREIGN)).toMatchObject({ type: 'refused', code: 'foreign-origin' });
  });

  test('explains to the page what to configure, and logs it once', async () => {
    const reason =
      'pages from https://evil.example may not use this server; to allow them, add "https://evil.example" to the option origins of createSignalingServer, or signaling.origins of tabraft/vite';
    const origins: string[] = [];
    expect(await visit(FOREIGN, { origins })).toEqual({ type: 'refused', code: 'foreign-origin', reason });
    await visit(FOREIGN);
    expect(logged).toEqual([`tabraft refused a page: ${reason}`]);
  });

  test('keeps connections available for its own pages, however many another origin opens', async () => {
    const limits = { connectionsPerAddress: 1, closeGraceMs: 60_000 };
    signaling = createSignalingServer({ server: app, origins: [], limits });
    const { port } = app.address() as AddressInfo;
    // They never answer the closing handshake, so they stay open for as long as the server lets them.
    const foreign = Array.from({ length: 10 }, () => {
      const socket = new WebSocket(`ws://127.0.0.1:${port}/signaling`, { headers: FOREIGN });
      socket.once('upgrade', () => socket.pause());
      return socket;
    });
    await Promise.all(foreign.map((socket) => once(socket, 'open')));
    expect(await visit({})).toEqual({ type: 'joined', peers: [] });
    for (const socket of foreign) socket.terminate();
  });
});

describe('the server of npm start', () => {
  let folder: string;
  let running: RunningServer;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
    await writeFile(join(folder, 'index.html'), '');
    await writeFile(join(folder, 'config.json'), '{}');
  });
  afterEach(async () => {
    await running.close();
    await rm(folder, { recursive: true });
  });

  async function start(options: Partial<ServerOptions> = {}): Promise<void> {
    const configFile = join(folder, 'config.json');
    running = await startServer({ port: 0, host: '127.0.0.1', distDir: folder, configFile, ...options });
  }

  async function configFor(host: string): Promise<{ status: number | undefined; body: string }> {
    const { port } = running;
    const asked = request({ host: '127.0.0.1', port, path: '/config.json', headers: { host } }).end();
    return new Promise((resolve, reject) => {
      asked.once('error', reject).once('response', (response) => {
        let body = '';
        response.setEncoding('utf8').on('data', (chunk: string) => (body += chunk));
        response.once('end', () => resolve({ status: response.statusCode, body }));
      });
    });
  }

  test('serves config.json for this machine’s host names, IP addresses and listed sites', async () => {
    await start({ origins: ['https://tabs.example.org:8443'] });
    const own = [
      'localhost:5173',
      'LOCALHOST',
      'x.localhost',
      '10.1.2.3:80',
      '[2001:db8::7]:5173',
      hostname(),
    ];
    for (const host of [...own, 'tabs.example.org'])
      expect([host, (await configFor(host)).status]).toEqual([host, 200]);
    expect(logged).toEqual([]);
  });

  test('rejects a config.json request for an unknown host name, and explains what to configure', async () => {
    await start();
    const { status, body } = await configFor('evil.example:5173');
    const reason =
      'this server does not recognize the host name evil.example:5173; if the name belongs to this server, start it with --origin https://evil.example:5173, or add "https://evil.example:5173" to signaling.origins in its configuration';
    expect([status, JSON.parse(body)]).toEqual([403, { problems: [reason] }]);
    expect(logged).toEqual([`tabraft refused a page: ${reason}`]);
    const health: unknown = await (await fetch(`http://127.0.0.1:${running.port}/healthz`)).json();
    expect(health).toMatchObject({ signaling: { refused: { 'unknown-host': 1 } } });
  });

  test('rejects a page from another site with foreign-origin, regardless of the Host header', async () => {
    await start();
    const headers = { host: 'tabs.example.org', ...FOREIGN };
    expect(await enter(running.port, headers)).toMatchObject({ type: 'refused', code: 'foreign-origin' });
  });

  test('rejects a DNS-rebound page with unknown-host', async () => {
    await start();
    const rebound = { host: 'evil.example', origin: 'http://evil.example' };
    expect(await enter(running.port, rebound)).toMatchObject({ type: 'refused', code: 'unknown-host' });
  });

  test('reloads an edited allowlist without a restart, and keeps the last valid one after a bad edit', async () => {
    await start();
    expect(await enter(running.port, FOREIGN)).toMatchObject({ type: 'refused', code: 'foreign-origin' });
    await writeFile(join(folder, 'config.json'), '{"signaling":{"origins":["https://evil.example/"]}}');
    expect(await enter(running.port, FOREIGN)).toMatchObject({ type: 'joined' });
    expect((await configFor('evil.example')).status).toBe(200);
    await writeFile(join(folder, 'config.json'), '{');
    expect(await enter(running.port, FOREIGN)).toMatchObject({ type: 'joined' });
  });

  test('does not expose server-only options to pages', async () => {
    await writeFile(join(folder, 'config.json'), '{"signaling":{"origins":["https://secret.example"]}}');
    await start();
    const { signaling } = JSON.parse((await configFor('localhost')).body) as { signaling: object };
    expect(signaling).toEqual({ url: null, reconnectMs: [250, 5000] });
  });
});
