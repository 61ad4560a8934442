import type { Duplex } from 'node:stream';

/** How long a client has to read the response that refuses its upgrade. */
const READ_TIMEOUT_MS = 1000;

/**
 * Destroys a socket once the response that refuses its upgrade has been sent, or after a timeout if the client does
 * not read. Call it after `end()`, which closes only the server's half. The HTTP server has no timeout for the socket
 * of an upgrade and cannot close it, but waits for it when it stops.
 */
export function destroyWhenSent(socket: Duplex): void {
  const timer = setTimeout(() => socket.destroy(), READ_TIMEOUT_MS).unref();
  socket.once('finish', () => socket.destroy()).once('close', () => clearTimeout(timer));
}
