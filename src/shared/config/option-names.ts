/**
 * Checks that `given` is an object whose keys are all in `names`, so that misspelt options are not silently ignored.
 * Returns an error message, or null if the object is valid. `noun` is the message's word for a key, such as "option".
 */
export function checkNames(given: unknown, names: readonly string[], noun?: string): string | null {
  if (typeof given !== 'object' || given === null) return `expected an object with ${names.join(', ')}`;
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown === undefined) return null;
  return `there is no ${noun === undefined ? '' : `${noun} `}"${unknown}", only ${names.join(', ')}`;
}
