import { once } from 'node:events';
import { mkdir, mkdtemp, rm, symlink, truncate, utimes, writeFile } from 'node:fs/promises';
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type RunningServer, type ServerOptions, startServer } from '../../../../src/cli/serve/http.ts';
import { sendJoin } from '../../../support/signaling-site.ts';

const PAGE = '<!doctype html><title>app</title>';
const FILES = {
  'index.html': PAGE,
  'about.html': 'about',
  'docs/index.html': 'docs',
  'config.json': '{"own":true}',
  '_app/@scope/größe #1 100%.js': 'odd',
  'empty.css': '',
  'a.wasm': 'wasm',
  'a.woff2': 'font',
  'favicon.ICO': 'icon',
  'a.constructor': 'unknown',
  'a.mp4': '0123456789',
  '.well-known/security.txt': 'contact',
  '.env': 'secret',
  '.git/config': 'secret',
  '.git/notes.txt': 'secret',
  '../outside.txt': 'secret',
  '../tabraft.json': '{"iceServers":[{"urls":"turn:192.0.2.7"}],"signaling":{"turnSecret":"secret"}}',
};

let folder: string;
let options: ServerOptions;
let server: RunningServer;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
  const appDir = join(folder, 'dist');
  for (const [name, content] of Object.entries(FILES)) {
    await mkdir(dirname(join(appDir, name)), { recursive: true });
    await writeFile(join(appDir, name), content);
  }
  await symlink(folder, join(appDir, 'up'), 'junction');
  await symlink(join(appDir, '.git'), join(appDir, 'git'), 'junction');
  const configFile = join(folder, 'tabraft.json');
  options = { port: 0, host: '127.0.0.1', distDir: join(folder, 'no-lab'), appDir, configFile };
  server = await startServer(options);
});

afterAll(async () => {
  await server.close();
  await rm(folder, { recursive: true });
});

/** Unlike `fetch`, it sends the path as it is. */
async function get(path: string, headers: OutgoingHttpHeaders = {}, method = 'GET') {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ host: '127.0.0.1', port: server.port, path, headers, method }, resolve)
      .on('error', reject)
      .end();
  });
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

test.each([
  ['/?a=1', 'text/html; charset=utf-8', PAGE],
  ['/about', 'text/html; charset=utf-8', 'about'],
  ['/docs/', 'text/html; charset=utf-8', 'docs'],
  ['/config.json', 'application/json; charset=utf-8', '{"own":true}'],
  [`/_app/%40scope/${encodeURIComponent('größe #1 100%.js')}`, 'text/javascript; charset=utf-8', 'odd'],
  ['/empty.css', 'text/css; charset=utf-8', ''],
  ['/a.wasm', 'application/wasm', 'wasm'],
  ['/a.woff2', 'font/woff2', 'font'],
  ['/favicon.ICO', 'image/x-icon', 'icon'],
  ['/a.constructor', 'application/octet-stream', 'unknown'],
  ['/.well-known/security.txt', 'text/plain; charset=utf-8', 'contact'],
  ['/rooms/42', 'text/html; charset=utf-8', PAGE],
  ['/search/100%', 'text/html; charset=utf-8', PAGE],
  ['/search/a%5Cb%00', 'text/html; charset=utf-8', PAGE],
])('%s is served as %s, without the lab’s Content Security Policy', async (path, type, body) => {
  const response = await get(path);
  expect(response).toMatchObject({ status: 200, headers: { 'content-type': type }, body });
  expect(response.headers).not.toHaveProperty('content-security-policy');
});

test('a path with a dot falls back to index.html only if the browser requests a page', async () => {
  expect(await get('/people/ada.l', { accept: 'text/html,*/*' })).toMatchObject({ status: 200, body: PAGE });
  expect(await get('/assets/missing.js', { accept: '*/*' })).toMatchObject({ status: 404 });
});

test('a folder with an index.html redirects to its URL with a trailing slash', async () => {
  expect(await get('/docs?a=1')).toMatchObject({ status: 302, headers: { location: './docs/?a=1' } });
});

test.each([
  '/.env',
  '/%2eenv',
  '/.git/config',
  '/.well-known/../.env',
  '/up/outside.txt',
  '/../outside.txt',
  '/docs/..%2f..%2foutside.txt',
  '/docs%5c..%5c.env',
  '/git/notes.txt',
  '/a%00.js',
  '/%ff.js',
  `/${'a'.repeat(300)}.js`,
])('%s is not found', async (path) => {
  expect(await get(path)).toMatchObject({ status: 404, body: 'Not found\n' });
});

// On Windows, only a link to a folder needs no privilege.
test.skipIf(process.platform === 'win32').each([
  ['link.txt', '../outside.txt'],
  ['env.txt', '.env'],
])('%s is not found if it is a symlink to %s', async (name, target) => {
  await symlink(target, join(folder, 'dist', name));
  expect(await get(`/${name}`)).toMatchObject({ status: 404, body: 'Not found\n' });
});

test('a cached file is valid until its content changes, even if its size and date stay the same', async () => {
  const file = join(folder, 'dist/changing.txt');
  const deploy = async (content: string): Promise<void> => {
    await writeFile(file, content);
    await utimes(file, 1, 1);
  };
  await deploy('old');
  const { headers } = await get('/changing.txt', {}, 'HEAD');
  expect(headers).toMatchObject({ 'cache-control': 'no-cache', 'content-length': '3' });
  const ask = () => get('/changing.txt', { 'if-none-match': `W/${headers.etag ?? ''}` });
  expect(await ask()).toMatchObject({ status: 304 });
  // The clock of a file system may be coarse.
  await expect
    .poll(() => deploy('new').then(ask), { timeout: 30_000 })
    .toMatchObject({ status: 200, body: 'new' });
});

test.each([
  [{ range: 'bytes=0-0' }, 206, 'bytes 0-0/10', '0'],
  [{ range: 'bytes=7-' }, 206, 'bytes 7-9/10', '789'],
  [{ range: 'bytes=-2' }, 206, 'bytes 8-9/10', '89'],
  [{ range: 'bytes=8-99' }, 206, 'bytes 8-9/10', '89'],
  [{ range: 'bytes=10-' }, 416, 'bytes */10', ''],
  [{ range: 'bytes=5-2' }, 416, 'bytes */10', ''],
  [{ range: 'bytes=0-1,4-5' }, 200, undefined, '0123456789'],
  [{ range: 'bytes=7-', 'if-range': '"older"' }, 200, undefined, '0123456789'],
])('a request with %j gets status %i', async (asked, ...expected) => {
  const { status, headers, body } = await get('/a.mp4', asked);
  expect([status, headers['content-range'], body]).toEqual(expected);
});

test('pages on any public host name get the relay and the TURN server, but other origins do not', async () => {
  const from = async (origin: string) =>
    (await sendJoin(server, 'alice-0123456789abcdef', { origin, headers: { host: 'quiz.example' } })).next();
  expect(await from('https://quiz.example')).toMatchObject({
    circuits: true,
    ice: { servers: [{ urls: 'turn:192.0.2.7', credential: expect.any(String) as string }] },
  });
  expect(await from('https://other.example')).toMatchObject({ code: 'foreign-origin' });
  expect(await get('/healthz', { host: 'quiz.example' })).toMatchObject({ status: 200 });
});

test('explicit limits take precedence over the configuration file', async () => {
  const limited = await startServer({ ...options, limits: { peersPerRoom: 1 } });
  try {
    await (await sendJoin(limited, 'alice-0123456789abcdef', {})).next();
    expect(await (await sendJoin(limited, 'bob-0123456789abcdef', {})).next()).toMatchObject({
      code: 'room-full',
    });
  } finally {
    await limited.close();
  }
});

test.each([
  ['build', null, 'build does not exist: build the app first'],
  ['.', null, 'has no index.html'],
  ['dist', 'dist/config.json', 'where every visitor could read it'],
])('the server does not start with the folder %s and the configuration %s', async (name, config, problem) => {
  const configFile = config === null ? null : join(folder, config);
  if (configFile !== null) await writeFile(configFile, '{}');
  await expect(startServer({ ...options, appDir: join(folder, name), configFile })).rejects.toThrow(problem);
});

test('a file that shrinks while it is sent ends the connection, so no other response takes its place', async () => {
  const file = join(folder, 'dist/shrinking.mp4');
  await writeFile(file, '');
  // The socket's buffers cannot hold this, so the server is still reading when the file shrinks.
  await truncate(file, 256 * 2 ** 20);
  const socket = connect(server.port, '127.0.0.1');
  socket.write(
    'GET /shrinking.mp4 HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n' +
      'GET /a.mp4 HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n',
  );
  await once(socket, 'readable');
  await truncate(file, 0);
  expect((await text(socket)).match(/HTTP\/1\.1 \d+/g)).toEqual(['HTTP/1.1 200']);
});

test('no bytes follow the end of a range', async () => {
  const socket = connect(server.port, '127.0.0.1');
  socket.write('GET /a.mp4 HTTP/1.1\r\nHost: 127.0.0.1\r\nRange: bytes=2-4\r\nConnection: close\r\n\r\n');
  expect(await text(socket)).toMatch(/\r\n\r\n234$/);
});
