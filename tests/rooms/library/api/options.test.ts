import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ClusterError } from '../../../../src/tab/api/cluster-error.ts';
import { parseOptions } from '../../../../src/rooms/library/api/options.ts';

const PAGE = 'https://example.org/app/index.html';
const SECRET = 'AAECAwQFBgcICQoLDA0ODw';

const parse = (options: unknown, page = PAGE) => parseOptions<unknown>(options, page);
const secretOf = (invitation: unknown): string | null => parse({ app: 'seats', invitation }).secret;
const signalingOf = (signaling: unknown, page = PAGE): string | null =>
  parse({ app: 'seats', signaling }, page).signalingUrl;

describe('an invalid number of voters', () => {
  it.each([
    [Number.NaN, 'NaN'],
    [4n, '4'],
    ['3', '"3"'],
  ])('appears in the error as it was given: %s', (voters, shown) => {
    expect(() => parse({ app: 'seats', voters })).toThrow(`voters: expected 3 or 5, received ${shown}`);
  });
});

describe('an invitation', () => {
  it.each([
    ['a fragment', `#c=${SECRET}`],
    ['a link', `https://example.org/app/?day=1#c=${SECRET}`],
    ['a link surrounded by whitespace', `\n  https://example.org/app/#c=${SECRET} \r\n`],
    ['a link after a greeting', `Join us: https://example.org/app/#c=${SECRET}`],
    ['a fragment with additional parameters', `#page=2&c=${SECRET}&lang=de`],
    ['a fragment without its #', `c=${SECRET}`],
  ])('is accepted as %s', (_form, invitation) => {
    expect(secretOf(invitation)).toBe(SECRET);
  });

  it.each([
    ['is absent', undefined],
    ['is null', null],
    ['is an empty fragment', ''],
    ['is an unrelated fragment', '#top'],
    ['is a fragment with only unrelated parameters', '#page=2&lang=de'],
  ])('yields no cluster secret if it %s', (_form, invitation) => {
    expect(secretOf(invitation)).toBeNull();
  });

  it.each([
    [
      'without its fragment',
      'https://example.org/app/',
      'This is not an invitation: it has to end with #c= and 22 characters.',
    ],
    ['with an unrelated fragment', 'https://example.org/app/#top', 'it has to end with #c='],
    ['without its last character', `https://example.org/#c=${SECRET.slice(0, -1)}`, 'The link is damaged'],
    ['that ends after #c=', 'https://example.org/#c=', 'The link is damaged'],
  ])('is rejected if it is a link %s', (_form, invitation, problem) => {
    // Without an error, the user would be alone in a cluster of their own.
    const reject = () => secretOf(invitation);
    expect(reject).toThrow(ClusterError);
    expect(reject).toThrow(problem);
  });
});

describe('the signaling server URL', () => {
  it.each([
    ['a WebSocket address', 'wss://example.net/signaling', 'wss://example.net/signaling'],
    ['an https address', 'https://example.net/signaling?key=1', 'wss://example.net/signaling?key=1'],
    ['an http address', 'http://localhost:8080/signaling', 'ws://localhost:8080/signaling'],
    ['a path', '/signaling', 'wss://example.org/signaling'],
    ['a path relative to the page', 'signaling', 'wss://example.org/app/signaling'],
    ['a URL', new URL('https://example.net/signaling'), 'wss://example.net/signaling'],
    // A WebSocket takes no address with a fragment.
    ['an address with a fragment', 'wss://example.net/signaling#top', 'wss://example.net/signaling'],
  ])('may be %s', (_form, signaling, expected) => {
    expect(signalingOf(signaling)).toBe(expected);
  });

  it('uses ws: if it is relative to an http: page', () => {
    expect(signalingOf('/signaling', 'http://localhost:5173/')).toBe('ws://localhost:5173/signaling');
  });

  it('may be absent', () => {
    expect([signalingOf(undefined), signalingOf(null)]).toEqual([null, null]);
  });
});

describe('options', () => {
  it('require only an app name, and default to string values', () => {
    const { codec, ...others } = parse({ app: 'seats' });
    expect(others).toEqual({
      app: 'seats',
      signalingUrl: null,
      secret: null,
      iceServers: null,
      worker: null,
      voting: { quorum: 'fixed', voters: 3 },
    });
    expect([codec.encode('Ada'), codec.decode('Ada')]).toEqual(['Ada', 'Ada']);
  });

  it('pass iceServers, worker and codec through unchanged', () => {
    const iceServers = [{ urls: ['stun:localhost', 'turn:localhost'], username: 'ada', credential: 'x' }];
    const worker = (): Worker => {
      throw new Error('no option starts a worker');
    };
    const codec = { encode: String, decode: Number };
    expect(parse({ app: 'seats', iceServers, worker, codec })).toMatchObject({ iceServers, worker, codec });
    const ask = () => iceServers;
    expect(parse({ app: 'seats', iceServers: ask }).iceServers).toBe(ask);
  });

  it('keep an empty list of ICE servers and `relay: false`', () => {
    expect(parse({ app: 'x', iceServers: [], relay: false })).toMatchObject({ iceServers: [], relay: false });
  });

  it('accept a URL in browsers without `URL.canParse`', () => {
    vi.stubGlobal('URL', Object.assign(class extends URL {}, { canParse: undefined }));
    onTestFinished(() => void vi.unstubAllGlobals());
    expect(parse({ app: 'x', signaling: 'https://x.test/s' }).signalingUrl).toBe('wss://x.test/s');
  });

  it.each<[string, unknown, string]>([
    ['no options', undefined, 'openCluster: expected an object of options'],
    ['a string instead of an options object', 'seats', 'openCluster: expected an object of options'],
    [
      'a misspelt option',
      { app: 'x', signalling: '/x' },
      'there is no option "signalling", only app, signaling',
    ],
    ['no app', {}, 'app: expected'],
    ['an empty app name', { app: '' }, 'app: expected'],
    [
      'an app name that is too long',
      { app: 'x'.repeat(101) },
      "app: expected the app's name, of 1 to 100 characters",
    ],
    ['an app name with a lone surrogate', { app: 'seats \ud83d' }, 'app: expected'],
    ['an empty signaling URL', { app: 'x', signaling: '' }, 'signaling: expected an address such as wss://'],
    ['a signaling URL with an unsupported scheme', { app: 'x', signaling: 'ftp://x' }, 'received "ftp://x"'],
    ['a malformed signaling URL', { app: 'x', signaling: 'wss://' }, 'received "wss://"'],
    ['a port number instead of a signaling URL', { app: 'x', signaling: 8080 }, 'signaling: expected'],
    [
      'an invitation that is not a string',
      { app: 'x', invitation: 7 },
      'invitation: expected a string, received 7',
    ],
    [
      'an ICE server that is not in an array',
      { app: 'x', iceServers: { urls: 'stun:x' } },
      'iceServers: expected a list',
    ],
    ['ICE servers given as strings', { app: 'x', iceServers: ['stun:x'] }, 'iceServers: expected a list'],
    [
      'a relay option that is not a boolean',
      { app: 'x', relay: 'off' },
      'relay: expected true or false, received "off"',
    ],
    ['an invalid worker', { app: 'x', worker: {} }, 'worker: expected the address'],
    [
      'an unknown quorum mode',
      { app: 'x', quorum: 'all' },
      'quorum: expected "fixed" or "dynamic", received "all"',
    ],
    [
      'the lab’s in-memory storage',
      { app: 'x', storage: 'memory' },
      'storage: expected "indexeddb" or "opfs", received "memory"',
    ],
    ['a storage object in the lab’s format', { app: 'x', storage: { kind: 'opfs' } }, 'storage: expected'],
    ['an even number of voters', { app: 'x', voters: 4 }, 'voters: expected 3 or 5, received 4'],
    ['a log level instead of a logger', { app: 'x', logger: 'debug' }, 'logger: expected a function'],
    [
      'a logger that lacks some methods',
      { app: 'x', logger: { warn: String } },
      'logger: expected a function',
    ],
    ['an unknown codec', { app: 'x', codec: 'xml' }, 'codec: expected "json"'],
    ['a codec without decode()', { app: 'x', codec: { encode: String } }, 'codec: expected "json"'],
  ])('are rejected with an error that names the option: %s', (_what, options, problem) => {
    expect(() => parse(options)).toThrow(TypeError);
    expect(() => parse(options)).toThrow(problem);
  });
});
