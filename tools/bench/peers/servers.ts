import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { WebSocketServer, type WebSocket } from 'ws';
import { PRODUCTS } from './installation.ts';

/** The server of a peer. It listens only on loopback. */
export interface SocketServer extends AsyncDisposable {
  readonly port: number;
}

export async function startDurableObject(): Promise<SocketServer> {
  const url = pathToFileURL(join(PRODUCTS, 'workerd.js')).href;
  const { startWorkerd } = (await import(url)) as { startWorkerd: () => Promise<SocketServer> };
  return startWorkerd();
}

type YjsSignal =
  | { readonly type: 'subscribe'; readonly topics: readonly string[] }
  | { readonly type: 'publish'; readonly topic: string }
  | { readonly type: 'ping' | 'unsubscribe' };

/** The server that y-webrtc ships listens on all interfaces, so this one takes its place. */
export async function startYjsSignaling(): Promise<SocketServer> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  const topicsOf = new WeakMap<WebSocket, readonly string[]>();
  const receive = (sender: WebSocket, text: string): void => {
    const signal = JSON.parse(text) as YjsSignal;
    switch (signal.type) {
      case 'subscribe':
        topicsOf.set(sender, signal.topics);
        break;
      case 'unsubscribe':
        topicsOf.delete(sender);
        break;
      case 'publish':
        for (const client of server.clients)
          if (topicsOf.get(client)?.includes(signal.topic)) client.send(text);
        break;
      case 'ping':
        sender.send(JSON.stringify({ type: 'pong' }));
    }
  };
  server.on('connection', (socket) => {
    socket.on('message', (data: Buffer) => receive(socket, data.toString()));
    socket.on('error', () => undefined); // `close` follows
  });
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => {
      for (const client of server.clients) client.terminate();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
