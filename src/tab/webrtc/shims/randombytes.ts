/** Replaces `randombytes`. The result has only `toString`, because simple-peer only needs hex strings for names. */
function randomBytes(length: number): { toString(): string } {
  const bytes = crypto.getRandomValues(new Uint8Array(length));
  return { toString: () => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('') };
}

export { randomBytes as 'module.exports' };
