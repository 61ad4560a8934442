/**
 * Applies pairs of a pattern and its replacement to the source of a dependency. Throws if a pattern finds nothing, so that
 * a new version of the dependency cannot silently change what a build leaves out.
 */
export function replaceIn(name, source, edits) {
  let code = source;
  for (const [pattern, replacement] of edits) {
    const edited = code.replace(pattern, replacement);
    if (edited === code) throw new Error(`${name} has changed: its source does not contain ${pattern}`);
    code = edited;
  }
  return code;
}
