import { describe, expect, it } from 'vitest';
import { fragmentOf, fragmentWithOffer, offerIn, parseFragment } from '../../../../src/tab/net/fragment.ts';

const SECRET = 'AAECAwQFBgcICQoLDA0ODw';

describe('a member invitation link', () => {
  it('round-trips through the parser', () => {
    expect(parseFragment(fragmentOf(SECRET))).toEqual({ kind: 'secret', secret: SECRET });
  });

  it('can carry an offer along with the secret', () => {
    const hash = fragmentWithOffer(SECRET, 'an-offer_1');
    expect(parseFragment(hash)).toEqual({ kind: 'secret', secret: SECRET });
    for (const changed of [hash, `${hash}.`, encodeURIComponent(hash), hash.replace('&', '&amp;')])
      expect(offerIn(changed)).toBe('an-offer_1');
    expect(offerIn(fragmentOf(SECRET))).toBeNull();
  });

  it.each([
    ['other parameters', `#x=1&c=${SECRET}&y`],
    ['a slash after the #', `#/c=${SECRET}`],
    ['a trailing slash', `#c=${SECRET}/`],
    ['a capital C', `#C=${SECRET}`],
    ['an encoded =', `#c%3D${SECRET}`],
    ['a percent-encoded fragment', encodeURIComponent(`#c=${SECRET}`)],
    ['a fragment that is percent-encoded twice', encodeURIComponent(encodeURIComponent(`#c=${SECRET}`))],
    ['the whole URL percent-encoded', encodeURIComponent(`https://example.test/#c=${SECRET}`)],
    ['an HTML-escaped &', `#x=1&amp;c=${SECRET}`],
    ['a space after the #', `# c=${SECRET}`],
    ['a stray percent sign', `#c=${SECRET}%`],
    ...['.', ',', ')', '>', '”', '**', '_', '!?', '\u200B', '%20', '=='].map((end) => [
      `"${end}" at its end`,
      `#c=${SECRET}${end}`,
    ]),
  ])('is accepted with %s', (_what, hash) => {
    expect(parseFragment(hash)).toEqual({ kind: 'secret', secret: SECRET });
  });

  it.each([
    ['nothing after #c=', '#c='],
    ['one character missing', '#c=AAECAwQFBgcICQoLDA0OD'],
    ['one extra character', `#c=${SECRET}A`],
    ['an invalid base64 length', `#c=${SECRET}AAA`],
    ['a character that is not in base64url', '#c=AAECAwQFBgcICQoLDA0O/w'],
    ['a space in the middle', '#c=AAECAwQFBgcICQoLDA0O%20w'],
    ['all letters lowercased', '#c=AAECAwQFBgcICQoLDA0OAA'.toLowerCase()],
    ['all letters uppercased', fragmentOf(SECRET).toUpperCase()],
    ['trailing words', `#c=${SECRET}. See you`],
  ])('is reported as damaged with %s', (_what, hash) => {
    expect(parseFragment(hash)).toEqual({ kind: 'invalid' });
  });

  it('is decoded three times at most', () => {
    const encoded = (times: number) => `#c%${'25'.repeat(times - 1)}3D${SECRET}`;
    expect([3, 4].map((times) => parseFragment(encoded(times)).kind)).toEqual(['secret', 'foreign']);
  });

  it.each(['#top', '#x=1', '#/list?c=5', '#abc=5', `#${SECRET}`])(
    'is not detected in the unrelated fragment "%s"',
    (hash) => {
      expect(parseFragment(hash)).toEqual({ kind: 'foreign' });
    },
  );

  it.each(['', '#', '#%20'])('is reported as absent for the empty fragment "%s"', (hash) => {
    expect(parseFragment(hash)).toEqual({ kind: 'absent' });
  });
});

describe('a fragment that the app also uses', () => {
  const OTHER = 'DwECAwQFBgcICQoLDA0ODw';
  const CUT = SECRET.slice(0, -2);
  const ROUTES = [
    '#/',
    '#!/board/7',
    '#/shop?c=shoes',
    '#/shop?page=2&c=shoes',
    '#/shop?page=2&c=',
    '#page=2&c=5',
    '#/shop/c=Shoes',
    '#/shop?page=2&c=running-shoes-for-men',
    '#/chat?c=Xk3mP9qLz2Rt7VbN4wYs',
    '#/sale/50%',
  ];
  const ENDS = ['', '#token=abc', '&token=abc', '?from=mail', '/board/7', ';tab=2', '#/shop?page=2&c=shoes'];

  it.each(ROUTES)('has no invitation in %s', (route) => {
    expect(parseFragment(route)).toEqual({ kind: 'foreign' });
  });

  it.each(['', ...ROUTES])('yields a whole invitation after "%s"', (route) => {
    for (const start of ['#c=', '?c=', '&c=', '/c=', ';c=', '?next=%2F%23c%3D'])
      for (const end of ENDS) {
        const hash = route + start + SECRET + end;
        expect(parseFragment(hash), hash).toEqual({ kind: 'secret', secret: SECRET });
      }
  });

  it.each(['', ...ROUTES, `#/list?c=${OTHER}`, `#c=${OTHER}`])(
    'reports a damaged invitation after "%s"',
    (route) => {
      for (const value of ['', 'AAE', CUT, `${SECRET}A`])
        for (const end of ENDS) {
          const hash = `${route}#c=${value}${end}`;
          expect(parseFragment(hash), hash).toEqual({ kind: 'invalid' });
        }
    },
  );

  it.each([
    `#/c=AAE`,
    `#x=1&c=${CUT}`,
    `#/board/c=${CUT}`,
    `#/board?x=1&c=${SECRET}A`,
    `#x=1&c=${SECRET.toUpperCase()}`,
  ])('reports the damage in %s', (hash) => {
    expect(parseFragment(hash)).toEqual({ kind: 'invalid' });
  });

  it.each([`#c=${OTHER}#c=${SECRET}`, `#/list?c=${OTHER}#c=${SECRET}`, `#c=${SECRET}#/list?c=${OTHER}`])(
    'prefers the last #c= in %s',
    (hash) => {
      expect(parseFragment(hash)).toEqual({ kind: 'secret', secret: SECRET });
    },
  );

  it.each(ENDS)('yields an offer before "%s"', (end) => {
    expect(offerIn(`#/board${fragmentWithOffer(SECRET, 'an-offer')}${end}`)).toBe('an-offer');
  });
});
