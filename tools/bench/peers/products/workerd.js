import { readFileSync } from 'node:fs';
import process from 'node:process';
import { URL } from 'node:url';
import { Miniflare, Response } from 'miniflare';

const SIGNALS = ['SIGINT', 'SIGTERM'];

/**
 * Starts the Durable Object. Its SQLite files are in a temporary folder, which Miniflare removes.
 * @returns {Promise<import('../servers.ts').SocketServer>}
 */
export async function startWorkerd() {
  const ownListeners = SIGNALS.flatMap((signal) => process.listeners(signal));
  const miniflare = new Miniflare({
    host: '127.0.0.1',
    port: 0,
    // Without this, Miniflare downloads a sample of `request.cf`.
    cf: false,
    telemetry: { enabled: false },
    outboundService: () => new Response('The benchmark reaches only this machine.', { status: 403 }),
    compatibilityDate: '2026-01-01',
    modules: true,
    script: readFileSync(new URL('durable-object.js', import.meta.url), 'utf8'),
    durableObjects: { ROOMS: { className: 'Room', useSQLite: true } },
  });
  // Miniflare's listeners would end the process before the benchmark has closed its browser.
  for (const signal of SIGNALS)
    for (const listener of process.listeners(signal))
      if (!ownListeners.includes(listener)) process.off(signal, listener);
  const { port } = await miniflare.ready;
  return { port: Number(port), [Symbol.asyncDispose]: () => miniflare.dispose() };
}
