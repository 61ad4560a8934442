/** simple-peer only turns the bytes into a hexadecimal string, to name its channel. */
function randomBytes(length: number): { toString(): string } {
  const bytes = crypto.getRandomValues(new Uint8Array(length));
  return { toString: () => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('') };
}

export { randomBytes as 'module.exports' };
