import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { describe, expect, test } from 'vitest';
import { KINDS, serveFolder } from '../../../support/served-folder.ts';

// The rules of RFC 9110 and RFC 9112 that browsers rarely need, but proxies and other clients do.

const HASHED = '/assets/worker-Bp6_cadG.js';

describe.each(KINDS)('the server of %s', (kind) => {
  test('names the allowed methods in a 405', async () => {
    const { ask } = await serveFolder(kind);
    expect(await ask('/', {}, 'POST')).toMatchObject({ status: 405, headers: { allow: 'GET, HEAD' } });
  });

  test('ignores a range in a HEAD request', async () => {
    const { ask } = await serveFolder(kind);
    const { status, headers } = await ask('/', { range: 'bytes=0-0' }, 'HEAD');
    expect([status, headers['content-length'], headers['content-range']]).toEqual([200, '8', undefined]);
  });

  test('evaluates If-Match strongly, and then If-None-Match weakly', async () => {
    const { ask } = await serveFolder(kind);
    const { etag = '' } = (await ask('/')).headers;
    for (const [conditions, status] of [
      [{ 'if-none-match': '*' }, 304],
      [{ 'if-none-match': `"other", W/${etag}` }, 304],
      [{ 'if-none-match': '"other"' }, 200],
      [{ 'if-match': '*' }, 200],
      [{ 'if-match': `"other", ${etag}` }, 200],
      [{ 'if-match': '"other"' }, 412],
      [{ 'if-match': `W/${etag}` }, 412],
      [{ 'if-match': '"other"', 'if-none-match': etag }, 412],
    ] as const) {
      expect((await ask('/', conditions)).status, JSON.stringify(conditions)).toBe(status);
    }
    expect((await ask('/missing.js', { 'if-none-match': '*' })).status).toBe(404);
  });

  test('lets browsers cache a script only if its name contains a hash', async () => {
    const names = [
      'assets/worker-Bp6_cadG.js',
      'assets/my-settings.js',
      'assets/logo-20240101.png',
      'sw-Bp6_cadG.js',
    ];
    const { ask } = await serveFolder(kind, Object.fromEntries(names.map((name) => [name, 'text'])));
    const answers = await Promise.all(names.map((name) => ask(`/${name}`)));
    expect(answers.map(({ headers }) => headers['cache-control'])).toEqual([
      'max-age=600',
      'no-cache',
      'no-cache',
      'no-cache',
    ]);
  });

  test('forbids caching the response for a missing script', async () => {
    const { ask } = await serveFolder(kind);
    const { headers } = await ask('/assets/gone-Bp6_cadG.js', { accept: 'text/html' });
    expect(headers['cache-control'] ?? '').not.toContain('max-age');
  });

  test('forbids caching a failed precondition response', async () => {
    const { ask } = await serveFolder(kind, { [HASHED]: 'text'.repeat(1000) });
    for (const path of ['/', HASHED]) {
      for (const encoding of ['identity', 'gzip']) {
        const { status, headers } = await ask(path, { 'if-match': '"other"', 'accept-encoding': encoding });
        expect([status, headers['cache-control']]).toEqual([412, 'no-store']);
      }
    }
  });

  test('does not mistake a query string for a hashed script name', async () => {
    const { ask } = await serveFolder(kind);
    expect((await ask(`/?from=${HASHED}`)).headers['cache-control']).toBe('no-cache');
  });

  test('accepts an absolute URL as the request target', async () => {
    const { ask, port } = await serveFolder(kind, { 'a.js': 'script', '.env': 'secret' });
    expect(String((await ask('http://localhost/a.js?b')).body)).toBe('script');
    expect(String((await ask('HTTP://localhost:80')).body)).toBe('the page');
    expect(String((await ask('http://localhost/healthz')).body)).toContain('"status":"ok"');
    expect((await ask('http://localhost/.env')).status).toBe(404);

    const key = { 'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==', 'sec-websocket-version': '13' };
    const headers = { connection: 'Upgrade', upgrade: 'websocket', ...key };
    const asked = request({ host: '127.0.0.1', port, path: 'http://localhost/signaling', headers }).end();
    const [response] = (await Promise.race([once(asked, 'upgrade'), once(asked, 'response')])) as [
      IncomingMessage,
    ];
    response.socket.destroy();
    expect(response.statusCode).toBe(101);
  });

  test('answers a request that offers HTTP/2', async () => {
    const { ask } = await serveFolder(kind);
    expect(String((await ask('/', { connection: 'Upgrade', upgrade: 'h2c' })).body)).toBe('the page');
  });
});

test.each([
  [206, 'max-age=600', HASHED, { range: 'bytes=1-' }],
  [304, 'max-age=600', HASHED, { 'if-none-match': '*' }],
  [416, 'no-store', HASHED, { range: 'bytes=99-' }],
  [302, 'no-cache', '/docs', {}],
  [404, 'no-cache', '/assets/gone-Bp6_cadG.js', {}],
])('an app’s response with status %i has %s', async (status, caching, path, asked) => {
  const { ask } = await serveFolder('an app', { [HASHED]: 'text', 'docs/index.html': 'docs' });
  expect(await ask(path, asked)).toMatchObject({ status, headers: { 'cache-control': caching } });
});

test('the host in an absolute request target takes precedence over the Host header', async () => {
  const { ask } = await serveFolder('the lab');
  expect((await ask('http://localhost/config.json', { host: 'foreign.example' })).status).toBe(200);
});
