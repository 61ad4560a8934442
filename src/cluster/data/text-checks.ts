/** Each returns null for what a node takes, otherwise what is wrong with it. */

export function checkKey(key: unknown, maxBytes: number): string | null {
  if (typeof key !== 'string' || key === '') return 'key: expected a text that is not empty';
  return checkText('key', key, maxBytes);
}

/** `null` stands for a key that does not exist. */
export function checkValue(value: unknown, maxBytes: number): string | null {
  if (value === null) return null;
  if (typeof value !== 'string') return 'value: expected a text, or null for none';
  return checkText('value', value, maxBytes);
}

function checkText(what: string, text: string, maxBytes: number): string | null {
  // Half of a surrogate pair has no UTF-8 form: it would be read back as something else.
  if (/\p{Surrogate}/u.test(text)) return `${what}: expected Unicode text, received half of a surrogate pair`;
  // A UTF-16 unit has three bytes at most, so a short text need not be encoded to be measured.
  const size = 3 * text.length <= maxBytes ? 0 : new TextEncoder().encode(text).length;
  return size <= maxBytes ? null : `${what}: expected at most ${maxBytes} bytes, received ${size}`;
}
