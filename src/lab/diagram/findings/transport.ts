import type { PageView } from '../../model/view.ts';
import type { DrawnLink } from '../layout/links.ts';

export type LinkTransport =
  | { readonly kind: 'webrtc' }
  /** This member's browser lacks WebRTC, or has it turned off. */
  | { readonly kind: 'unsupported'; readonly name: string }
  /** The link uses a fallback path, although neither end is known to lack WebRTC. */
  | { readonly kind: 'local' | 'server'; readonly ends: DrawnLink['ends'] };

/** Reports that all links use WebRTC, or explains the first link that does not. Null if no link's path is known. */
export function transportOf(links: readonly DrawnLink[], states: PageView['nodes']): LinkTransport | null {
  for (const { path, ends } of links) {
    if (path !== 'local' && path !== 'server') continue;
    const lacking = states.find(({ name, direct }) => direct === null && ends.includes(name));
    return lacking === undefined ? { kind: path, ends } : { kind: 'unsupported', name: lacking.name };
  }
  return links.some(({ path }) => path !== null) ? { kind: 'webrtc' } : null;
}
