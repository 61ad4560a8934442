import type { IncomingMessage, ServerResponse } from 'node:http';

/**
 * Matches Vite's content-hashed script names, such as `assets/worker-Bp6_cadG.js`. These scripts are cacheable, because
 * a worker can use a preloaded script only if it needs no revalidation. The cache lifetime is short, in case a name
 * only looks like a hash.
 */
const HASHED_SCRIPT = /^[^?]*\/assets\/[^/?]+-(?![a-z-]{8})[\w-]{8}\.js$/;
const HASHED_SECONDS = 600;

/** The bytes of a file, in memory. */
interface Content {
  readonly tag: string;
  readonly content: Buffer;
  /** Absent: it is not compressed. */
  readonly encoding?: string;
}

export function sendContent(
  request: IncomingMessage,
  response: ServerResponse,
  mediaType: string,
  { tag, content, encoding }: Content,
): void {
  if (answerConditions(request, response, tag)) return;
  if (encoding !== undefined) response.setHeader('Content-Encoding', encoding);
  response.writeHead(200, { 'Content-Type': mediaType, 'Content-Length': content.length });
  response.end(request.method === 'HEAD' ? undefined : content);
}

/**
 * Sets the headers for caches, and ends the response if a precondition fails (RFC 9110, section 13.2.2). Returns true if
 * it has ended it. Browsers must revalidate each file, except for the scripts that a bundler has named by their content.
 */
export function answerConditions(request: IncomingMessage, response: ServerResponse, tag: string): boolean {
  response
    .setHeader('ETag', tag)
    .setHeader('Cache-Control', isHashedScript(request) ? `max-age=${HASHED_SECONDS}` : 'no-cache')
    .appendHeader('Vary', 'Accept-Encoding');
  const { 'if-match': required, 'if-none-match': known } = request.headers;
  if (required !== undefined && !matchesStrongly(required, tag)) {
    rejectRequest(response, 412);
    return true;
  }
  if (known !== undefined && matchesWeakly(known, tag)) {
    response.writeHead(304).end();
    return true;
  }
  return false;
}

/** The error concerns only this request's headers, so no cache may keep it in place of the file. */
export function rejectRequest(response: ServerResponse, status: 412 | 416): void {
  response.writeHead(status, { 'Cache-Control': 'no-store' }).end();
}

/** Excludes requests that accept HTML, because they get the app's page if the script is missing. */
function isHashedScript({ url = '', headers }: IncomingMessage): boolean {
  return HASHED_SCRIPT.test(url) && headers.accept?.includes('text/html') !== true;
}

function matchesStrongly(header: string, tag: string): boolean {
  return header === '*' || (!tag.startsWith('W/') && tagsIn(header).includes(tag));
}

/** Compares ETags without their `W/` prefix, which a compressing proxy may have added. */
function matchesWeakly(header: string, tag: string): boolean {
  const opaque = (one: string): string => one.replace(/^W\//, '');
  return header === '*' || tagsIn(header).map(opaque).includes(opaque(tag));
}

function tagsIn(header: string): string[] {
  return header.match(/(?:W\/)?"[^"]*"/g) ?? [];
}
