/** How programs save text files. */
export const SAVED_AS = [
  'UTF-8',
  'UTF-8 with a byte-order mark',
  'UTF-8 with CRLF',
  'UTF-8 with lone CR',
  'UTF-16 with a byte-order mark and CRLF',
  'UTF-16 big-endian with a byte-order mark',
] as const;

export function saved(text: string, how: (typeof SAVED_AS)[number]): Buffer {
  const lineEnd = how.endsWith('CRLF') ? '\r\n' : how.endsWith('lone CR') ? '\r' : '\n';
  const content = (how.includes('with a byte-order mark') ? '\uFEFF' : '') + text.replaceAll('\n', lineEnd);
  if (!how.startsWith('UTF-16')) return Buffer.from(content);
  const bytes = Buffer.from(content, 'utf16le');
  return how.includes('big-endian') ? bytes.swap16() : bytes;
}
