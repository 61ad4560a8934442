import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { assert, expect, onTestFinished } from 'vitest';
import type WebSocket from 'ws';
import { createSignalingServer, type SignalingOptions, type SignalingServer } from '../../signaling/index.ts';
import { Server } from '../../signaling/server/server.ts';
import { ServerWatch } from './idle-servers.ts';
import { type Received, SignalingPeer } from './signaling-peer.ts';

export const ROOM = 'room-0123456789abcdef';

export type Site = SignalingServer & { readonly port: number };

/** The servers of the running test. Null: it has started none. */
let current: { watch: ServerWatch; sites: Site[] } | null = null;

function beginTest(): NonNullable<typeof current> {
  const begun = { watch: new ServerWatch(), sites: [] as Site[] };
  // The hooks of the clients come later, so they run before this one.
  onTestFinished(async () => {
    current = null;
    try {
      await begun.watch.expectIdle();
    } finally {
      for (const site of begun.sites) await site.close();
    }
  }, 120_000);
  return begun;
}

/** Starts a signaling server for one test. The test fails unless the server works and is idle afterwards. */
export async function startSite(options: SignalingOptions = {}): Promise<Site> {
  const http = createServer().listen(0, '127.0.0.1');
  current ??= beginTest();
  const signaling = createSignalingServer({ ...options, server: http });
  assert(signaling instanceof Server);
  await once(http, 'listening');
  const watched = { http, signaling, hasRedis: options.redis !== undefined, isClosed: false };
  const close = signaling.close.bind(signaling);
  const site = Object.assign(signaling, {
    port: (http.address() as AddressInfo).port,
    close: async () => {
      watched.isClosed = true;
      await close();
      http.close();
    },
  });
  current.watch.add(watched);
  current.sites.push(site);
  return site;
}

interface JoinOptions extends WebSocket.ClientOptions {
  readonly path?: string;
  readonly room?: string;
  readonly key?: string;
  /** False: a page of a release without the relay. */
  readonly circuits?: boolean;
}

/** Sends a join, for one test. The response is the peer's next message. */
export async function sendJoin(
  { port }: { readonly port: number },
  peer: string,
  { path, room = ROOM, key, circuits = true, ...options }: JoinOptions = {},
): Promise<SignalingPeer> {
  const client = new SignalingPeer(port, options, path);
  onTestFinished(() => client.socket.terminate());
  await once(client.socket, 'open');
  client.send({ type: 'join', room, peer, key, ...(circuits && { circuits }) });
  return client;
}

/** Joins a room, for one test, and reads the response. */
export async function joinRoom(...args: Parameters<typeof sendJoin>): Promise<SignalingPeer> {
  const client = await sendJoin(...args);
  expect(await client.next()).toMatchObject({ type: 'joined' });
  return client;
}

/** Sends large frames to a peer that does not read, until `isFull`. The buffers of the kernel take some megabytes first. */
export async function flood(sender: SignalingPeer, to: string, isFull: () => boolean): Promise<Received[]> {
  const responses: Received[] = [];
  for (let frames = 0; frames < 1000 && !isFull(); frames += 1) {
    sender.sendFrame(to, 'x'.repeat(65_536));
    responses.push(...(await sender.drain()));
  }
  expect(isFull()).toBe(true);
  return responses;
}
