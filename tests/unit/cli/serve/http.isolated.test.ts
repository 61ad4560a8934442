import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { request as secureRequest } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import WebSocket from 'ws';
import { certificateFor } from '../../../../src/cli/serve/certificate.ts';
import {
  type RunningServer,
  type ServerOptions,
  startServer,
  StartProblem,
} from '../../../../src/cli/serve/http.ts';
import { saved, SAVED_AS } from '../../../support/saved-text.ts';
import { joinRoom, sendJoin } from '../../../support/signaling-site.ts';

let folder: string;
let options: ServerOptions & { configFile: string };
const running: RunningServer[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
  await writeFile(join(folder, 'index.html'), '<!doctype html><title>tabraft</title>');
  await writeFile(join(folder, 'config.json'), '{}');
  options = { port: 0, host: '127.0.0.1', distDir: folder, configFile: join(folder, 'config.json') };
});

afterEach(async () => {
  await Promise.all(running.splice(0).map((server) => server.close()));
  await rm(folder, { recursive: true });
  vi.useRealTimers();
  vi.restoreAllMocks();
});

async function start(changes: Partial<ServerOptions> = {}): Promise<string> {
  const server = await startServer({ ...options, ...changes });
  running.push(server);
  return `127.0.0.1:${server.port}`;
}

function open(url: string, options: { ca?: string } = {}): Promise<WebSocket> {
  const socket = new WebSocket(url, options);
  return new Promise((resolve, reject) => {
    socket.once('open', () => resolve(socket));
    socket.once('error', reject);
  });
}

describe('the server of npm start', () => {
  test('serves the page, with headers that let only its own code run', async () => {
    const response = await fetch(`http://${await start()}/`);
    expect(response.status).toBe(200);
    expect(await response.text()).toContain('<title>tabraft</title>');
    expect(response.headers.get('content-type')).toMatch(/^text\/html/);
    expect(response.headers.get('x-content-type-options')).toBe('nosniff');
    expect(response.headers.get('content-security-policy')).toContain("default-src 'self'");
  });

  test('keeps an idle connection open longer than a load balancer’s ten-minute timeout', async () => {
    const { headers } = await fetch(`http://${await start()}/healthz`);
    expect(Number(headers.get('keep-alive')?.replace('timeout=', ''))).toBeGreaterThan(600);
  });

  test('serves signaling on the same port, and reports its state at /healthz', async () => {
    const address = await start();
    const socket = await open(`ws://${address}/signaling`);
    const answer = new Promise((resolve) =>
      socket.once('message', (data: Buffer) => resolve(data.toString())),
    );
    socket.send(JSON.stringify({ type: 'join', room: 'r'.repeat(16), peer: 'p'.repeat(16) }));
    expect(await answer).toBe('{"type":"joined","peers":[]}');
    const response = await fetch(`http://${address}/healthz`);
    expect(response.status).toBe(200);
    expect(await response.json()).toEqual({
      status: 'ok',
      uptimeSeconds: expect.any(Number) as number,
      signaling: {
        connections: 1,
        rooms: 1,
        peers: 1,
        refused: {},
        relay: expect.objectContaining({ frames: 0 }) as object,
        text: { pauses: { connection: 0, address: 0, server: 0 }, closedReaders: 0, queuedBytes: 0 },
        stun: { answered: 0, limited: 0, ignored: 0 },
      },
    });
  });

  test('rejects WebSockets on other paths, write methods, and requests for missing files', async () => {
    const address = await start();
    await expect(open(`ws://${address}/other`)).rejects.toThrow('404');
    expect((await fetch(`http://${address}/`, { method: 'POST' })).status).toBe(405);
    expect((await fetch(`http://${address}/missing`)).status).toBe(404);
    expect((await fetch(`http://${address}/%2e%2e%2fpackage.json`)).status).toBe(404);
  });

  test('responds with 304 for a cached file, and without a body for HEAD', async () => {
    const url = `http://${await start()}/`;
    const first = await fetch(url);
    const tag = first.headers.get('etag') ?? '';
    expect((await fetch(url, { headers: { 'if-none-match': tag } })).status).toBe(304);
    const head = await fetch(url, { method: 'HEAD' });
    expect([head.status, head.headers.get('content-length'), await head.text()]).toEqual([
      200,
      `${(await first.text()).length}`,
      '',
    ]);
    await writeFile(join(folder, 'index.html'), 'built anew');
    expect((await fetch(url, { headers: { 'if-none-match': tag } })).status).toBe(200);
  });

  test('never serves a partial file while a build deletes and rewrites it', async () => {
    const address = await start();
    const file = join(folder, 'page.js');
    const uncaught = vi.fn();
    process.on('uncaughtException', uncaught);
    const seen = { whole: 0, missing: 0 };
    let isBuilding = true;

    /** Until one more request has been answered in this way. */
    const untilSeen = async (what: keyof typeof seen): Promise<void> => {
      const before = seen[what];
      await vi.waitUntil(() => seen[what] > before, { timeout: 30_000, interval: 5 });
    };
    const build = async (): Promise<void> => {
      try {
        for (let round = 0; round < 10; round += 1) {
          await writeFile(file, `${round}`.repeat(1_000_000 + round));
          await untilSeen('whole');
          await rm(file);
          await untilSeen('missing');
        }
      } finally {
        isBuilding = false;
      }
    };
    const load = async (): Promise<void> => {
      while (isBuilding) {
        const response = await fetch(`http://${address}/page.js`);
        const text = await response.text();
        if (response.status === 404) {
          seen.missing += 1;
        } else {
          expect(response.status).toBe(200);
          const round = text.charAt(0);
          expect(text === round.repeat(1_000_000 + Number(round))).toBe(true);
          seen.whole += 1;
        }
      }
    };
    const leave = async (): Promise<void> => {
      while (isBuilding) {
        const socket = connect(Number(address.split(':')[1]), '127.0.0.1', () =>
          socket.write('GET /page.js HTTP/1.1\r\nHost: localhost\r\n\r\n'),
        );
        socket.once('data', () => socket.resetAndDestroy());
        await new Promise((resolve) => socket.once('close', resolve).on('error', () => undefined));
      }
    };
    await Promise.all([build(), leave(), ...Array.from({ length: 8 }, load)]);
    process.off('uncaughtException', uncaught);
    expect(uncaught).not.toHaveBeenCalled();
    expect((await fetch(`http://${address}/healthz`)).status).toBe(200);
  });

  test('survives an invalid Range header', async () => {
    const address = await start();
    const response = await fetch(`http://${address}/index.html`, { headers: { range: 'bytes=5-2' } });
    expect(response.status).toBe(200);
  });

  test('listens on both loopback addresses by default', async () => {
    const address = await start({ host: null });
    const port = address.split(':')[1] ?? '';
    expect((await fetch(`http://127.0.0.1:${port}/healthz`)).status).toBe(200);
    const v6 = await new Promise<number | string | undefined>((resolve) => {
      request({ host: '::1', port, path: '/healthz' }, (response) => resolve(response.resume().statusCode))
        .on('error', (error: NodeJS.ErrnoException) => resolve(error.code))
        .end();
    });
    expect([200, 'EADDRNOTAVAIL', 'EAFNOSUPPORT', 'ENETUNREACH']).toContain(v6);
  });

  test('reports connections, received messages and rejections at /metrics', async () => {
    const address = await start();
    const socket = await open(`ws://${address}/signaling`);
    const responses = new Promise<void>((resolve) => {
      let count = 0;
      socket.on('message', () => (count += 1) === 3 && resolve());
    });
    socket.send(JSON.stringify({ type: 'join', room: 'r'.repeat(16), peer: 'p'.repeat(16) }));
    for (const message of ['{"type":"ping"}', '{']) socket.send(message);
    await responses;
    const response = await fetch(`http://${address}/metrics`);
    expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
    const text = await response.text();
    expect(text).toMatch(/^# HELP tabraft_connections .+\n# TYPE tabraft_connections gauge\n/);
    const samples = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
    expect(samples.every((line) => /^[a-z_]+(\{[a-z]+="[a-z-]+"\})? \d+$/.test(line))).toBe(true);
    expect(samples).toEqual(
      expect.arrayContaining([
        'tabraft_connections 1',
        'tabraft_rooms 1',
        'tabraft_peers 1',
        'tabraft_messages_total{type="join"} 1',
        'tabraft_messages_total{type="ping"} 1',
        'tabraft_messages_total{type="relay"} 0',
        'tabraft_refusals_total{code="malformed"} 1',
        'tabraft_refusals_total{code="room-full"} 0',
      ]),
    );
  });

  test('finishes sending a response before it closes', async () => {
    const size = 32_000_000;
    await writeFile(join(folder, 'page.js'), 'x'.repeat(size));
    const server = await startServer(options);
    const response = await new Promise<IncomingMessage>((resolve) => {
      request({ host: '127.0.0.1', port: server.port, path: '/page.js' }, resolve).end();
    });
    const closed = server.close();
    await expect(fetch(`http://127.0.0.1:${server.port}/`)).rejects.toThrow();
    let received = 0;
    for await (const chunk of response) received += (chunk as Buffer).length;
    expect(received).toBe(size);
    await closed;
  });

  test('closes cleanly with connections open, and frees the port', async () => {
    const server = await startServer(options);
    const socket = await open(`ws://127.0.0.1:${server.port}/signaling`);
    await fetch(`http://127.0.0.1:${server.port}/`); // leaves a kept-alive connection
    const closed = new Promise((resolve) => socket.once('close', resolve));
    await server.close();
    expect(await closed).toBe(1001);
    running.push(await startServer({ ...options, port: server.port }));
  });
});

describe('over HTTPS', () => {
  async function startSecurely(): Promise<{ address: string; ca: string }> {
    const store = { directory: join(folder, 'certificates'), nowMs: Date.now() };
    const tls = await certificateFor(['localhost', '127.0.0.1'], store);
    return { address: await start({ tls }), ca: tls.authority ?? '' };
  }

  /** As a browser that trusts the machine's authority, and nothing else. */
  function get(url: string, ca: string): Promise<{ status: number | undefined; body: string }> {
    return new Promise((resolve, reject) => {
      secureRequest(url, { ca }, (response) => {
        let body = '';
        response.setEncoding('utf8').on('data', (chunk: string) => (body += chunk));
        response.on('end', () => resolve({ status: response.statusCode, body }));
      })
        .on('error', reject)
        .end();
    });
  }

  test('serves the page and signaling on one port to clients that trust its CA', async () => {
    const { address, ca } = await startSecurely();
    expect(await get(`https://${address}/`, ca)).toEqual({
      status: 200,
      body: expect.stringContaining('<title>tabraft</title>') as string,
    });
    const socket = await open(`wss://${address}/signaling`, { ca });
    const response = new Promise((resolve) =>
      socket.once('message', (data: Buffer) => resolve(data.toString())),
    );
    socket.send(JSON.stringify({ type: 'join', room: 'r'.repeat(16), peer: 'p'.repeat(16) }));
    expect(await response).toBe('{"type":"joined","peers":[]}');
    await expect(open(`wss://${address}/signaling`)).rejects.toThrow(
      'unable to verify the first certificate',
    );
  });

  test('serves its CA certificate, so that devices can trust it', async () => {
    const { address, ca } = await startSecurely();
    const loaded = await new Promise<{ type: string | undefined; body: Buffer }>((resolve, reject) => {
      secureRequest(`https://${address}/authority.crt`, { ca }, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('end', () =>
          resolve({ type: response.headers['content-type'], body: Buffer.concat(chunks) }),
        );
      })
        .on('error', reject)
        .end();
    });
    expect(loaded.type).toBe('application/x-x509-ca-cert');
    expect(new X509Certificate(loaded.body).fingerprint256).toBe(new X509Certificate(ca).fingerprint256);
    expect((await fetch(`http://${await start()}/authority.crt`)).status).toBe(404);
  });

  test('survives plain HTTP and garbage on its port', async () => {
    const { address, ca } = await startSecurely();
    await expect(fetch(`http://${address}/`)).rejects.toThrow();
    await new Promise<void>((resolve) => {
      const socket = connect(Number(address.split(':')[1]), '127.0.0.1', () =>
        socket.end('nonsense\r\n\r\n'),
      );
      socket.on('error', () => undefined).on('close', () => resolve());
      // The server may send a TLS alert, and a socket with unread data does not close.
      socket.resume();
    });
    expect((await get(`https://${address}/healthz`, ca)).status).toBe(200);
  });
});

describe('the relay and STUN', () => {
  const ALICE = 'alice-0123456789abcdef';

  async function startWith(config: object, changes: Partial<ServerOptions> = {}): Promise<RunningServer> {
    await writeFile(options.configFile, JSON.stringify(config));
    const server = await startServer({ ...options, ...changes });
    running.push(server);
    return server;
  }

  test.each([
    ['the command line', {}, { relay: false }],
    ['the configuration', { signaling: { relay: false } }, {}],
  ])('%s switches the relay off', async (_name, config, changes) => {
    const alice = await sendJoin(await startWith(config, changes), ALICE);
    expect(await alice.next()).toEqual({ type: 'joined', peers: [] });
  });

  test.each(['Room', 'Address', 'Server'])('the configuration sets relay%sBytesPerSecond', async (rate) => {
    const alice = await joinRoom(
      await startWith({ signaling: { [`relay${rate}BytesPerSecond`]: 1 } }),
      ALICE,
    );
    alice.sendFrame(ALICE, 'sealed');
    expect(await alice.refusal()).toBe(`relay-${rate.toLowerCase()}-rate`);
  });

  test('a page gets the STUN port, and the ICE servers of the last valid configuration', async () => {
    const server = await startWith({}, { stun: { port: 0, host: '127.0.0.1' } });
    const servers = [{ urls: 'stun:192.0.2.7' }];
    for (const text of [JSON.stringify({ iceServers: servers }), '{']) {
      await writeFile(options.configFile, text);
      const { ice } = await (await sendJoin(server, ALICE)).nextOf('joined');
      expect(ice).toEqual({ servers, stunPort: server.stunPort });
    }
  });

  test('the server does not start if its STUN port is taken', async () => {
    const { stunPort } = await startWith({}, { stun: { port: 0, host: '127.0.0.1' } });
    await expect(startWith({}, { stun: { port: stunPort ?? 0, host: '127.0.0.1' } })).rejects.toMatchObject({
      message: expect.stringContaining(`STUN cannot listen on UDP port ${stunPort}`) as string,
      wayOut: '--stun 127.0.0.1:3480',
    });
  });
});

describe('config.json', () => {
  test.each([
    ['the command line', { turnSecret: 'north' }, {}],
    ['its file', {}, { signaling: { turnSecret: 'north' } }],
  ])('contains expiring credentials generated with the secret from %s', async (_name, changes, config) => {
    vi.useFakeTimers({ now: 1_800_000_000_000, toFake: ['Date'] });
    const iceServers = [
      { urls: 'stun:10.0.0.1' },
      { urls: 'turn:10.0.0.1' },
      { urls: 'turn:10.0.0.2', username: 'own', credential: 'kept' },
    ];
    await writeFile(options.configFile, JSON.stringify({ ...config, iceServers }));
    const text = await (await fetch(`http://${await start(changes)}/config.json`)).text();
    // printf 1800086400 | openssl dgst -sha1 -hmac north -binary | base64
    const made = { username: '1800086400', credential: '/sfTIxP6tenIPleGUPBCfSCF4iI=' };
    expect(JSON.parse(text)).toMatchObject({
      iceServers: [iceServers[0], { ...iceServers[1], ...made }, iceServers[2]],
    });
    expect(text).not.toContain('north');
  });

  test('contains the defaults if no file is specified, even if the folder has one', async () => {
    await writeFile(options.configFile, '{"timing":{"heartbeatMs":50}}');
    const response = await fetch(`http://${await start({ configFile: null })}/config.json`);
    expect(await response.json()).toMatchObject({ timing: { heartbeatMs: 100 } });
  });

  test('is served with its defaults, and reloaded after an edit', async () => {
    const address = await start();
    const read = async () => (await fetch(`http://${address}/config.json`)).json() as Promise<object>;
    expect(await read()).toMatchObject({ timing: { heartbeatMs: 100 }, servers: [{ name: 'A' }, {}, {}] });
    await writeFile(options.configFile, '{"timing":{"heartbeatMs":50}}');
    expect(await read()).toMatchObject({ timing: { heartbeatMs: 50 } });
  });

  test('is read in any supported text encoding', async () => {
    const address = await start();
    for (const how of SAVED_AS) {
      await writeFile(options.configFile, saved('{\n  "timing": { "heartbeatMs": 50 }\n}\n', how));
      const response = await fetch(`http://${address}/config.json`);
      expect(await response.json(), how).toMatchObject({ timing: { heartbeatMs: 50 } });
    }
  });

  test.each([
    [
      'contain an invalid value',
      '{"timing":{"heartbeatMs":"fast"}}',
      /^timing\.heartbeatMs: expected an integer/,
    ],
    ['contain truncated JSON', '{', /^config\.json: not JSON: /],
    [
      'contain a syntax error',
      '{\r\n  "timing": {},,\r\n}',
      /^config\.json: not JSON: line 2, column 16: expected a name in double quotes$/,
    ],
  ])('edited to %s causes HTTP 500 with the errors, and a line on stderr', async (_name, text, problem) => {
    const address = await start();
    const stderr = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    await writeFile(options.configFile, text);
    const response = await fetch(`http://${address}/config.json`);
    expect(response.status).toBe(500);
    expect(await response.json()).toEqual({ problems: [expect.stringMatching(problem)] });
    expect(stderr).toHaveBeenCalledOnce();
  });

  test('with a duplicate key still works, and the key is logged once', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    await writeFile(options.configFile, '{"timing": {"tickMs": 20},\n"timing": {"heartbeatMs": 50}}');
    const address = await start();
    const read = async (): Promise<unknown> => (await fetch(`http://${address}/config.json`)).json();
    const warning =
      'config.json: timing: the key appears twice, in lines 1 and 2, and only the later one counts';
    expect(warn.mock.calls).toEqual([[warning]]);
    expect(await read()).toMatchObject({ timing: { tickMs: 50, heartbeatMs: 50 } });
    await writeFile(options.configFile, '{"timing": {"tickMs": 10, "tickMs": 20}}');
    expect(await read()).toMatchObject({ timing: { tickMs: 20 } });
    expect(warn.mock.calls).toEqual([
      [warning],
      [expect.stringContaining('timing.tickMs: the key appears twice')],
    ]);
  });

  test('with a rule for a later tab works, and the server says when the rule applies', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    await writeFile(
      options.configFile,
      '{"proxy": {"rules": [{"id": "x", "kind": "drop", "from": "A", "to": "E"}]}}',
    );
    await start();
    expect(warn.mock.calls).toEqual([
      [
        'config.json: proxy.rules.0.to: "E" is not in servers, so the rule applies to it only once 5 members have joined',
      ],
    ]);
  });

  test('of an app’s server gets a warning for each changed section that only the lab reads', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    const config = { timing: { tickMs: 20 }, storage: { kind: 'indexeddb' }, signaling: { relay: false } };
    await writeFile(options.configFile, JSON.stringify(config));
    const appDir = join(options.distDir, 'app');
    await mkdir(appDir);
    await writeFile(join(appDir, 'index.html'), '<!doctype html>');
    await start({ appDir });
    expect(warn.mock.calls).toEqual([
      ['config.json: timing: only the lab reads this key, so it has no effect with --serve'],
    ]);
  });

  test('that is invalid because of a duplicate key gets an error that names the key', async () => {
    const text =
      '{"signaling": {"turnSecret": "north"}, "iceServers": [{"urls": "turn:x"}], "signaling": {}}';
    await writeFile(options.configFile, text);
    await expect(startServer(options)).rejects.toThrow(/turnSecret.*\n {2}signaling: the key appears twice/);
  });

  test('that is invalid at startup prevents the server from starting', async () => {
    await writeFile(options.configFile, '{"storage":{"kind":"disk"}}');
    await expect(startServer(options)).rejects.toThrow(
      'config.json is invalid:\n  storage.kind: expected one of indexeddb, opfs, memory, received "disk"',
    );
    await rm(options.configFile);
    await expect(startServer(options)).rejects.toThrow('config.json: cannot be read');
  });
});

describe('the server reports a one-line startup error for', () => {
  test('a port that is in use', async () => {
    const first = await startServer(options);
    running.push(first);
    const problem = startServer({ ...options, port: first.port });
    await expect(problem).rejects.toThrow(StartProblem);
    await expect(problem).rejects.toThrow(`Port ${first.port} is taken`);
  });

  test('an address that does not belong to this machine', async () => {
    await expect(startServer({ ...options, host: '192.0.2.1' })).rejects.toThrow(
      '"192.0.2.1" is not an address of this machine',
    );
  });

  test('a page that was not built', async () => {
    await rm(join(folder, 'index.html'));
    await expect(startServer(options)).rejects.toThrow('npm run build');
  });
});
