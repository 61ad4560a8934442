import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createSignalingServer, type SignalingOptions } from '../../../../signaling/index.ts';
import { limitKeyOf } from '../../../../signaling/requests/ip-address.ts';
import { KINDS, serveFolder } from '../../../support/served-folder.ts';
import { joinRoom, sendJoin, startSite } from '../../../support/signaling-site.ts';

const ALICE = 'alice-0123456789abcdef';
const BOB = 'bob-0123456789abcdef';

let logged: string[];

beforeEach(() => {
  logged = [];
  vi.spyOn(console, 'warn').mockImplementation((line: string) => void logged.push(line));
});

afterEach(() => {
  vi.restoreAllMocks();
});

const forwardedFor = (entries: string) => ({ headers: { 'x-forwarded-for': entries } });

type Proxies = NonNullable<SignalingOptions['trustProxy']>;

/** Two clients connect from 127.0.0.1 with these headers. Returns the response to the second one. */
async function secondResponse(trustProxy: Proxies, first: string, second: string): Promise<unknown> {
  const site = await startSite({ trustProxy, limits: { connectionsPerAddress: 1 } });
  await joinRoom(site, ALICE, forwardedFor(first));
  return (await sendJoin(site, BOB, forwardedFor(second))).next();
}

test.each<[string, Proxies, string, string]>([
  ['a proxy on this machine', 'loopback', '192.0.2.1', '192.0.2.2'],
  ['one proxy', 1, '192.0.2.1', '192.0.2.2'],
  ['two proxies', 2, '192.0.2.1, 10.0.0.1', '192.0.2.2, 10.0.0.1'],
  ['proxies listed in an array', ['127.0.0.1', '10.0.0.0/8'], '192.0.2.1, 10.0.0.1', '192.0.2.2, 10.0.0.1'],
  [
    'proxies listed in a comma-separated string',
    'loopback, uniquelocal',
    '192.0.2.1, 10.0.0.1',
    '192.0.2.2, 10.0.0.1',
  ],
  ['a proxy that adds ports', 1, '192.0.2.1:5000', '192.0.2.2:5000'],
  [
    'listed proxies that add ports',
    'loopback, uniquelocal',
    '192.0.2.1, 10.0.0.1:80',
    '192.0.2.2, 10.0.0.1:80',
  ],
  ['a proxy that forwards IPv6 addresses', 1, '[2001:db8:0:1::1]:5000', '[2001:db8:0:2::1]:5000'],
])('behind %s, each client has its own limits', async (_name, ...clients) => {
  expect(await secondResponse(...clients)).toMatchObject({ type: 'joined' });
  expect(logged).toEqual([]);
});

test.each<[string, Proxies, string, string]>([
  ['sending X-Forwarded-For while trustProxy is off', false, '192.0.2.1', '192.0.2.2'],
  ['sending X-Forwarded-For from an untrusted address', '10.0.0.0/8', '192.0.2.1', '192.0.2.2'],
  [
    'prepending a forged address when proxies are trusted by address',
    'loopback',
    '192.0.2.1',
    '198.51.100.1, 192.0.2.1',
  ],
  [
    'prepending a forged address when proxies are trusted by count',
    1,
    '192.0.2.1',
    '198.51.100.1, 192.0.2.1',
  ],
  [
    'adding a trusted proxy’s address to X-Forwarded-For',
    'loopback',
    '192.0.2.1',
    '198.51.100.1, 127.0.0.1, 192.0.2.1',
  ],
  ['sending an invalid address in X-Forwarded-For', 1, 'unknown', '_hidden'],
  ['another port', 1, '192.0.2.1:5000', '192.0.2.1:5001'],
  ['using another address in its /64', 1, '2001:db8:0:1::1', '2001:DB8:0:1:ffff::2'],
])('a client cannot bypass its limits by %s', async (_name, ...clients) => {
  expect(await secondResponse(...clients)).toMatchObject({ code: 'too-many-connections' });
});

test.each([
  ['no trusted proxy', 'the proxy’s', false, '127.0.0.1'],
  ['too few trusted proxies', 'the edge’s', 1, '203.0.113.1'],
  ['the right number of trusted proxies', 'the client’s', 2, '2001:db8::1'],
  ['too many trusted proxies', 'a forged', 3, '192.0.2.1'],
] as const)('with %s, /healthz?address shows %s address', async (_name, _whose, trustProxy, address) => {
  const asked = forwardedFor('192.0.2.1, [2001:db8::1]:5000, 203.0.113.1');
  for (const kind of KINDS) {
    const { ask } = await serveFolder(kind, {}, { trustProxy });
    const { body, headers } = await ask('/healthz?address', asked.headers);
    expect(JSON.parse(String(body))).toEqual({ address });
    expect(headers['cache-control']).toBe('no-store');
  }
});

test('each IPv4 address has its own limits, even in IPv4-mapped IPv6 notation', () => {
  const forms = ['192.0.2.1', '::ffff:192.0.2.1', '::FFFF:c000:201'];
  expect(new Set(forms.map(limitKeyOf)).size).toBe(1);
  expect(limitKeyOf('::ffff:192.0.2.2')).not.toBe(limitKeyOf('::ffff:192.0.2.1'));
});

test.each([
  ['sets X-Forwarded-For', forwardedFor('192.0.2.1')],
  ['only terminates TLS', { origin: 'https://quiz.example', headers: { host: 'quiz.example' } }],
])('without trustProxy, the server warns once about a proxy that %s', async (_name, proxied) => {
  const site = await startSite();
  await joinRoom(site, 'carol-0123456789abcdef', { origin: 'http://localhost:5173' });
  expect(logged).toEqual([]);
  await joinRoom(site, ALICE, proxied);
  await joinRoom(site, BOB, proxied);
  expect(logged).toEqual([expect.stringMatching(/behind a reverse proxy.* trustProxy/)]);
});

test('a rejected request does not trigger the proxy warning', async () => {
  const site = await startSite();
  const stranger = { ...forwardedFor('192.0.2.1'), origin: 'https://stranger.example' };
  expect(await (await sendJoin(site, ALICE, stranger)).next()).toMatchObject({ type: 'refused' });
  expect(logged.filter((line) => line.includes('proxy'))).toEqual([]);
});

test.each([[true], [0], [1.5], ['1'], ['proxy.example'], ['0.0.0.0/0'], [[]], [[1]]])(
  'trustProxy rejects %j',
  (trustProxy) => {
    expect(() => createSignalingServer({ trustProxy } as SignalingOptions)).toThrow(
      'trustProxy: expected the number of proxies, or their addresses',
    );
  },
);
