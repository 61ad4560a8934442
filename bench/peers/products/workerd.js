import { readFileSync } from 'node:fs';
import { URL } from 'node:url';
import { Miniflare, Response } from 'miniflare';

/**
 * Starts the Durable Object. Its SQLite files are in a temporary folder, which Miniflare removes.
 * @returns {Promise<import('../servers.ts').SocketServer>}
 */
export async function startWorkerd() {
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
  const { port } = await miniflare.ready;
  return { port: Number(port), [Symbol.asyncDispose]: () => miniflare.dispose() };
}
