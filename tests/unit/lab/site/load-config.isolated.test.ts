import { afterEach, describe, expect, test, vi } from 'vitest';
import { loadConfig } from '../../../../src/lab/site/load-config.ts';
import { saved, SAVED_AS } from '../../../support/saved-text.ts';

afterEach(() => vi.unstubAllGlobals());

/** As in a page whose host answers so when it is asked for config.json. */
function answering(status: number, body: string | Uint8Array<ArrayBuffer>, search = ''): void {
  vi.stubGlobal('location', { search });
  vi.stubGlobal('fetch', () => Promise.resolve(new Response(body, { status, statusText: 'Some Status' })));
}

/** A response whose connection is reset after the headers. */
function reset(): Promise<Response> {
  const body = new ReadableStream({ pull: (stream) => stream.error(new TypeError('network error')) });
  return Promise.resolve(new Response(body));
}

const PAGE = '\n<!doctype html><title>a page</title>';
const defaults = { timing: { heartbeatMs: 100 }, signaling: { url: null } };

describe('the page', () => {
  test.each([
    ['has no config.json', 404, PAGE],
    ['serves the HTML page for every path', 200, PAGE],
  ])('uses the default configuration if the host %s', async (_name, status, body) => {
    answering(status, body);
    expect(await loadConfig()).toMatchObject(defaults);
    answering(status, body, '?heartbeatMs=50');
    expect(await loadConfig()).toMatchObject({ timing: { heartbeatMs: 50 } });
  });

  test('uses the host’s configuration', async () => {
    answering(200, '{"timing":{"heartbeatMs":60}}');
    expect(await loadConfig()).toMatchObject({ timing: { heartbeatMs: 60 } });
  });

  test('warns about a duplicate key in a static host’s config.json, and still starts', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    answering(200, '{"timing": {"heartbeatMs" : 50,\n"heartbeatMs": 60}}');
    expect(await loadConfig()).toMatchObject({ timing: { heartbeatMs: 60 } });
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining('config.json: timing.heartbeatMs: the key appears twice, in lines 1 and 2')],
    ]);
    warn.mockRestore();
  });

  test.each(SAVED_AS)('loads a static host’s configuration saved as %s', async (how) => {
    answering(200, new Uint8Array(saved('{\n"timing": { "heartbeatMs": 60 }}\n', how)));
    expect(await loadConfig()).toMatchObject({ timing: { heartbeatMs: 60 } });
  });

  test.each([
    [
      'a JSON syntax error, with its position',
      200,
      '{"a":\n}',
      'config.json is not valid',
      'line 2, column 1: expected a value',
    ],
    ['truncated JSON', 200, '{"timing":', 'config.json is not valid', 'It is not JSON: '],
    ['an invalid value', 200, '{"servers":[]}', 'config.json is not valid', 'servers: expected a list'],
    [
      'a publicly exposed secret',
      200,
      '{"signaling":{"turnSecret":"shared"}}',
      'config.json is not valid',
      'signaling.turnSecret: this host exposes it publicly',
    ],
    [
      'a configuration error reported by the server',
      500,
      '{"problems":["servers: no"]}',
      'config.json is not valid',
      'servers: no',
    ],
    [
      'HTTP 502 from a proxy',
      502,
      PAGE,
      'config.json cannot be loaded',
      'The server returned 502 Some Status',
    ],
    [
      'a host name that the server does not recognize',
      403,
      '{"problems":["x"]}',
      'The server does not recognize this address',
      'x',
    ],
  ])('says why it does not start: %s', async (_name, status, body, title, problem) => {
    answering(status, body);
    await expect(loadConfig()).rejects.toMatchObject({
      title,
      problems: [expect.stringContaining(problem)],
    });
  });

  test.each([
    ['before the headers', () => Promise.reject(new TypeError('Failed to fetch'))],
    ['within the body', reset],
  ])('retries on a first visit if the connection fails %s', async (_name, fail) => {
    answering(200, '{"timing":{"heartbeatMs":60}}');
    vi.stubGlobal('fetch', vi.fn(fetch).mockImplementationOnce(fail));
    expect(await loadConfig()).toMatchObject({ timing: { heartbeatMs: 60 } });
  });

  test('reports an error if no server responds', async () => {
    answering(200, '{}');
    vi.stubGlobal('fetch', () => Promise.reject(new TypeError('Failed to fetch')));
    await expect(loadConfig()).rejects.toMatchObject({ title: 'config.json cannot be loaded' });
  });
});

describe('a browser with a cached configuration', () => {
  const HEARTBEAT = '{"timing":{"heartbeatMs":60}}';

  /** As in a page of build `old` that has loaded once. Resolves with the function that writes to its cache. */
  async function afterOneVisit() {
    const stored = new Map<string, Response>();
    const put = vi.fn((address: string, response: Response) =>
      Promise.resolve(stored.set(address, response)),
    );
    const match = (address: string) => Promise.resolve(stored.get(address)?.clone());
    vi.stubGlobal('caches', { open: () => Promise.resolve({ put, match }), match });
    vi.stubGlobal('document', { documentElement: { dataset: { build: 'old' } } });
    const href = 'https://example.org/tabraft/';
    vi.stubGlobal('location', { search: '', hostname: 'example.org', href });
    respond({ 'config.json': HEARTBEAT });
    await loadConfig();
    await vi.waitFor(() => expect(stored.has(`${href}config.json`)).toBe(true));
    return put;
  }

  function respond(files: Readonly<Record<string, string>>): void {
    vi.stubGlobal('fetch', (path: string) => {
      const body = files[path];
      return body === undefined
        ? Promise.reject(new TypeError('Failed'))
        : Promise.resolve(new Response(body));
    });
  }

  test('uses it without a retry if the connection fails within the body', async () => {
    await afterOneVisit();
    vi.stubGlobal('fetch', vi.fn(reset));
    expect(await loadConfig()).toMatchObject({ timing: { heartbeatMs: 60 } });
    expect(fetch).toHaveBeenCalledOnce();
  });

  test('rewrites the cache only when the configuration changes', async () => {
    const put = await afterOneVisit();
    await loadConfig();
    respond({ 'config.json': '{"timing":{"heartbeatMs":70}}' });
    await loadConfig();
    await vi.waitFor(async () =>
      expect(await put.mock.lastCall?.[1].clone().text()).toContain('"heartbeatMs":70'),
    );
    expect(put).toHaveBeenCalledTimes(2);
  });

  test('starts with it while the server does not respond', async () => {
    await afterOneVisit();
    respond({});
    expect(await loadConfig()).toMatchObject({ timing: { heartbeatMs: 60 } });
  });

  test('starts with it in an old build that does not know a new option', async () => {
    await afterOneVisit();
    respond({ 'config.json': '{"new":1}', 'build.json': '{"build":"new"}' });
    expect(await loadConfig()).toMatchObject({ timing: { heartbeatMs: 60 } });
  });

  test('still reports errors in a new configuration', async () => {
    await afterOneVisit();
    respond({ 'config.json': '{"new":1}', 'build.json': '{"build":"old"}' });
    await expect(loadConfig()).rejects.toMatchObject({ title: 'config.json is not valid' });
  });
});
