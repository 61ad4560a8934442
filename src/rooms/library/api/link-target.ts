import { guestValueIn } from './guest-link.ts';
import { parseFragment } from '../../../tab/net/fragment.ts';

/**
 * Normalizes a link, so that all forms that `openCluster` and `openGuest` accept compare equal. A damaged link is only
 * trimmed. Returns null for a fragment without a link, such as a route or an anchor.
 */
export function targetOf(invitation: string): string | null {
  const text = invitation.trim();
  const fragment = parseFragment(text.slice(Math.max(0, text.indexOf('#'))));
  if (fragment.kind === 'secret') return `c=${fragment.secret}`;
  const guest = guestValueIn(text);
  if (guest !== undefined) return `g=${guest}`;
  const isFragment = text === '' || text.startsWith('#');
  return isFragment && fragment.kind !== 'invalid' ? null : text;
}
