import { afterEach, describe, expect, it, vi } from 'vitest';
import { RELOAD } from '../../../../src/tab/supervisor/stop-advice.ts';
import { workerStarter } from '../../../../src/rooms/library/browser/find-worker.ts';
import { findMissingNeed } from '../../../../src/tab/net/needs.ts';

afterEach(() => void vi.unstubAllGlobals());

const stub = (globals: object): void =>
  Object.entries(globals).forEach(([name, value]) => vi.stubGlobal(name, value));

describe('browser feature detection', () => {
  const locks = { request: () => Promise.resolve() };
  const blocked = () => Promise.reject(new Error('Denied.'));
  const BROWSER = {
    document: {},
    isSecureContext: true,
    location: { origin: 'https://app.test' },
    Worker: Object,
    navigator: { userAgent: 'Browser', locks },
    indexedDB: { databases: () => Promise.resolve([]) },
  };
  const failing = (name: string) => ({
    indexedDB: { databases: () => Promise.reject(new DOMException('Failed.', name)) },
  });
  const JSDOM = { navigator: { userAgent: 'jsdom/26', locks } };

  it.each<[string, object, string | undefined, string]>([
    ['nothing', {}, undefined, ''],
    ['nothing, in jsdom with all features', JSDOM, undefined, ''],
    ['a real browser, in jsdom without Worker', { ...JSDOM, Worker: undefined }, 'page', 'tabraft/testing'],
    [
      'a real browser, in jsdom without a secure context',
      { ...JSDOM, isSecureContext: false },
      'page',
      'tabraft/testing',
    ],
    ['a page, when run in a worker', { document: undefined }, 'page', 'in a browser page'],
    ['a secure context', { isSecureContext: false }, 'secure-address', 'https://app.test is not secure'],
    ['features', { Worker: undefined, indexedDB: undefined }, 'feature', 'lacks Worker, indexedDB:'],
    ['locks', { navigator: { userAgent: '' } }, 'feature', 'lacks navigator.locks:'],
    ['a permission', failing('SecurityError'), 'storage', 'blocked (Failed).'],
    ['space', failing('QuotaExceededError'), 'storage', 'disk may be full'],
    ['a working disk', failing('UnknownError'), 'storage', 'disk may be full'],
    ['its database', { indexedDB: { databases: blocked } }, 'storage', 'blocked (Denied).'],
    [
      'its locks',
      { navigator: { userAgent: '', locks: { request: blocked } } },
      'storage',
      'blocked (Denied).',
    ],
  ])('reports what is missing: %s', async (_, changes, kind, reason) => {
    stub({ ...BROWSER, ...changes });
    const missing = await findMissingNeed();
    expect([missing?.kind, missing?.reason ?? '']).toEqual([kind, expect.stringContaining(reason)]);
  });
});

describe('a worker', () => {
  /** Returns the arguments of each worker. The browser throws `errors` for the first ones. */
  function stubWorkers(...errors: Error[]): [string, unknown][] {
    const started: [string, unknown][] = [];
    class FakeWorker extends EventTarget {
      constructor(url: unknown, options: unknown) {
        super();
        const error = errors.shift();
        if (error !== undefined) throw error;
        started.push([String(url), options]);
      }
    }
    stub({
      Worker: FakeWorker,
      document: { baseURI: 'https://app.test/' },
      location: { origin: 'https://app.test' },
    });
    return started;
  }
  const OPTIONS = { type: 'module', name: 'tabraft' };

  it('starts from the library’s own worker file, a URL, or a factory function', () => {
    const started = stubWorkers();
    for (const source of [null, '/own.js', () => new Worker('/made.js')]) workerStarter(source)();
    expect(started).toEqual([
      [expect.stringMatching(/worker\/worker\.ts$/), OPTIONS],
      ['/own.js', OPTIONS],
      ['/made.js', undefined],
    ]);
  });

  it('from another origin is loaded through a single reused blob URL', () => {
    const urls = stubWorkers();
    const file = 'https://cdn.test/worker-1234.js';
    workerStarter(file)();
    workerStarter(() => new Worker(file, { type: 'module', name: 'tabraft' }))();
    expect(urls).toEqual([[expect.stringMatching(/^blob:/), OPTIONS], urls[0]]);
  });

  it('leaves the global Worker constructor unchanged, even after a failure', () => {
    stubWorkers(new Error('blocked'));
    const original = Worker;
    expect(workerStarter(null)).toThrow('blocked');
    workerStarter(null)();
    expect(Worker).toBe(original);
  });

  it('alternates between its script file and a cached copy after each load failure', async () => {
    const started = stubWorkers();
    const start = workerStarter('/own.js');
    const fail = (message?: string) => {
      const { worker, failure } = start();
      (worker as Worker).dispatchEvent(Object.assign(new Event('error'), { message }));
      return failure;
    };
    (start().worker as Worker).dispatchEvent(
      new MessageEvent('message', { data: { script: new Blob(['']) } }),
    );
    await fail('a bug');
    expect(await fail()).toEqual({ reason: 'it could not be loaded.', advice: RELOAD });
    start();
    await fail('a file that it imports is gone');
    start();
    expect(started.map(([url]) => (url.startsWith('blob:') ? 'copy' : 'file'))).toEqual([
      'file',
      'file',
      'file',
      'copy',
      'copy',
      'file',
    ]);
  });

  it('that cannot be created gives an error with the cause and a suggested fix', () => {
    stubWorkers(new DOMException('blocked', 'NetworkError'));
    expect(() => workerStarter(null)()).toThrow(
      /has failed: blocked\. Its address is \S+ tabraft’s worker\.js/,
    );
  });

  it.each([
    ['a bug', { reason: 'a bug.', advice: RELOAD }],
    [
      undefined,
      {
        reason: 'it could not be loaded.',
        advice: { code: 'follow-message', text: expect.stringContaining('worker.js') as unknown },
      },
    ],
  ])('that fails with the message %s gets a matching suggested fix', async (message, expected) => {
    stubWorkers();
    const { worker, failure } = workerStarter(null)();
    (worker as Worker).dispatchEvent(Object.assign(new Event('error'), { message }));
    expect(await failure).toEqual(expected);
  });
});
