import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  ClusterError,
  createCluster,
  deleteAllClusters,
  deleteCluster,
  listClusters,
  openCluster,
} from '../../../../src/rooms/library/index.ts';

const PAGE = { document: {}, location: { origin: 'http://localhost:3000' } };
const JSDOM = { ...PAGE, navigator: { userAgent: 'Mozilla/5.0 (linux) AppleWebKit/537.36 jsdom/26.1.0' } };
const HAPPY_DOM = { ...PAGE, navigator: { userAgent: 'Mozilla/5.0 AppleWebKit/537.36 HappyDOM/20.0.0' } };
const BROWSER = { ...PAGE, navigator: { userAgent: 'Mozilla/5.0 Firefox/90.0' } };

function stub(globals: object): void {
  for (const [name, value] of Object.entries(globals)) vi.stubGlobal(name, value);
}

afterEach(() => vi.unstubAllGlobals());

describe.each([
  ['Node', {}],
  ['jsdom', JSDOM],
  ['jsdom with isSecureContext set to true', { ...JSDOM, isSecureContext: true }],
  ['happy-dom with isSecureContext set to false', { ...HAPPY_DOM, isSecureContext: false }],
])('in %s', (_name, globals) => {
  it('the entry functions reject with an error that suggests tabraft/testing', async () => {
    stub(globals);
    const app = 'seats';
    const calls = [
      openCluster({ app }),
      createCluster({ app }),
      listClusters({ app }),
      deleteCluster({ app, invitation: '' }),
      deleteAllClusters({ app }),
    ];
    for (const error of await Promise.all(calls.map((call) => call.catch((reason: unknown) => reason)))) {
      expect(error).toBeInstanceOf(ClusterError);
      expect(error).toMatchObject({ code: 'not-running', outcome: 'failed' });
      expect(String(error)).toContain('tabraft/testing');
    }
  });
});

it.each([
  [true, /^This browser lacks Worker, navigator.locks, indexedDB: it may be too old.$/],
  [false, /^http:\/\/localhost:3000 is not secure/],
])(
  'in a real browser, the error names the missing feature (secure: %s)',
  async (isSecureContext, message) => {
    stub({ ...BROWSER, isSecureContext });
    await expect(openCluster({ app: 'seats' })).rejects.toThrow(message);
  },
);

it('an outdated browser is not reported as blocking storage', async () => {
  stub({ ...BROWSER, isSecureContext: true, indexedDB: {} });
  await expect(openCluster({ app: 'seats' })).rejects.toThrow(
    /lacks .*indexedDB.databases: it may be too old/,
  );
});
