const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Returns this many random ASCII letters, which hardly compress. */
export function noise(bytes: number): string {
  return Array.from({ length: bytes }, () => LETTERS.charAt(Math.floor(Math.random() * LETTERS.length))).join(
    '',
  );
}
