import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import WebSocket from 'ws';
import { createSignalingServer, type SignalingServer } from '../../../../signaling/index.ts';
import { browserWeb } from '../../../../src/tab/browser/web.ts';
import { SignalingClient, type SignalingState } from '../../../../src/tab/net/signaling-client.ts';

/** In a browser, an error that has no listener stops nothing. */
class BrowserSocket extends WebSocket {
  constructor(url: string) {
    super(url);
    this.on('error', () => undefined);
  }
}

let http: Server;
let signaling: SignalingServer;
let client: SignalingClient;
let lastSocket: Socket;
const states: SignalingState['state'][] = [];
const rejected: string[] = [];

beforeEach(async () => {
  vi.stubGlobal('WebSocket', BrowserSocket);
  vi.stubGlobal('addEventListener', () => undefined);
  vi.stubGlobal('removeEventListener', () => undefined);
  states.length = 0;
  rejected.length = 0;
  await start(0);
  const { port } = http.address() as AddressInfo;
  client = new SignalingClient(
    browserWeb,
    {
      url: `ws://127.0.0.1:${port}/signaling`,
      room: 'r'.repeat(16),
      peer: 'p'.repeat(16),
      relay: false,
      reconnectMs: [20, 20],
    },
    {
      onState: ({ state }) => void states.push(state),
      onPeers: () => undefined,
      onPeerJoined: () => undefined,
      onPeerLeft: () => undefined,
      onRelayed: () => undefined,
      onCircuit: () => undefined,
      onIceServers: () => undefined,
      onRejected: (code) => void rejected.push(code),
    },
  );
  await expect.poll(() => states).toEqual(['connected']);
});

afterEach(async () => {
  client.close();
  await signaling.close();
  http.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function start(port: number): Promise<void> {
  http = createServer().on('connection', (socket) => (lastSocket = socket));
  signaling = createSignalingServer({ server: http, limits: { textConnectionBytesPerSecond: 20_000 } });
  await once(http.listen(port, '127.0.0.1'), 'listening');
}

test('a page reports no lost connection while the next server takes over', async () => {
  const { port } = http.address() as AddressInfo;
  http.close();
  await signaling.close();
  await expect.poll(() => states.length).toBeGreaterThan(3);
  await start(port);
  await expect.poll(() => states.at(-1)).toBe('connected');
  expect(new Set(states.slice(1, -1))).toEqual(new Set(['connecting']));
  expect(rejected).toEqual([]);
});

test.each([
  ['an undelivered message', 'q', 'c2VhbGVk', 'no-such-peer'],
  ['a throttled message', 'p', 'A'.repeat(30_000), 'rate-limited'],
])('%s is not mistaken for the cause of a later disconnection', async (_name, peer, payload, code) => {
  client.relay(peer.repeat(16), payload);
  await expect.poll(() => rejected).toEqual([code]);
  const laterMs = performance.now() + 60_000;
  vi.useFakeTimers({ toFake: ['performance'] });
  vi.advanceTimersByTime(laterMs);
  lastSocket.destroy();
  await expect.poll(() => states).toEqual(['connected', 'connecting', 'connected']);
});

test('a page reports a lost connection if no server takes over in time', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  http.close();
  await signaling.close();
  await expect.poll(() => states).toContain('connecting');
  expect(states).not.toContain('lost');
  vi.advanceTimersByTime(10_000);
  await expect.poll(() => states.at(-1)).toBe('lost');
});
