import type { Target } from '../../../signaling/requests/request-target.ts';

// Some mail gateways and chat apps turn the `#` of a link into `%23`. The browser then sends the fragment to the server,
// and the page would open without it.

/**
 * Matches the fragment of a member or guest link, optionally after an app route. The pattern is strict, because apps
 * may use `%23` in their own routes.
 */
export const INVITATION = /^[!/]*(?:c=|g=[\w-]{40})|^[!/].*[^\w-](?:c=[\w-]{22}|g=[\w-]{40})/i;

/** Matches any `name=` fragment, because the lab's links can also name a class, a story or a simulated moment. */
export const LAB_FRAGMENT = /^[!/]*\w+=/;

/** A `#` that was encoded once or more, and the text up to the next one. */
const ENCODED_HASH = /%(?:25)*23(.*?)(?=%(?:25)*23|$)/gs;
const ENCODED_ASCII = /%(?:25)*([0-7][\da-f])/gi;

/**
 * Returns the link with its `#` restored. It is relative to the request, so that it also works beneath a proxy's path.
 * Null: the request has no fragment that matches `fragment`.
 */
export function restoreLink({ path, query }: Target, fragment: RegExp): string | null {
  const target = path + query;
  for (const { 0: whole, 1: text = '', index } of target.matchAll(ENCODED_HASH)) {
    // Do not decode within the query, where a parameter may deliberately contain a link, as in
    // `/login?next=%2F%23c%3D…`. Its `=` is encoded too, so such a link does not match.
    const isInQuery = index > path.length;
    if (!fragment.test(isInQuery ? text : decode(text))) continue;
    const folderEnd = path.lastIndexOf('/', index) + 1;
    const levelsUp = path.slice(folderEnd).split('/').length - 1;
    const fragmentStart = index + whole.length - text.length;
    return `./${'../'.repeat(levelsUp)}${target.slice(folderEnd, index)}#${target.slice(fragmentStart)}`;
  }
  return null;
}

function decode(text: string): string {
  return text.replace(ENCODED_ASCII, (_escape, hex: string) => String.fromCharCode(parseInt(hex, 16)));
}
