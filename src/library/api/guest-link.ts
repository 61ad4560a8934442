import { badInvitation } from '../../tab/api/cluster-error.ts';
import { parseFragment, valuesIn } from '../../tab/net/fragment.ts';

/** A guest's link is `#g=`, the address of the cluster's guest keys, and the invitation's token. */
export interface GuestLink {
  readonly address: string;
  readonly token: string;
}

/** The address has `ADDRESS_LENGTH` characters, and the token has 22. A pasted link may end with punctuation. */
const WHOLE = /^([\w-]{65})([\w-]{22})[^A-Za-z0-9]*$/;
/** Matches a value long enough to be a guest link, even a damaged one. A short `g` value may be the app's own. */
const RESEMBLES = /^[\w-]{40}/;

export function linkOf({ address, token }: GuestLink): string {
  return `#g=${address}${token}`;
}

/** Whether a URL or a fragment is a guest's link, even a damaged one. Such a link needs `openGuest`, not `openCluster`. */
export function isGuestLink(text: string): boolean {
  return typeof text === 'string' && guestValueIn(text) !== undefined && !isMemberLink(text);
}

/** Throws `bad-invitation` with the reason. */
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

/** Links are appended to a URL, so the last value wins. */
export function guestValueIn(text: string): string | undefined {
  return valuesIn(fragmentIn(text), 'g').findLast((value) => RESEMBLES.test(value));
}

function fragmentIn(text: string): string {
  return text.slice(Math.max(0, text.indexOf('#')));
}
