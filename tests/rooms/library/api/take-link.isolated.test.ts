import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { forgetTakenLink, onLinkOpened } from '../../../../src/rooms/library/api/taken-link.ts';
import * as guest from '../../../../src/rooms/library/guest.ts';
import { redactLinks, takeLink } from '../../../../src/rooms/library/index.ts';
import { hintStorage } from '../../../../src/rooms/simulated-browser/device/browser.ts';

const SECRET = 'Ab-dEfGh_jKlMnOpQrStUA';
const MEMBER = `#c=${SECRET}`;
const GUEST = `#g=${'Zy-x_'.repeat(17)}wv`;

function visit(address: string): void {
  const history = {
    state: { of: 'router' } as unknown,
    replaceState(state: unknown, _: string, url: URL) {
      history.state = state;
      vi.stubGlobal('location', new URL(url));
    },
  };
  vi.stubGlobal('history', history);
  vi.stubGlobal('location', new URL(address, 'https://app.test'));
}

const address = () => location.href.slice(location.origin.length);

const stored = new Map<string, string>();

function failIn(method: 'getItem' | 'setItem'): void {
  sessionStorage[method] = () => {
    throw new DOMException('refused');
  };
}

const unloadPage = () => Reflect.deleteProperty(globalThis, Symbol.for('tabraft/link'));

beforeEach(() => {
  unloadPage();
  stored.clear();
  vi.stubGlobal('sessionStorage', hintStorage(stored));
});

afterEach(() => void vi.unstubAllGlobals());

describe('takeLink', () => {
  it.each([
    [MEMBER, ''],
    [`${MEMBER}.`, ''],
    [`#/c=${SECRET}`, ''],
    [`#c%3D${SECRET}`, ''],
    [`#%23c=${SECRET}`, ''],
    [`#/active${MEMBER}`, '#/active'],
    [`#/${MEMBER}`, '#/'],
    [`#/board?c=${SECRET}`, '#/board'],
    [`#/board?c=${SECRET}&zoom=2`, '#/board?zoom=2'],
    [`#/board?zoom=2&c=${SECRET}`, '#/board?zoom=2'],
    [`${MEMBER}#token=abc`, '#token=abc'],
    [`${MEMBER}&token=abc`, '#token=abc'],
    [`#/shop?c=winter-shoes-for-children${MEMBER}`, '#/shop?c=winter-shoes-for-children'],
    [`#c=${'A'.repeat(22)}${MEMBER}`, ''],
    [`#c=short${MEMBER}`, ''],
  ])('takes the link out of %s, and leaves "%s"', (fragment, rest) => {
    visit(`/app/?list=1${fragment}`);
    expect([takeLink(), address()]).toEqual([MEMBER, `/app/?list=1${rest}`]);
    expect(history.state).toEqual({ of: 'router' });
    expect([takeLink(), guest.takeLink()]).toEqual([MEMBER, MEMBER]);
  });

  it('returns nothing on a server', () => {
    expect(takeLink()).toBe('');
  });

  it('returns nothing without a link, and leaves a route unchanged', () => {
    visit('/#/shop?c=shoes');
    expect([takeLink(), address()]).toEqual(['', '/#/shop?c=shoes']);
  });

  it('returns the newest member or guest link, and returns a damaged link unchanged', () => {
    for (const link of [MEMBER, GUEST, MEMBER.slice(0, -2), '#c=x']) {
      visit(`/${link}`);
      expect([takeLink(), address(), takeLink()]).toEqual([link, '/', link]);
    }
  });

  it('keeps a member link in memory and a guest link in the URL if storage is full', () => {
    visit(`/${GUEST}`);
    takeLink();
    failIn('setItem');
    visit(`/${MEMBER}`);
    expect([takeLink(), address(), takeLink(), stored.size]).toEqual([MEMBER, '/', MEMBER, 0]);
    forgetTakenLink(sessionStorage, 'another secret');
    expect(takeLink()).toBe(MEMBER);
    forgetTakenLink(sessionStorage, SECRET);
    expect(takeLink()).toBe('');
    visit(`/${GUEST}`);
    expect([takeLink(), address()]).toEqual([GUEST, `/${GUEST}`]);
  });

  it.each(['reload', 'back_forward', 'navigate'])(
    'keeps the link across sleep and a page load of type %s',
    (type) => {
      const load = (timeOrigin: number, how: string) =>
        vi.stubGlobal('performance', {
          timeOrigin,
          getEntriesByType: (of: string) => (of === 'navigation' ? [{ type: how }] : []),
        });
      load(1, 'navigate');
      visit(`/${MEMBER}`);
      expect([takeLink(), takeLink()]).toEqual([MEMBER, MEMBER]);
      // WebKit's `timeOrigin` moves during a sleep.
      load(60_001, 'navigate');
      expect(takeLink()).toBe(MEMBER);
      load(2, type);
      expect(takeLink()).toBe(MEMBER);
      load(3, 'reload');
      expect(takeLink()).toBe(MEMBER);
    },
  );

  it.each(['#c=x', GUEST.slice(0, 60)])('keeps the damaged link %s until a navigation', (link) => {
    const load = (type: string) => {
      unloadPage();
      vi.stubGlobal('performance', { getEntriesByType: () => [{ type }] });
      return [takeLink(), takeLink()];
    };
    visit(`/${link}`);
    expect(['navigate', 'reload', 'navigate'].flatMap(load)).toEqual([link, link, link, link, '', '']);
  });

  it('forgets a link after the browser signs out of its room, if the sign-in was stored', () => {
    const shared = new Map([['signed in', 'yes']]);
    vi.stubGlobal('localStorage', hintStorage(shared));
    visit(`/${MEMBER}`);
    takeLink();
    onLinkOpened(sessionStorage, SECRET, 'never stored', 'app');
    expect(takeLink()).toBe(MEMBER);
    onLinkOpened(sessionStorage, SECRET, 'signed in', 'app');
    expect(takeLink()).toBe(MEMBER);
    shared.clear();
    expect([takeLink(), stored.size]).toEqual(['', 0]);
  });

  it('returns nothing if the storage is blocked', () => {
    failIn('getItem');
    visit('/');
    expect(takeLink()).toBe('');
  });
});

describe('redactLinks', () => {
  const ESCAPES: Record<string, (text: string) => string> = {
    'as it is': (text) => text,
    'in a URL': encodeURIComponent,
    'in a URL in a URL': (text) => encodeURIComponent(encodeURIComponent(text)),
    'with all signs escaped': (text) =>
      text.replace(/[^a-z\d]/gi, (sign) => `%${sign.charCodeAt(0).toString(16).padStart(2, '0')}`),
    'in JSON in JSON': (text) => JSON.stringify(JSON.stringify({ text })),
    'in JSON for HTML': (text) =>
      JSON.stringify(text).replace(/[=#]/g, (sign) => `\\u00${sign.charCodeAt(0).toString(16)}`),
    'in HTML': (text) => text.replaceAll('=', '&#x3D;'),
  };

  it.each(Object.entries(ESCAPES))('removes the secrets of both kinds of links, %s', (_, escape) => {
    const textWith = (member: string, other: string) =>
      escape(`at https://app.test/#/a#c=${member}:3 and /?g=${other}.\nc=${member}`);
    expect(redactLinks(textWith(SECRET, GUEST.slice(3)))).toBe(textWith('redacted', 'redacted'));
  });

  it('also redacts a truncated secret, and leaves other text unchanged', () => {
    expect(redactLinks(MEMBER.slice(0, -6))).toBe('#c=redacted');
    const text = `?c=shoes&src=${SECRET}&room=3f9a1c02 #c=redacted`;
    expect(guest.redactLinks(text)).toBe(text);
  });

  it('throws if its argument is not a string', () => {
    expect(() => redactLinks({} as never)).toThrow('redactLinks: expected a string');
  });
});
