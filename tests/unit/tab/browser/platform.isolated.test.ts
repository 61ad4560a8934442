import { afterEach, expect, it, vi } from 'vitest';
import { browserRoomPlatform } from '../../../../src/rooms/library/browser/platform.ts';
import type { HintStorage } from '../../../../src/tab/supervisor/platform.ts';

afterEach(() => void vi.unstubAllGlobals());

const newPlatform = () => browserRoomPlatform(() => expect.fail('no worker is needed'));

it('a page receives lifecycle events until it stops listening', () => {
  const window = new EventTarget();
  const document = Object.assign(new EventTarget(), { visibilityState: 'hidden', onfreeze: null });
  vi.stubGlobal('addEventListener', window.addEventListener.bind(window));
  vi.stubGlobal('document', document);
  const play = (): void => {
    window.dispatchEvent(new Event('pagehide'));
    for (const persisted of [false, true])
      window.dispatchEvent(Object.assign(new Event('pageshow'), { persisted }));
    for (const type of ['freeze', 'resume']) document.dispatchEvent(new Event(type));
    for (const state of ['hidden', 'visible']) {
      document.visibilityState = state;
      document.dispatchEvent(new Event('visibilitychange'));
    }
  };
  const events: string[] = [];
  const stop = newPlatform().onPageEvent((event) => events.push(event));
  play();
  stop();
  play();
  expect(events).toEqual(['departing', 'restored', 'departing', 'resumed', 'visible']);
});

it.each([
  ['an iPhone', 'iPhone; CPU iPhone OS 18_5 like Mac OS X', 5, {}, 2],
  ['an iPad', 'iPad; CPU OS 16_0 like Mac OS X', 5, {}, 2],
  ['an iPad that claims to be a Mac', 'Macintosh; Intel Mac OS X 10_15_7', 5, {}, 2],
  ['an iPhone with the freeze event', 'iPhone; CPU iPhone OS 18_5 like Mac OS X', 5, { onfreeze: null }, 0],
  ['a Mac', 'Macintosh; Intel Mac OS X 10_15_7', 0, {}, 0],
  ['a PC with a touch screen', 'Windows NT 10.0; Win64; x64; rv:140.0', 10, {}, 0],
])(
  'a hidden page knows whether %s will suspend it without an event',
  (_, system, maxTouchPoints, features, count) => {
    const document = Object.assign(new EventTarget(), { visibilityState: 'hidden' }, features);
    vi.stubGlobal('addEventListener', () => undefined);
    vi.stubGlobal('document', document);
    vi.stubGlobal('navigator', { userAgent: `Mozilla/5.0 (${system})`, maxTouchPoints });
    const events: string[] = [];
    newPlatform().onPageEvent((event) => events.push(event));
    document.dispatchEvent(new Event('visibilitychange'));
    expect(events).toEqual(Array(count).fill('suspending'));
  },
);

it('a browser without storage estimates still reports whether storage is persistent', async () => {
  const persisted = () => Promise.resolve(true);
  vi.stubGlobal('navigator', { storage: { persisted } });
  expect(await newPlatform().siteStorage?.()).toEqual({ isPersistent: true });
  vi.stubGlobal('navigator', { storage: { persisted, estimate: () => Promise.resolve({ usage: 7 }) } });
  expect(await newPlatform().siteStorage?.()).toEqual({ isPersistent: true, usage: 7 });
});

it('a page keeps its hints if Web Storage is missing, but not those that another page has removed', () => {
  const stored = new Map<string, string>();
  vi.stubGlobal('sessionStorage', undefined);
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => stored.get(key) ?? null,
    setItem: stored.set.bind(stored),
    removeItem: stored.delete.bind(stored),
  });
  const { tabStorage, browserStorage } = newPlatform();
  const both: HintStorage<string>[] = [tabStorage, browserStorage];
  const read = (): unknown => both.map((storage) => storage.getItem('key'));
  for (const storage of both) storage.setItem('key', 'own');
  expect([...stored]).toEqual([['key', 'own']]);
  stored.clear();
  expect(read()).toEqual(['own', null]);
  stored.set('key', 'other');
  expect(read()).toEqual(['own', 'other']);
  for (const storage of both) storage.removeItem('key');
  expect(read()).toEqual([null, null]);
});

it('full or missing Web Storage logs one warning, and a stale stored value does not override a hint', () => {
  let stored = 'older';
  vi.stubGlobal('sessionStorage', undefined);
  vi.stubGlobal('localStorage', {
    getItem: () => stored,
    setItem() {
      throw new DOMException('It is full.', 'QuotaExceededError');
    },
  });
  const warn = vi.fn();
  const { tabStorage, browserStorage } = browserRoomPlatform(() => expect.fail('no worker is needed'), warn);
  const both: HintStorage<string>[] = [browserStorage, tabStorage];
  for (const storage of both) {
    storage.setItem('key', 'first');
    storage.setItem('key', 'second');
    expect(storage.getItem('key')).toBe('second');
  }
  expect(warn.mock.calls).toEqual([
    [expect.stringMatching(/^localStorage .*self\.id/)],
    [expect.stringMatching(/^sessionStorage /)],
  ]);
  stored = 'of another page';
  expect(both[0]?.getItem('key')).toBe('of another page');
});
