import { afterEach, expect, it, vi } from 'vitest';
import type { Entry } from '../../../../../src/lab/real/api/check/entries.ts';
import { BrowserJournal } from '../../../../../src/lab/real/api/check/journal.ts';

const rows = vi.hoisted((): Entry[] => []);
vi.mock('idb', () => {
  const store = {
    get: () => rows[0],
    getAll: () => [...rows],
    add: (row: Entry) => rows.push(row),
    clear: () => rows.splice(0),
  };
  const transaction = () => ({ store, commit: () => undefined });
  return { openDB: () => Promise.resolve({ ...store, transaction }) };
});

afterEach(() => vi.unstubAllGlobals());

const WHERE = { check: 'k', page: 'p', atMs: 0 };
const BEGUN: Entry = { ...WHERE, kind: 'begun' };
const RESULTS = [1, 2].map((id): Entry => ({ ...WHERE, kind: 'result', id, result: null }));

it.each<[string, LockInfo[], string[]]>([
  ['in one row, for which 2.0.0 would refuse a verdict', [], ['begun', 'unrecorded-write']],
  [
    'as single rows while a page of 2.0.0 is open',
    [{ name: 'tabraft.check/old', mode: 'exclusive' }],
    ['begun', 'result', 'result'],
  ],
])('stores a batch %s', async (_, others, kinds) => {
  const held: LockInfo[] = [{ name: 'unrelated', mode: 'exclusive' }, ...others];
  const request = (name: string, options: LockOptions, hold: () => Promise<unknown>) => {
    held.push({ name, ...options });
    return hold();
  };
  vi.stubGlobal('navigator', { locks: { request, query: () => Promise.resolve({ held }) } });
  vi.stubGlobal('addEventListener', () => undefined);
  vi.stubGlobal('indexedDB', { databases: () => [{ name: 'tabraft.check' }] });
  vi.stubGlobal('IDBKeyRange', { lowerBound: () => null });
  vi.stubGlobal('BroadcastChannel', Object);
  const journal = new BrowserJournal();
  await journal.enter('p', () => undefined);
  await journal.begin(BEGUN);
  expect(await journal.current()).toBe('k');
  await journal.append(RESULTS);

  expect(rows.map(({ kind }) => kind)).toEqual(kinds);
  expect(await journal.read()).toEqual([BEGUN, ...RESULTS]);
  expect(await journal.take()).toEqual([BEGUN, ...RESULTS]);
});
