// A server under measurement, in a process of its own, so that its CPU time and its memory are only its own.
// The argument is a `ForwarderKind`. It sends its port, and then answers each message with its `ForwarderUse`.

import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';
import { createSignalingServer } from '../../../signaling/index.ts';
import { cpuMs } from '../cpu-time.ts';
import type { ForwarderUse } from './forwarder.ts';

/** The server still counts every frame against these limits, but never reaches them. */
const UNREACHED = 2 ** 31 - 1;
const LIMITS = {
  connectionsPerAddress: UNREACHED,
  relayRoomBytesPerSecond: UNREACHED,
  relayAddressBytesPerSecond: UNREACHED,
  relayServerBytesPerSecond: UNREACHED,
};

/** Sends each frame, unread, to the other socket with the same URL. It answers a join, as the clients expect. */
function forwardBarely(server: Server): void {
  const waiting = new Map<string | undefined, WebSocket>();
  new WebSocketServer({ server }).on('connection', (socket, { url }) => {
    socket.once('message', () => socket.send('joined'));
    const other = waiting.get(url);
    if (other === undefined) {
      waiting.set(url, socket);
      return;
    }
    waiting.delete(url);
    socket.on('message', (data, isBinary) => isBinary && other.send(data));
    other.on('message', (data, isBinary) => isBinary && socket.send(data));
  });
}

function use(isCollecting: boolean): ForwarderUse {
  // The second collection frees the buffers that the first has found.
  if (isCollecting) for (let round = 0; round < 2; round += 1) gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return { cpuMs: cpuMs(), memoryBytes: heapUsed + external };
}

const server = createServer();
if (process.argv[2] === 'bare') forwardBarely(server);
else createSignalingServer({ server, limits: LIMITS });
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port));
process.on('message', (isCollecting: boolean) => process.send?.(use(isCollecting)));
process.once('disconnect', () => process.exit());
