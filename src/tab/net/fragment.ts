import { fromBase64Url, toBase64Url } from '../../shared/base/base64url.ts';
import { SECRET_BYTES } from './secret.ts';

/**
 * Parses members' links. A cluster's secret is in the fragment of the page's URL, `#c=…`, which browsers send to no server.
 * Programs that pass links on may change them. If the secret is intact, it is found. Otherwise the link is damaged, and
 * must not lead to another cluster. The app's router or login may use the same fragment, even for a `c` of its own.
 */

/** What a fragment contains. `absent`: nothing. `foreign`: something that does not come from a member's link. */
export type Fragment =
  | { readonly kind: 'absent' }
  | { readonly kind: 'foreign' }
  | { readonly kind: 'secret'; readonly secret: string }
  | { readonly kind: 'invalid' };

export const DAMAGED_LINK =
  'The link is damaged: after #c= there must be 22 letters, digits, - or _, the cluster’s secret.';

/** Matches the start of any name, but not its middle. */
const ANYWHERE = '(?:^|[^\\w-])';

/** Finds the secret in a URL fragment. `name` is the parameter that holds it, which is `c` in a member's link. */
export function parseFragment(hash: string, name = 'c'): Fragment {
  const text = plain(hash);
  if (text === '') return { kind: 'absent' };
  // `#c=` always starts an invitation, and a router may turn it into `#/c=`. Links are appended, so the last one wins.
  const appended = valuesOf(text, '(?:^|#)[!/\\s]*', name).at(-1);
  const values = appended === undefined ? valuesOf(text, ANYWHERE, name) : [appended];
  const secret = values.map((value) => /^[\w-]{22}(?=[^A-Za-z0-9]*$)/.exec(value)?.[0] ?? '').find(isSecret);
  if (secret !== undefined) return { kind: 'secret', secret };
  // `?c=` never counts as a damaged link: it starts a route's query, and many apps' ids resemble a secret.
  const isDamaged = appended !== undefined || valuesOf(text, '[/&\\s]', name).some(resemblesSecret);
  return { kind: isDamaged ? 'invalid' : 'foreign' };
}

/**
 * Whether all letters of the secret have the same case. That is so for one random secret in 50,000, and for each link
 * that a program has converted to lower or upper case.
 */
export function mayHaveLostItsCase(secret: string): boolean {
  return secret === secret.toLowerCase() || secret === secret.toUpperCase();
}

export function fragmentOf(secret: string): string {
  return `#c=${secret}`;
}

/**
 * A link may also carry another device's offer to connect without a server (`pairing.ts`). Earlier releases ignore it.
 */
export function fragmentWithOffer(secret: string, offer: string): string {
  return `${fragmentOf(secret)}&pair=${offer}`;
}

export function offerIn(hash: string): string | null {
  return (
    valuesIn(hash, 'pair')
      .at(-1)
      ?.replace(/[^\w-]+$/, '') ?? null
  );
}

/** The values of a name, wherever it is in the fragment. */
export function valuesIn(hash: string, name: string): string[] {
  return valuesOf(plain(hash), ANYWHERE, name);
}

/** A secret has only one valid encoding: its last letter has four spare bits, which are zero. */
function isSecret(text: string): boolean {
  const bytes = fromBase64Url(text);
  return bytes?.length === SECRET_BYTES && toBase64Url(bytes) === text;
}

/** Whether a value is about as long as a secret, and has more capital letters than a name or a slug has. */
function resemblesSecret(value: string): boolean {
  return /^[\w-]{16,24}(?![\w-])/.test(value) && /(?:[A-Z][^A-Z]*){5}/.test(value);
}

/** The fragment without the escapes that programs add: percent-encoding (also repeated), `&amp;`, and spaces. */
function plain(hash: string): string {
  let text = hash;
  for (let left = 3; left > 0 && text.includes('%'); left -= 1)
    text = text.replace(/(?:%[\da-f]{2})+/gi, decoded);
  return text
    .replaceAll('&amp;', '&')
    .replace(/^[\s#]+/, '')
    .trim();
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // not UTF-8
  }
}

/** The values of `name` wherever it follows the pattern `before`. A value ends where a URL's next part starts. */
function valuesOf(text: string, before: string, name: string): string[] {
  const matches = text.matchAll(new RegExp(`${before}${name}=([^#/?&;]*)`, 'gi'));
  return Array.from(matches, ([, value = '']) => value);
}
