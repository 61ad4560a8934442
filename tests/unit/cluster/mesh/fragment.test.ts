import { describe, expect, it } from 'vitest';
import {
  fragmentOf,
  fragmentWithOffer,
  offerIn,
  parseFragment,
} from '../../../../src/cluster/mesh/fragment.ts';

const SECRET = 'AAECAwQFBgcICQoLDA0ODw';

describe('a join link', () => {
  it('is read back', () => {
    expect(parseFragment(fragmentOf(SECRET))).toEqual({ kind: 'secret', secret: SECRET });
  });

  it('carries an offer beside the secret', () => {
    const hash = fragmentWithOffer(SECRET, 'an-offer_1');
    expect(parseFragment(hash)).toEqual({ kind: 'secret', secret: SECRET });
    for (const changed of [hash, `${hash}.`, encodeURIComponent(hash), hash.replace('&', '&amp;')])
      expect(offerIn(changed)).toBe('an-offer_1');
    expect(offerIn(fragmentOf(SECRET))).toBeNull();
  });

  it.each([
    ['other things beside it', `#x=1&c=${SECRET}&y`],
    ['a slash behind #', `#/c=${SECRET}`],
    ['a slash at its end', `#c=${SECRET}/`],
    ['a capital C', `#C=${SECRET}`],
    ['an encoded =', `#c%3D${SECRET}`],
    ['all of it encoded', encodeURIComponent(`#c=${SECRET}`)],
    ['all of it encoded twice', encodeURIComponent(encodeURIComponent(`#c=${SECRET}`))],
    ['the whole address encoded', encodeURIComponent(`https://example.test/#c=${SECRET}`)],
    ['an encoded &', `#x=1&amp;c=${SECRET}`],
    ['a space before it', `# c=${SECRET}`],
    ['a "%" that encodes nothing', `#c=${SECRET}%`],
    ...['.', ',', ')', '>', '”', '**', '_', '!?', '\u200B', '%20', '=='].map((end) => [
      `"${end}" at its end`,
      `#c=${SECRET}${end}`,
    ]),
  ])('joins with %s', (_what, hash) => {
    expect(parseFragment(hash)).toEqual({ kind: 'secret', secret: SECRET });
  });

  it.each([
    ['nothing behind #c=', '#c='],
    ['a letter too few', '#c=AAECAwQFBgcICQoLDA0OD'],
    ['a letter too many', `#c=${SECRET}A`],
    ['a length that base64 cannot have', `#c=${SECRET}AAA`],
    ['a letter of the other base64', '#c=AAECAwQFBgcICQoLDA0O/w'],
    ['a space in the middle', '#c=AAECAwQFBgcICQoLDA0O%20w'],
    ['small letters alone', '#c=AAECAwQFBgcICQoLDA0OAA'.toLowerCase()],
    ['capital letters alone', fragmentOf(SECRET).toUpperCase()],
    ['a word at its end', `#c=${SECRET}. See you`],
  ])('is damaged with %s', (_what, hash) => {
    expect(parseFragment(hash)).toEqual({ kind: 'invalid' });
  });

  it.each(['#top', '#x=1', '#/list?c=5', '#abc=5', `#${SECRET}`])('does not look like "%s"', (hash) => {
    expect(parseFragment(hash)).toEqual({ kind: 'foreign' });
  });

  it.each(['', '#', '#%20'])('is absent only where nothing stands: "%s"', (hash) => {
    expect(parseFragment(hash)).toEqual({ kind: 'absent' });
  });
});
