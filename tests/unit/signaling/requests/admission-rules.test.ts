import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { expect, test, vi } from 'vitest';
import { Admission } from '../../../../signaling/requests/admission.ts';

const requestWith = (fields: object) => Object.assign(new IncomingMessage(new Socket()), fields);

function rig(options: Partial<ConstructorParameters<typeof Admission>[0]> = {}) {
  const error = vi.fn();
  const admission = new Admission({
    origins: () => ['https://app.test'],
    names: ['signal.test', '.pool.test'],
    advice: (origin) => `list ${origin}`,
    log: { ...console, error },
    ...options,
  });
  return {
    error,
    page: (origin?: string, more = {}) =>
      admission.judgePage(requestWith({ url: '/', headers: { origin, host: 'signal.test', ...more } })),
    host: (host?: string, url = '/') => admission.judgeHost(requestWith({ url, headers: { host } })),
  };
}

const originOfLength = (length: number): string => 'https://'.padEnd(length, 'x');

test.each([
  undefined,
  'https://app.test',
  'https://signal.test:8443',
  'http://localhost',
  'http://app.localhost',
  'http://127.1.2.3',
  'http://[::1]',
])('the origin %s is admitted', (origin) => {
  expect(rig().page(origin)).toBeNull();
});

test('pages at this machine’s names and addresses are admitted', () => {
  const addresses = Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    .flatMap(({ family, address }) => (family === 'IPv4' ? address : []));
  for (const name of [hostname(), hostname().replace(/\..*|$/, '.local'), ...addresses])
    expect(rig().page(`http://${name}`)).toBeNull();
});

test('the wildcard admits every origin and host name', () => {
  const { page, host } = rig({ origins: () => ['*'] });
  expect(page('null')).toBeNull();
  expect(host('other.test')).toBeNull();
});

test('a page is admitted under a name that a proxy has forwarded', () => {
  expect(rig().page('https://public.test', { 'x-forwarded-host': 'edge.test, public.test' })).toBeNull();
});

test.each(['null', 'file://', 'http://undefined'])(
  'the origin %s does not match a missing host',
  (origin) => {
    expect(rig().page(origin, { host: undefined })?.code).toBe('foreign-origin');
  },
);

test.each([
  undefined,
  'signal.test',
  'app.test',
  'pool.test',
  'a.pool.test',
  'localhost:80',
  '192.0.2.1',
  '[2001:db8::1]',
])('the host %s is known', (name) => {
  expect(rig().host(name)).toBeNull();
});

test.each(['a.signal.test', 'carpool.test', 'not a name'])('the host "%s" is unknown', (name) => {
  expect(rig().host(name)?.code).toBe('unknown-host');
});

test('a server without a list of names accepts any host', () => {
  expect(rig({ names: null }).host('other.test')).toBeNull();
});

test('a host in the request’s target takes precedence over the header', () => {
  expect(rig().host('signal.test', 'http://other.test/')?.code).toBe('unknown-host');
});

test.each([
  ['an ordinary origin', 'https://other.test'],
  ['an origin of 120 characters', originOfLength(120)],
])('the rejection of %s says how to list it', (_, origin) => {
  expect(rig().page(origin)?.reason).toBe(
    `pages from ${origin} may not use this server; to allow them, list ${origin}`,
  );
});

test.each([
  ['is too long to quote', originOfLength(121)],
  ['has shell syntax', 'https://a$b.test'],
  ['is not a page’s', 'wss://other.test'],
])('the rejection of an origin that %s suggests only the wildcard', (_, origin) => {
  expect(rig().page(origin)?.reason).toBe(
    `pages from ${origin.slice(0, 120)} may not use this server; to allow all origins, list *`,
  );
});

test.each([
  ['null', /^pages without an origin.* list \*$/],
  ['moz-extension://id', /each installation.* list \*$/],
])('the rejection of %s explains why it cannot be listed', (origin, reason) => {
  expect(rig().page(origin)?.reason).toMatch(reason);
});

test.each([
  ['its origin', 'other.test:81', /name other\.test:81; .* list https:\/\/other\.test:81$/],
  ['the wildcard if the name is too long', 'x'.repeat(200), /name x{120}; .* list \*$/],
])('the rejection of a host suggests %s', (_, name, reason) => {
  expect(rig().host(name)?.reason).toMatch(reason);
});

test.each([
  ['has no port', 'other.test:81', /allow other\.test$/],
  ['is cut to 120 characters', 'x'.repeat(200), /allow x{120}$/],
])('the name in a server’s own advice %s', (_, name, reason) => {
  expect(rig({ nameAdvice: (shown) => `allow ${shown}` }).host(name)?.reason).toMatch(reason);
});

test('a repeated rejection is logged once', () => {
  const { page, error } = rig();
  page('https://other.test');
  page('https://other.test');
  expect(error).toHaveBeenCalledOnce();
});

test('at most 20 rejections are logged', () => {
  const { page, error } = rig();
  for (let count = 0; count < 30; count += 1) page(`https://site${count}.test`);
  expect(error).toHaveBeenCalledTimes(20);
});
