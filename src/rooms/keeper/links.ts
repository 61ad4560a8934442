import { createHash } from 'node:crypto';
import { DAMAGED_LINK, isGuestLink, parseFragment } from '../library/keep.ts';
import { parseUrl } from '../../shared/config/parse-url.ts';

// Parses the file that lists the rooms of `tabraft keep`. Each line has one member's link: the address of the app's page,
// with the room's secret after `#c=`. Any other `#` at the start of a word begins a comment, except a guest's `#g=`.

export interface RoomLink {
  /** The line number in the links file, starting at 1. */
  readonly line: number;
  /** Names the room in the output and in backups. It does not reveal the secret. */
  readonly id: string;
  readonly url: string;
  readonly secret: string;
}

export interface BadLink {
  readonly line: number;
  /** The error message. It never quotes the line, which may contain a secret. */
  readonly problem: string;
  /** The rooms that the line appears to refer to. Any that are already open stay open. */
  readonly ids: readonly string[];
}

/** Restrictions on the links that a keeper accepts. */
export interface LinkLimits {
  /** The allowed origins. An empty list allows all. */
  readonly origins: readonly string[];
  /** The maximum number of rooms, or null for no limit. */
  readonly maxRooms: number | null;
}

export const LINE_END = /\r\n|\r|\n/;
/** Matches a comment. A bare `#c=…` or `#g=…` is excluded, so that it is reported as an incomplete link. */
const COMMENT = /(?:^|\s)#(?![cg]=).*/;
const SECRETS = /(?<![\w-])c=([\w-]{22})/g;
/** Matches a link joined to a previous link or comment, as happens when appending to a file without a final newline. */
const JOINED_LINK = /#.*[^\s#:(<"'=]https?:\/\/\S*c=[\w-]{22}/i;

const NO_ROOM = 'The URL does not identify a room. Append the room’s `invitation`, which starts with #c=.';
const NO_ADDRESS = 'The line is not a complete link. It must start with the app’s URL: https://…';
const TWO_LINKS = 'The line contains more than one link. Put each link on its own line.';

/** Computes the same `roomId` as the library, but synchronously. The library uses WebCrypto, which is asynchronous. */
export function roomIdOf(secret: string): string {
  return createHash('sha256').update(`tabraft keep ${secret}`).digest('hex').slice(0, 8);
}

/** The ids of the rooms whose secrets appear anywhere in the text. */
export function roomsIn(text: string): string[] {
  return [...new Set(Array.from(text.matchAll(SECRETS), ([, secret = '']) => roomIdOf(secret)))];
}

/** Parses the file, or a part of it. Skips comments and empty lines. A second line for a room is a `BadLink`. */
export function parseLinks(text: string): (RoomLink | BadLink)[] {
  const links: (RoomLink | BadLink)[] = [];
  for (const [at, content] of text.split(LINE_END).entries()) {
    const line = at + 1;
    const entry = content.replace(COMMENT, '').trim();
    if (JOINED_LINK.test(content)) links.push({ line, problem: TWO_LINKS, ids: roomsIn(entry) });
    else if (entry !== '') {
      const link = parseLink(entry, line);
      const first = links.find((other) => 'id' in other && 'id' in link && other.id === link.id);
      links.push(first ? { line, problem: `Line ${first.line} has the same room.`, ids: [] } : link);
    }
  }
  return links;
}

/**
 * Parses one link without a comment, from the file or from a command such as `--add`. `line` is 0 for a link that is
 * not from the file.
 */
export function parseLink(text: string, line: number): RoomLink | BadLink {
  const ids = roomsIn(text);
  const refuse = (problem: string): BadLink => ({ line, problem, ids });
  if (isGuestLink(text)) return refuse('This is a guest’s link. A keeper needs the member’s link, with #c=.');
  const url = /^https?:\/\//i.test(text) ? parseUrl(text) : null;
  if (url === null) return refuse(NO_ADDRESS);
  if (/\s/.test(text)) return refuse('The line contains text other than the link. Start comments with #.');
  if (ids.length > 1) return refuse(TWO_LINKS);
  const fragment = parseFragment(url.hash);
  if (fragment.kind === 'invalid') return refuse(DAMAGED_LINK);
  if (fragment.kind !== 'secret') return refuse(NO_ROOM);
  return { line, id: roomIdOf(fragment.secret), url: url.href, secret: fragment.secret };
}

/** Returns why a keeper with `count` other rooms refuses this link, or null if it accepts the link. */
export function refusalOf(
  { url }: RoomLink,
  count: number,
  { origins, maxRooms }: LinkLimits,
): string | null {
  if (origins.length > 0 && !origins.includes(new URL(url).origin))
    return `The link’s origin is not one of those allowed by --origin: ${origins.join(', ')}.`;
  return count >= (maxRooms ?? Infinity)
    ? `The keeper has reached its --max-rooms limit: ${maxRooms}.`
    : null;
}

/**
 * Refuses the links of the file that break a limit. `isKept`: the keeper has had the room open already. Such rooms are
 * counted first and never break `maxRooms`, so that a new line above them cannot push them out.
 */
export function applyLimits(
  lines: readonly (RoomLink | BadLink)[],
  limits: LinkLimits,
  isKept: (id: string) => boolean,
): (RoomLink | BadLink)[] {
  let count = lines.filter((line) => 'id' in line && isKept(line.id)).length;
  return lines.map((line) => {
    if (!('id' in line)) return line;
    const problem = refusalOf(line, isKept(line.id) ? 0 : count, limits);
    if (problem !== null) return { line: line.line, problem, ids: [line.id] };
    if (!isKept(line.id)) count += 1;
    return line;
  });
}

/** Returns the link with another room's secret in place of its own. `--restore` lists the new room under this link. */
export function withSecret(link: RoomLink, secret: string): string {
  // A mail program may have escaped characters of the secret. Then it is not found, and the whole fragment is replaced.
  return link.url.includes(link.secret)
    ? link.url.replaceAll(link.secret, secret)
    : new URL(`#c=${secret}`, link.url).href;
}
