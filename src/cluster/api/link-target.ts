import { guestValueIn } from './guest-link.ts';
import { parseFragment } from '../net/fragment.ts';

/**
 * A text that is equal for all forms of one link, as `openCluster` and `openGuest` read it. A damaged link stands for itself.
 * Null: it is a page's fragment without a link, such as a route or an anchor.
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
