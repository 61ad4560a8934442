import { fromBase64Url } from '../../shared/base/base64url.ts';
import { SECRET_BYTES } from './secret.ts';

/**
 * Parses member links. The cluster's secret is in the URL fragment, `#c=…`, which browsers do not send to servers.
 *
 * Programs that forward links may alter them, so the parser tolerates changes that leave the secret intact. A damaged
 * secret is reported as invalid, so that the link does not open a different cluster. The app's router or login flow may
 * also use the fragment, even with its own `c` parameter.
 */

/**
 * The result of parsing a URL fragment: empty (`absent`), unrelated to member links (`foreign`), a valid link
 * (`secret`), or a damaged link (`invalid`).
 */
export type Fragment =
  | { readonly kind: 'absent' }
  | { readonly kind: 'foreign' }
  | { readonly kind: 'secret'; readonly secret: string }
  | { readonly kind: 'invalid' };

export const DAMAGED_LINK =
  'The link is damaged: after #c= there must be 22 letters, digits, - or _, the cluster’s secret.';

/** A pattern for the boundary before a parameter name, so that `c=` does not match within `abc=`. */
const ANYWHERE = '(?:^|[^\\w-])';

/** Finds the secret in a URL fragment. `name` is the parameter that holds it, which is `c` in a member's link. */
export function parseFragment(hash: string, name = 'c'): Fragment {
  const text = plain(hash);
  if (text === '') return { kind: 'absent' };
  // Prefer `#c=`, which always starts an invitation, and which a router may rewrite to `#/c=`. If it occurs several
  // times, use the last one, because an invitation is appended to the existing URL.
  const appended = valuesOf(text, '(?:^|#)[!/\\s]*', name).at(-1);
  const values = appended === undefined ? valuesOf(text, ANYWHERE, name) : [appended];
  const secret = values.map((value) => /^[\w-]{22}(?=[^A-Za-z0-9]*$)/.exec(value)?.[0] ?? '').find(isSecret);
  if (secret !== undefined) return { kind: 'secret', secret };
  // `?c=` never counts as a damaged link: it starts a route's query, and many apps' ids resemble a secret.
  const isDamaged = appended !== undefined || valuesOf(text, '[/&\\s]', name).some(resemblesSecret);
  return { kind: isDamaged ? 'invalid' : 'foreign' };
}

/**
 * Whether all letters in the secret have the same case, which suggests that a program has changed the link's case. Only
 * one random secret in 50,000 looks like this by chance.
 */
export function mayHaveLostItsCase(secret: string): boolean {
  return secret === secret.toLowerCase() || secret === secret.toUpperCase();
}

export function fragmentOf(secret: string): string {
  return `#c=${secret}`;
}

/**
 * Builds a fragment that also carries an offer to connect without a server (`lab/real/pairing/pairing.ts`). Releases
 * without pairing ignore the offer.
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

/** Returns all values of the parameter `name`, wherever it appears in the fragment. */
export function valuesIn(hash: string, name: string): string[] {
  return valuesOf(plain(hash), ANYWHERE, name);
}

/** Whether the string is a secret in canonical base64url, in which the last character's four unused bits are zero. */
function isSecret(text: string): boolean {
  return fromBase64Url(text)?.length === SECRET_BYTES;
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
