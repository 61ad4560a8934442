import { createHash } from 'node:crypto';
import { readFile, realpath } from 'node:fs/promises';
import { DAMAGED_LINK, isGuestLink, parseFragment } from '../../cluster/keep.ts';
import { parseUrl } from '../../config/parse-url.ts';
import { decodeText } from '../../text/decode.ts';
import { writePrivateFile } from './private-file.ts';

export interface RoomLink {
  /** Counts from 1. */
  readonly line: number;
  /** Names the room in the output and in backups. It does not reveal the secret. */
  readonly id: string;
  readonly url: string;
  readonly secret: string;
}

export interface BadLink {
  readonly line: number;
  /** It never quotes the line. */
  readonly problem: string;
}

const LINE_END = /\r\n|\r|\n/;
const NO_ROOM = 'The address names no room. Append the room’s `invitation`, which starts with #c=.';
const NO_ADDRESS = 'The line is no whole link. It has to start with the address of the app’s page: https://…';

/** The room's `roomId`. The library computes it with WebCrypto, which only answers later. */
export function roomIdOf(secret: string): string {
  return createHash('sha256').update(`tabraft keep ${secret}`).digest('hex').slice(0, 8);
}

export async function readLinks(file: string): Promise<(RoomLink | BadLink)[]> {
  return parseLinks(decodeText(await readFile(file)));
}

function parseLinks(text: string): (RoomLink | BadLink)[] {
  const links: (RoomLink | BadLink)[] = [];
  for (const [at, content] of text.split(LINE_END).entries()) {
    // A bare `#c=…` is a link without its address. Skipping it as a comment would hide the mistake.
    const entry = content.replace(/(?:^|\s)#(?![cg]=).*/, '').trim();
    if (entry === '') continue;
    const link = parseLink(entry, at + 1);
    const first = links.find((other) => 'id' in other && 'id' in link && other.id === link.id);
    links.push(first ? { line: link.line, problem: `Line ${first.line} has the same room.` } : link);
  }
  return links;
}

function parseLink(text: string, line: number): RoomLink | BadLink {
  if (isGuestLink(text))
    return { line, problem: 'This is a guest’s link. A keeper needs the member’s link, with #c=.' };
  const url = /^https?:\/\//i.test(text) ? parseUrl(text) : null;
  if (url === null) return { line, problem: NO_ADDRESS };
  if (/\s/.test(text)) return { line, problem: 'The line has more than a link. Start a comment with #.' };
  const fragment = parseFragment(url.hash);
  if (fragment.kind === 'invalid') return { line, problem: DAMAGED_LINK };
  if (fragment.kind !== 'secret') return { line, problem: NO_ROOM };
  return { line, id: roomIdOf(fragment.secret), url: url.href, secret: fragment.secret };
}

/** Turns each line of a room into a comment that starts with `note`. `successor` is the link that takes its place. */
export async function retireLink(file: string, id: string, note: string, successor?: string): Promise<void> {
  const text = decodeText(await readFile(file));
  const lines = text.split(LINE_END);
  const hasRoom = (line: string): boolean => parseLinks(line).some((link) => 'id' in link && link.id === id);
  const changed = lines.map((line) => (hasRoom(line) ? `# ${note}: ${line}` : line));
  if (successor !== undefined) changed.splice(lines.findIndex(hasRoom) + 1, 0, successor);
  await writePrivateFile(await realpath(file), changed.join(LINE_END.exec(text)?.[0] ?? '\n'));
}
