import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import WebSocket, { WebSocketServer } from 'ws';
import {
  createSignalingServer,
  type SignalingOptions,
  type SignalingServer,
} from '../../../../signaling/index.ts';

const JOIN = JSON.stringify({ type: 'join', room: 'r'.repeat(16), peer: 'p'.repeat(16) });

let app: Server;
let address: string;
const running: (SignalingServer | WebSocketServer)[] = [];

beforeEach(async () => {
  app = createServer((request, response) => response.end(`the app's ${request.url ?? ''}`));
  await once(app.listen(0, '127.0.0.1'), 'listening');
  address = `127.0.0.1:${(app.address() as AddressInfo).port}`;
});

afterEach(async () => {
  for (const server of running.splice(0)) await server.close();
  app.closeAllConnections();
  app.close();
});

function attach(options: SignalingOptions = {}): SignalingServer {
  const signaling = createSignalingServer({ server: app, ...options });
  running.push(signaling);
  return signaling;
}

/** The app's own WebSocket server, made in the usual way of `ws`. */
function chat(): void {
  const server = new WebSocketServer({ server: app, path: '/chat' });
  server.on('connection', (socket) =>
    socket.on('message', (data: Buffer) => socket.send(`chat: ${String(data)}`)),
  );
  running.push(server);
}

/** Sends one message to a path and returns the response. */
async function ask(path: string, message: string): Promise<string> {
  const socket = new WebSocket(`ws://${address}${path}`);
  const response = new Promise<string>((resolve, reject) => {
    socket.once('message', (data: Buffer) => resolve(data.toString()));
    socket.once('error', reject);
    socket.once('close', (code) => reject(new Error(`closed with ${code}`)));
  });
  socket.once('open', () => socket.send(message));
  try {
    return await response;
  } finally {
    socket.terminate();
  }
}

const JOINED = '{"type":"joined","peers":[]}';

describe('a signaling server attached to an app’s HTTP server', () => {
  test('handles upgrades on its own path, and leaves the app’s routes working', async () => {
    attach({ path: '/live/signaling' });
    expect(await ask('/live/signaling', JOIN)).toBe(JOINED);
    expect(await (await fetch(`http://${address}/live/signaling`)).text()).toBe("the app's /live/signaling");
  });

  test.each(['before', 'after'])('works alongside a WebSocket server created %s it', async (order) => {
    if (order === 'before') chat();
    attach();
    if (order === 'after') chat();
    expect(await ask('/signaling', JOIN)).toBe(JOINED);
    expect(await ask('/chat', 'hello')).toBe('chat: hello');
  });

  test('responds with 404 to an upgrade on another path only if there is no other listener', async () => {
    attach();
    attach({ path: '/second' });
    expect(await ask('/second', JOIN)).toBe(JOINED);
    await expect(ask('/other', JOIN)).rejects.toThrow('404');
    const mine = new Promise((resolve) => {
      app.once('upgrade', (request, socket) => {
        resolve(request.url);
        socket.end('HTTP/1.1 418 Mine\r\nConnection: close\r\n\r\n');
      });
    });
    await expect(ask('/other', JOIN)).rejects.toThrow('418');
    expect(await mine).toBe('/other');
  });

  test('restores the app’s server to its original state when it closes', async () => {
    const hooks = (): unknown[] => [app.listeners('connection'), Reflect.get(app, 'shouldUpgradeCallback')];
    const before = hooks();
    const signaling = attach();
    const socket = new WebSocket(`ws://${address}/signaling`);
    await once(socket, 'open');
    const closed = once(socket, 'close');
    await signaling.close();
    expect((await closed)[0]).toBe(1001);
    expect(app.listenerCount('upgrade')).toBe(0);
    expect(Object.hasOwn(app, 'emit')).toBe(false);
    expect(hooks()).toEqual(before);
    expect(await (await fetch(`http://${address}/`)).text()).toBe("the app's /");
    attach();
    expect(await ask('/signaling', JOIN)).toBe(JOINED);
  });

  test('can be closed before or after a second attached server', async () => {
    const first = attach({ path: '/first' });
    attach({ path: '/second' });
    await first.close();
    expect(await ask('/second', JOIN)).toBe(JOINED);
    await expect(ask('/first', JOIN)).rejects.toThrow('404');
  });

  test('survives a client that drops its connection in the middle of an upgrade', async () => {
    const signaling = attach();
    const socket = connect((app.address() as AddressInfo).port, '127.0.0.1');
    await once(socket, 'connect');
    socket.write('GET /other HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
    socket.resetAndDestroy();
    expect(await ask('/signaling', JOIN)).toBe(JOINED);
    await expect.poll(() => signaling.health().connections).toBe(0);
  });
});

test('without the server option, the app can forward upgrade requests itself', async () => {
  const signaling = createSignalingServer({ path: '/mine' });
  running.push(signaling);
  app.on('upgrade', (request, socket, head) => {
    if (!signaling.handleUpgrade(request, socket, head)) socket.end('HTTP/1.1 418 Mine\r\n\r\n');
  });
  expect(await ask('/mine?from=here', JOIN)).toBe(JOINED);
  await expect(ask('/signaling', JOIN)).rejects.toThrow('418');
});

test.each<[string, unknown, string]>([
  [
    'an unknown option',
    { prot: 1 },
    'the options: there is no "prot", only server, path, origins, allowedHosts, limits, redis, relay, iceServers, turnSecret, stun',
  ],
  ['an empty list of paths', { path: [] }, 'path: expected a path'],
  ['no object', 5173, 'the options: expected an object, received 5173'],
  [
    'a server option that is not an HTTP server',
    { server: () => undefined },
    'server: expected a server of node:http or node:https',
  ],
  [
    'a path without a leading slash',
    { path: 'live' },
    'path: expected a path such as /live/signaling, received "live"',
  ],
  ['a full URL as the path', { path: 'ws://x/live' }, 'path: expected a path such as /live/signaling'],
  [
    'an origins option that is not an array',
    { origins: 'https://x' },
    'origins: expected a list of addresses such as',
  ],
  ['a pattern of origins', { origins: ['https://*.x.org'] }, 'origins are compared exactly'],
  ['an origin without a scheme', { origins: ['x.org'] }, 'or "*", received "x.org"'],
  [
    'a Redis URL without a scheme',
    { redis: 'x:6379' },
    'redis: expected an address such as redis://10.0.0.5',
  ],
  ['an unknown limit', { limits: { room: 1 } }, 'limits: there is no "room", only frameBytes, rooms, '],
  ['a limit that is not a number', { limits: { rooms: '9' } }, 'limits.rooms: expected an integer from 1 to'],
  ['a limit of 0', { limits: { heartbeatMs: 0 } }, 'limits.heartbeatMs: expected an integer from 1 to'],
  ['an infinite limit', { limits: { peersPerRoom: Infinity } }, 'received Infinity'],
])('%s is rejected with an error that names the option', (_name, options, problem) => {
  expect(() => createSignalingServer(options as SignalingOptions)).toThrow(TypeError);
  expect(() => createSignalingServer(options as SignalingOptions)).toThrow(problem);
});
