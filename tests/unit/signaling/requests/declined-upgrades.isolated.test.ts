import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { Agent, createServer, type IncomingMessage, request, type Server } from 'node:http';
import { createSecureServer } from 'node:http2';
import { Agent as TlsAgent, createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Certificate, certificateFor } from '../../../../src/cli/serve/certificate.ts';
import { createSignalingServer, type HttpServer } from '../../../../signaling/index.ts';

/** What Java's client and `curl --http2` add to a request. */
const OFFER = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAMAAABk' };

let tls: Certificate;

beforeAll(async () => {
  const directory = await mkdtemp(join(tmpdir(), 'tabraft-'));
  tls = await certificateFor(['127.0.0.1'], { directory, nowMs: Date.now() });
  await rm(directory, { recursive: true });
});

function echo(asked: Readable & { url?: string | undefined }, response: { end(body: string): void }): void {
  void text(asked).then((body) => response.end(`${asked.url ?? ''}: ${body.length} bytes`));
}

/** Adds signaling to an app's server for one test. Returns the port. */
async function start(server: HttpServer): Promise<number> {
  const signaling = createSignalingServer({ server });
  onTestFinished(async () => {
    await signaling.close();
    server.close();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

test.each([
  ['node:http', 'http:', () => createServer(echo)],
  ['node:https', 'https:', () => createTlsServer(tls, echo)],
  ['node:http2', 'https:', () => createSecureServer({ ...tls, allowHTTP1: true }, echo)],
])('a server of %s answers requests that offer HTTP/2 on one connection', async (_name, protocol, create) => {
  const server = create();
  let connections = 0;
  server.on('connection', () => (connections += 1));
  const port = await start(server);
  const options = { keepAlive: true, maxSockets: 1, ca: tls.authority ?? '' };
  const agent = protocol === 'http:' ? new Agent(options) : new TlsAgent(options);
  onTestFinished(() => agent.destroy());
  const ask = async (method: string, path: string, body?: string): Promise<string> => {
    const asked = request({ protocol, host: '127.0.0.1', port, method, path, agent, headers: OFFER }).end(
      body,
    );
    const [response] = (await once(asked, 'response')) as [IncomingMessage];
    return text(response);
  };

  const responses = [
    ask('GET', '/route'),
    ask('POST', '/upload', 'x'.repeat(500_000)),
    ask('GET', '/signaling'),
  ];
  expect(await Promise.all(responses)).toEqual([
    '/route: 0 bytes',
    '/upload: 500000 bytes',
    '/signaling: 0 bytes',
  ]);
  expect(connections).toBe(1);
});

test.each([
  ['upgrade', 'GET', '/route', 'response'],
  ['connect', 'CONNECT', 'example.org:443', 'connect'],
])('an app’s own listener for %s still gets its requests', async (event, method, path, answer) => {
  const server: Server = createServer(echo);
  server.on(event, (_asked, socket: { end(text: string): void }) => socket.end('HTTP/1.1 418 Mine\r\n\r\n'));
  const port = await start(server);
  const asked = request({ host: '127.0.0.1', port, method, path, headers: OFFER }).end();
  const [response] = (await once(asked, answer)) as [IncomingMessage];
  response.socket.destroy();
  expect(response.statusCode).toBe(418);
});
