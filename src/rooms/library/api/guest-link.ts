import { badInvitation } from '../../../tab/api/cluster-error.ts';
import { parseFragment, valuesIn } from '../../../tab/net/fragment.ts';

/**
 * The parts of a guest link, `#g=<address><token>`. `address` identifies the cluster's guest keys, and `token` is the
 * invitation's secret.
 */
export interface GuestLink {
  readonly address: string;
  readonly token: string;
}

/** The address has `ADDRESS_LENGTH` characters, and the token has 22. A pasted link may end with punctuation. */
const WHOLE = /^([\w-]{65})([\w-]{22})[^A-Za-z0-9]*$/;
/**
 * Matches a `g=` value that is long enough to be a guest link, even a damaged one. Shorter values are ignored, because
 * the app may have its own `g` parameter.
 */
const RESEMBLES = /^[\w-]{40}/;

export function linkOf({ address, token }: GuestLink): string {
  return `#g=${address}${token}`;
}

/**
 * Whether a URL or a fragment is a guest's link, even a damaged one. Such a link needs `openGuest`, not `openCluster`.
 *
 * A URL with both `#c=` and `#g=` counts as a member link, so append guest links to a URL without a fragment.
 */
export function isGuestLink(text: string): boolean {
  return typeof text === 'string' && guestValueIn(text) !== undefined && !isMemberLink(text);
}

/** Parses a guest link. Throws `bad-invitation` if the link is damaged or is not a guest link. */
export function parseGuestLink(text: string): GuestLink {
  if (isMemberLink(text))
    throw badInvitation(
      'This is a member’s link, with #c=. Open it with openCluster. Links for guests come from invite().',
    );
  const value = guestValueIn(text);
  const [, address, token] = WHOLE.exec(value ?? '') ?? [];
  if (address !== undefined && token !== undefined) return { address, token };
  const fault = value === undefined ? 'This is not a guest link' : 'The link is damaged';
  throw badInvitation(`${fault}: it has to end with #g= and 87 letters, digits, - or _.`);
}

function isMemberLink(text: string): boolean {
  return parseFragment(fragmentIn(text)).kind === 'secret';
}

/** Returns the `g=` value in a URL's fragment. If there are several, the last wins, because apps append links. */
export function guestValueIn(text: string): string | undefined {
  return valuesIn(fragmentIn(text), 'g').findLast((value) => RESEMBLES.test(value));
}

function fragmentIn(text: string): string {
  return text.slice(Math.max(0, text.indexOf('#')));
}
