/**
 * Checks that `given` is an object with no other keys than `names`, so that a misspelt option is not mistaken for an
 * omitted one. Returns the problem, or null. The caller throws its own kind of error. `noun` is what the message calls
 * a key.
 */
export function checkNames(given: unknown, names: readonly string[], noun?: string): string | null {
  if (typeof given !== 'object' || given === null) return `expected an object with ${names.join(', ')}`;
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown === undefined) return null;
  return `there is no ${noun === undefined ? '' : `${noun} `}"${unknown}", only ${names.join(', ')}`;
}
