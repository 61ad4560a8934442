import type { Edit, Site } from './edits.ts';

/** The global function that a probe calls with the id of its edit. */
export const PROBE = '__tabraftReached';

/** Adds a probe to the site of each edit. The code does the same as before. */
export function withProbes(source: string, edits: readonly Edit[]): string {
  const insertions = edits.flatMap(({ id, site }) => {
    const [open, close] = bracketsOf(site.form, `globalThis.${PROBE}('${id}')`);
    const length = site.end - site.start;
    // At one offset, inner sites close first, and then outer sites open first.
    return [
      { offset: site.start, rank: source.length - length, text: open },
      { offset: site.end, rank: length - source.length - 1, text: close },
    ];
  });
  insertions.sort((a, b) => a.offset - b.offset || a.rank - b.rank);
  const parts = insertions.map(
    ({ offset, text }, at) => source.slice(insertions[at - 1]?.offset ?? 0, offset) + text,
  );
  return parts.join('') + source.slice(insertions.at(-1)?.offset ?? 0);
}

function bracketsOf(form: Site['form'], call: string): readonly [string, string] {
  switch (form) {
    case 'statement':
      return [`${call}; `, ''];
    case 'body':
      return [`{ ${call}; `, ' }'];
    case 'expression':
      return [`(${call}, `, ')'];
  }
}
