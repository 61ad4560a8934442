import type { IncomingMessage, Server } from 'node:http';
import type { Http2SecureServer } from 'node:http2';
import type { Server as SecureServer } from 'node:https';
import type { Duplex } from 'node:stream';
import { declineUpgrades } from './declined-upgrades.ts';
import { destroyWhenSent } from './refused-sockets.ts';

/** A server of Node's `http` or `https`, or of `http2` if it allows HTTP/1. */
export type HttpServer = Server | SecureServer | Http2SecureServer;

/** Takes an upgrade and returns true, or returns false and leaves it alone. */
type TakeUpgrade = (request: IncomingMessage, socket: Duplex, head: Buffer) => boolean;

/** The listeners that this module has added to servers. */
const ownListeners = new WeakSet<object>();

/**
 * Offers each upgrade to `take` before the server's listeners get it. Returns a function that removes the hook.
 *
 * This cannot be a listener itself. Node calls all listeners of an event, and some reject every upgrade that is not for
 * them. The server of `ws`, for example, answers an upgrade to any other path with 400 and closes the socket.
 */
export function offerUpgrades(server: HttpServer, take: TakeUpgrade): () => void {
  let isOver = false;
  const emitter: { emit: (event: string, ...args: unknown[]) => boolean } = server;
  const hadOwnEmit = Object.hasOwn(server, 'emit');
  const emit = emitter.emit;
  const emitRest = function (this: unknown, event: string, ...args: unknown[]): boolean {
    if (event === 'upgrade' && !isOver && take(...(args as Parameters<TakeUpgrade>))) return true;
    return emit.call(this, event, ...args);
  };
  emitter.emit = emitRest;

  // Node emits `upgrade` only if there is a listener, so add one. It rejects upgrades that the app does not handle.
  const rejectRest = (_request: IncomingMessage, socket: Duplex): void => {
    if (server.listeners('upgrade')[0] === rejectRest && !hasAppListener(server)) rejectUpgrade(socket);
  };
  ownListeners.add(rejectRest);
  server.on('upgrade', rejectRest);
  // Pass non-WebSocket upgrades to the app's routes, as if `rejectRest` did not exist. Java's HTTP client, for example,
  // offers an HTTP/2 upgrade on ordinary requests.
  const stopDeclining = declineUpgrades(
    server,
    (request) => !isWebSocket(request) && !hasAppListener(server),
  );

  return () => {
    isOver = true;
    server.off('upgrade', rejectRest);
    stopDeclining();
    // If other code has wrapped `emit` in the meantime, leave our wrapper in place. It now only forwards events.
    if (emitter.emit !== emitRest) return;
    if (hadOwnEmit) emitter.emit = emit;
    else Reflect.deleteProperty(server, 'emit');
  };
}

function hasAppListener(server: HttpServer): boolean {
  return server.listeners('upgrade').some((listener) => !ownListeners.has(listener));
}

function isWebSocket({ headers }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket';
}

/** Answers an upgrade that no listener takes. */
function rejectUpgrade(socket: Duplex): void {
  socket.on('error', () => socket.destroy());
  socket.end('HTTP/1.1 404 Not Found\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n');
  destroyWhenSent(socket);
}
