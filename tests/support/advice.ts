/** The first group of `pattern` in a message. Throws if the message gives no such advice. */
export function adviceIn(message: string, pattern: RegExp): string {
  const [, advice] = pattern.exec(message) ?? [];
  if (advice === undefined) throw new Error(`No advice matches ${String(pattern)} in: ${message}`);
  return advice;
}

/** Splits a command line as a shell does. Throws if a shell would expand one of its words. */
export function wordsOf(line: string): string[] {
  return Array.from(line.matchAll(/'([^']*)'|"([^"$`]*)"|(\S+)/g), ([, single, double, bare = '']) => {
    if (/[^\w+.,:/=-]/.test(bare)) throw new Error(`A shell would change ${bare}`);
    return single ?? double ?? bare;
  });
}
