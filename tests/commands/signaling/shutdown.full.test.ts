import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, Server as HttpServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectSecurely } from 'node:tls';
import { promisify } from 'node:util';
import { createServer as createViteServer, type InlineConfig, preview } from 'vite';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
  vi,
} from 'vitest';
import { startServer } from '../../../src/cli/serve/http.ts';
import { createSignalingServer } from '../../../signaling/index.ts';
import { type Certificate, certificateFor } from '../../../src/cli/serve/certificate.ts';
import tabraft from '../../../src/rooms/library/bindings/vite.ts';

/** More than the kernel's buffers hold. */
const LARGE = Buffer.alloc(32 * 1024 * 1024);
const GET_LARGE = 'GET /large.bin HTTP/1.1\r\nHost: localhost\r\n\r\n';
const SOON = { timeout: 10_000 };

function upgrade(path: string, changes: Record<string, string> = {}, method = 'GET'): string {
  const headers = {
    Host: 'localhost',
    Connection: 'Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': '13',
    'Sec-WebSocket-Key': Buffer.alloc(16).toString('base64'),
    ...changes,
  };
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return `${method} ${path} HTTP/1.1\r\n${lines.join('')}\r\n`;
}

/** Each request that the server refuses, with the status of its response. */
const REFUSED = [
  [upgrade('/other'), 404],
  [upgrade('/signaling', { 'Sec-WebSocket-Key': 'short' }), 400],
  [upgrade('/signaling', { 'Sec-WebSocket-Version': '7' }), 400],
  [upgrade('/signaling', {}, 'POST'), 405],
  // The server completes this upgrade, to send its reason.
  [upgrade('/signaling', { Origin: 'https://foreign.example' }), 101],
] as const;

let root: string;
let certificate: Certificate;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'tabraft-'));
  await mkdir(join(root, 'dist'));
  await writeFile(join(root, 'dist', 'index.html'), '<!doctype html>');
  await writeFile(join(root, 'dist', 'large.bin'), LARGE);
  certificate = await certificateFor(['localhost'], { directory: join(root, 'tls'), nowMs: Date.now() });
});
afterAll(() => rm(root, { recursive: true }));
beforeEach(() => void vi.spyOn(console, 'error').mockImplementation(() => undefined));
afterEach(() => void vi.restoreAllMocks());

interface Started {
  readonly server: Server;
  readonly stop: () => Promise<unknown>;
}

async function startCommand(isSecure: boolean): Promise<Started> {
  // An HTTPS server inherits `listen` from the same class.
  const listen = vi.spyOn(Object.getPrototypeOf(HttpServer.prototype) as Server, 'listen');
  const appDir = join(root, 'dist');
  const tls = isSecure ? certificate : null;
  const running = await startServer({
    port: 0,
    host: '127.0.0.1',
    distDir: '',
    appDir,
    configFile: null,
    tls,
  });
  const server = listen.mock.contexts[0] as Server;
  listen.mockRestore();
  return { server, stop: () => running.close() };
}

/** Stops as the manual's example does. */
async function startEmbedded(isSecure: boolean): Promise<Started> {
  const server = isSecure ? createSecureServer(certificate) : createServer();
  server.on('request', (_request, response) => response.end(LARGE));
  const signaling = createSignalingServer({ server });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { server, stop: () => signaling.close().then(() => once(server.close(), 'close')) };
}

async function startVite(kind: 'server' | 'preview', isSecure: boolean): Promise<Started> {
  const https = isSecure ? { cert: certificate.cert, key: certificate.key } : undefined;
  const config: InlineConfig = {
    root,
    publicDir: 'dist',
    configFile: false,
    logLevel: 'silent',
    plugins: [tabraft()],
    // With hot reloading, Vite's own listener gets the upgrades to other paths.
    [kind]: { port: 0, host: '127.0.0.1', https, ws: false },
  };
  const vite = await (kind === 'server' ? (await createViteServer(config)).listen() : preview(config));
  return { server: vite.httpServer as Server, stop: () => vite.close() };
}

/** Connects a client that never closes its half, like a phone that loses its network. */
function send(server: Server, isSecure: boolean, request: string): Socket {
  const address = { port: (server.address() as AddressInfo).port, host: '127.0.0.1', allowHalfOpen: true };
  const trust = { servername: 'localhost', ca: certificate.authority ?? certificate.cert };
  const client = isSecure ? connectSecurely({ ...address, ...trust }) : connect(address);
  onTestFinished(() => void client.destroy());
  client.on('error', () => undefined).write(request);
  return client;
}

/** Reads the start of the response, and nothing after it. */
async function statusOf(client: Socket): Promise<number> {
  await once(client, 'readable');
  return Number(String(client.read(12)).slice(-3));
}

const socketsOf = (server: Server): Promise<number> => promisify(server.getConnections.bind(server))();

describe.each([
  ['the command', startCommand],
  ['an embedded server', startEmbedded],
  ['Vite’s development server', (isSecure: boolean) => startVite('server', isSecure)],
  ['Vite’s preview server', (isSecure: boolean) => startVite('preview', isSecure)],
])('%s', (_name, start) => {
  test.each([
    ['HTTP', false],
    ['HTTPS', true],
  ])('closes the socket of every refused upgrade over %s, and stops', async (_protocol, isSecure) => {
    const { server, stop } = await start(isSecure);
    const statuses = await Promise.all(REFUSED.map(([request]) => statusOf(send(server, isSecure, request))));
    expect(statuses).toEqual(REFUSED.map(([, status]) => status));
    await expect.poll(() => socketsOf(server), SOON).toBe(0);
    await stop();
  });
});

test('a refused upgrade is closed even if its response waits behind one that the client does not read', async () => {
  const { server, stop } = await startEmbedded(false);
  for (const [request] of REFUSED) {
    const client = send(server, false, GET_LARGE);
    expect(await statusOf(client)).toBe(200);
    client.write(request);
  }
  await expect.poll(() => socketsOf(server), SOON).toBe(0);
  await stop();
});

test('the command stops although its clients are stuck at every stage of a connection', async () => {
  const { server, stop } = await startCommand(true);
  // These two never finish the TLS handshake.
  send(server, false, '');
  send(server, false, '\x16\x03\x01');
  send(server, true, 'GET / HTTP/1.1\r\n');
  expect(await statusOf(send(server, true, upgrade('/signaling')))).toBe(101);
  expect(await statusOf(send(server, true, GET_LARGE))).toBe(200);
  await expect.poll(() => socketsOf(server), SOON).toBe(5);
  await stop();
  expect(await socketsOf(server)).toBe(0);
});

test('the command closes a download that has stalled, but not an idle WebSocket', async () => {
  const { server, stop } = (await startCommand(false)) as Started & { server: HttpServer };
  expect(server.timeout).toBe(server.keepAliveTimeout);
  server.timeout = 500;
  expect(await statusOf(send(server, false, upgrade('/signaling')))).toBe(101);
  const stalled = new Promise((resolve) =>
    server.once('request', ({ socket }) => socket.once('close', resolve)),
  );
  send(server, false, GET_LARGE);
  await stalled;
  expect(await socketsOf(server)).toBe(1);
  await stop();
});
