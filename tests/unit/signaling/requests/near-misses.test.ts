import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { hostname } from 'node:os';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { Admission } from '../../../../signaling/requests/admission.ts';

const LISTED = 'https://app.example.org';
const SERVER = 'signal.example.net';
const RUNS = { seed: 1, numRuns: 1000 };

const admission = new Admission({
  origins: () => [LISTED],
  names: [SERVER, '.pool.example.com'],
  advice: (origin) => `list ${origin}`,
  log: { ...console, error: () => undefined },
});
const request = (headers: Record<string, string>) =>
  Object.assign(new IncomingMessage(new Socket()), { url: '/signaling', headers });
const pageVerdict = (origin: string, host = SERVER) =>
  admission.judgePage(request({ origin, host }))?.code ?? 'admitted';
const hostVerdict = (host: string) => admission.judgeHost(request({ host }))?.code ?? 'admitted';

const label = fc.stringMatching(/^[g-w][a-w0-9]{0,5}$/);
const port = fc.constantFrom('', ':8080');
const local = fc.oneof(
  fc.constantFrom('localhost', hostname()),
  label.map((name) => `${name}.localhost`),
  fc.tuple(fc.nat(255), fc.nat(255), fc.nat(255)).map((bytes) => `127.${bytes.join('.')}`),
);
const configured = fc.constantFrom(SERVER, 'app.example.org', 'pool.example.com');
const trusted = fc.oneof(
  local,
  configured,
  label.map((name) => `${name}.pool.example.com`),
);

/** Names that resemble a trusted one, and belong to someone else. */
const nearMiss = fc.oneof(
  fc.tuple(trusted, fc.constantFrom('', '.', '-'), label).map((parts) => `${parts.join('')}.test`),
  fc.tuple(label, trusted).map((parts) => `${parts.join('.')}.test`),
  fc.tuple(trusted, label).map((parts) => parts.join('')),
  fc
    .tuple(label, fc.constantFrom('', '-'), fc.oneof(configured, fc.constant('localhost')))
    .map((parts) => parts.join('')),
  fc.tuple(label, fc.constantFrom(SERVER, 'app.example.org')).map((parts) => parts.join('.')),
  fc.tuple(configured, label).map(([name, other]) => name.replace('.', other.charAt(0))),
  configured.chain((name) => fc.nat(name.length - 1).map((at) => name.slice(0, at) + name.slice(at + 1))),
);

it('the server accepts every spelling of a trusted host name', () => {
  fc.assert(
    fc.property(trusted, local, fc.constantFrom('', '.'), port, (name, page, dot, at) => {
      const host = name.toUpperCase() + dot + at;
      expect(hostVerdict(host)).toBe('admitted');
      expect(pageVerdict(`https://${name}${at}`, host)).toBe('admitted');
      expect(pageVerdict(`http://${page}${dot}${at}`)).toBe('admitted');
    }),
    RUNS,
  );
});

it('the server rejects a lookalike name in the Origin header, the Host header, or both', () => {
  fc.assert(
    fc.property(nearMiss, port, (name, at) => {
      expect(pageVerdict(`https://${name}${at}`)).toBe('foreign-origin');
      expect(hostVerdict(name + at)).toBe('unknown-host');
      expect(pageVerdict(`https://${name}${at}`, name + at)).toBe('unknown-host');
    }),
    RUNS,
  );
});

it('a listed origin admits only its own scheme and port', () => {
  const ports = fc.oneof(fc.constant(443), fc.integer({ min: 1, max: 65_535 }));
  fc.assert(
    fc.property(fc.constantFrom('https', 'http', 'wss', 'app'), ports, (scheme, number) => {
      const expected = scheme === 'https' && number === 443 ? 'admitted' : 'foreign-origin';
      expect(pageVerdict(`${scheme}://app.example.org:${number}`)).toBe(expected);
    }),
    RUNS,
  );
});
