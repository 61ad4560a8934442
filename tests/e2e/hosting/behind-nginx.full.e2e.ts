import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { buffer, json } from 'node:stream/consumers';
import { brotliDecompressSync } from 'node:zlib';
import WebSocket from 'ws';
import { readStartOptions } from '../../../src/cli/common/start-options.ts';
import { startServer } from '../../../src/cli/serve/http.ts';
import { findFreePort } from '../../support/free-port.ts';
import { expect, ROOT } from '../support/fixtures.ts';
import { documentedLocation, documentedNginx, NGINX, startNginx } from '../support/nginx.ts';
import { test as base } from '../support/sites.ts';

// An app is deployed with the command and the blocks of docs/deploying.md.

/** So many WebSockets need more than nginx's default of 512 connections. */
const CONNECTIONS_PER_ADDRESS = 300;
const SCRIPT = 'export const answer = 42;\n'.repeat(1000);
const SECRET = 'AAECAwQFBgcICQoLDA0ODw';

interface Deployment {
  /** The app's address. */
  readonly url: string;
  readonly accessLog: string;
}

const test = base.extend<{ appPath: string; deployment: Deployment }>({
  appPath: ['/', { option: true }],
  deployment: async ({ appPath, profile, certificate }, use) => {
    const appDir = join(profile, 'app');
    await mkdir(appDir);
    await writeFile(join(appDir, 'index.html'), 'the page');
    await writeFile(join(appDir, 'app.js'), SCRIPT);
    const server = await startServer({
      port: 0,
      host: null,
      distDir: appDir,
      appDir,
      configFile: null,
      trustProxy: readStartOptions(await documentedArguments(), {}).trustProxy,
      limits: {
        connectionsPerAddress: CONNECTIONS_PER_ADDRESS,
        joinTimeoutMs: 600_000,
        heartbeatMs: 600_000,
      },
    });
    const folder = join(profile, 'nginx');
    const port = await findFreePort();
    const locations = await documentedLocation(appPath, server.port);
    const topLevel = await documentedNginx('worker_rlimit_nofile');
    const stop = await startNginx({ folder, certificate, port, locations, topLevel });
    await use({ url: `https://127.0.0.1:${port}${appPath}`, accessLog: join(folder, 'access.log') });
    await server.close();
    await stop();
  },
});

async function documentedArguments(): Promise<string[]> {
  const page = await readFile(join(ROOT, 'docs/deploying.md'), 'utf8');
  const [, args = ''] = /On your own machine[^`]*```sh\nnpx --no-install tabraft (.*)/.exec(page) ?? [];
  return args.split(' ');
}

/** Opens a connection that stays until the server closes. Returns `pong`, or the code of the refusal. */
async function connect({ url }: Deployment, localAddress: string, headers = {}): Promise<string> {
  const socket = new WebSocket(`${url}signaling`, { localAddress, headers, rejectUnauthorized: false });
  socket.on('open', () => socket.send('{"type":"ping"}'));
  socket.on('error', () => socket.terminate());
  const [data] = (await once(socket, 'message')) as [Buffer];
  const { type, code } = JSON.parse(String(data)) as { type: string; code?: string };
  return code ?? type;
}

async function load(url: string, headers = {}): Promise<IncomingMessage> {
  const asked = get(url, {
    headers: { 'accept-encoding': 'gzip, br', ...headers },
    rejectUnauthorized: false,
    agent: false,
  });
  const [response] = (await once(asked, 'response')) as [IncomingMessage];
  return response;
}

test.skip(NGINX === undefined, 'this machine has no nginx');

for (const appPath of ['/', '/quiz/']) {
  test.describe(`behind nginx at ${appPath}`, () => {
    test.use({ appPath });

    test('a client that has reached its limit does not block a client from another address', async ({
      deployment,
    }) => {
      test.skip(process.platform !== 'linux', 'only Linux has more than one loopback address by default');
      for (let count = 0; count < CONNECTIONS_PER_ADDRESS; count += 1) {
        expect(await connect(deployment, '127.0.0.2')).toBe('pong');
      }
      expect(await connect(deployment, '127.0.0.2')).toBe('too-many-connections');
      const forged = { 'x-forwarded-for': '192.0.2.1' };
      expect(await connect(deployment, '127.0.0.2', forged)).toBe('too-many-connections');
      expect(await connect(deployment, '127.0.0.3')).toBe('pong');
    });

    test('healthz?address ignores a forged X-Forwarded-For header', async ({ deployment }) => {
      const response = await load(`${deployment.url}healthz?address`, { 'x-forwarded-for': '192.0.2.1' });
      expect(await json(response)).toEqual({ address: '127.0.0.1' });
    });

    test('a script arrives compressed', async ({ deployment }) => {
      const response = await load(`${deployment.url}app.js`);
      expect(response.headers['content-encoding']).toBe('br');
      expect(String(brotliDecompressSync(await buffer(response)))).toBe(SCRIPT);
    });

    test('a link with %23 leads to the page, and the access log has no secret', async ({ deployment }) => {
      const { url, accessLog } = deployment;
      const link = `${url}rooms/7%23c=${SECRET}`;
      const { headers } = (await load(link)).resume();
      expect(new URL(headers.location ?? '', link).href).toBe(`${url}rooms/7#c=${SECRET}`);
      // nginx has one worker, which logs the requests in order.
      (await load(`${url}later`)).resume();
      await expect.poll(() => readFile(accessLog, 'utf8')).toContain('later');
      expect(await readFile(accessLog, 'utf8')).not.toContain(SECRET);
    });
  });
}
