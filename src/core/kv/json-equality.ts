/**
 * JSON nested deeper than this is not parsed, because it could overflow the stack in some browsers but not in others.
 */
const MAX_DEPTH = 500;
/** JSON is not parsed if a number has more significant digits than this, because engines may round it differently. */
const MAX_DIGITS = 20;

/**
 * Whether two strings hold the same JSON value. All nodes must get the same result, so a string that is not JSON, or that
 * engines may parse differently, equals only itself.
 *
 * Sorting properties on write instead would change what apps read back, and would not match stored data.
 */
export function isSameJson(one: string, other: string): boolean {
  if (one === other) return true;
  if (!isPortable(one) || !isPortable(other)) return false;
  try {
    return isEqual(JSON.parse(one), JSON.parse(other));
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

function isPortable(json: string): boolean {
  let depth = 0;
  let digits = 0;
  for (let at = 0; at < json.length; at += 1) {
    const character = json.charAt(at);
    if (character >= '1' && character <= '9') {
      digits += 1;
      if (digits > MAX_DIGITS) return false;
    } else if (character === '0') {
      if (digits > 0) digits += 1;
    } else if (character !== '.') {
      digits = 0;
      if (character === '"') at = endOfString(json, at);
      else if (character === '[' || character === '{') depth += 1;
      else if (character === ']' || character === '}') depth -= 1;
      if (depth > MAX_DEPTH) return false;
    }
  }
  return true;
}

function endOfString(json: string, start: number): number {
  let at = start + 1;
  while (at < json.length && json[at] !== '"') at += json[at] === '\\' ? 2 : 1;
  return at;
}

function isEqual(one: unknown, other: unknown): boolean {
  if (!isObject(one) || !isObject(other)) return one === other;
  const keys = Object.keys(one);
  if (Array.isArray(one) !== Array.isArray(other) || keys.length !== Object.keys(other).length) return false;
  for (const key of keys) if (!Object.hasOwn(other, key) || !isEqual(one[key], other[key])) return false;
  return true;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
