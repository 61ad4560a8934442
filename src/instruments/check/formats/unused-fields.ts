import { EventError } from '../history/event-error.ts';

/** For each optional field, the alternative names that other tools use in their histories. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  key: ['k', 'register', 'reg', 'object', 'variable', 'var'],
  applied: ['success', 'succeeded', 'swapped', 'ok', 'result'],
  revision: ['rev', 'modrevision'],
};
/** The maximum number of unused field names to report. */
const MAX_NAMES = 50;

/**
 * Collects the fields that the checker does not use. Most are harmless extras, but a field that looks like a
 * misspelling or synonym of an optional one is rejected, because ignoring it would change the event's meaning.
 */
export class UnusedFields {
  readonly #names = new Set<string>();

  get names(): readonly string[] {
    return [...this.#names];
  }

  /**
   * Records an unused field. Throws an `EventError` if `name` resembles one of `missing`, the optional fields that the
   * event lacks.
   */
  add(name: string, value: unknown, missing: readonly string[]): void {
    const meant = missing.find((field) => standsFor(wordOf(name), value, wordOf(field)));
    if (meant !== undefined)
      throw new EventError(`${name}: this field is unknown; rename it to ${meant} or remove it`);
    if (this.#names.size < MAX_NAMES) this.#names.add(name);
  }
}

/** Normalizes a field name: converts it to lowercase, and removes its namespace and punctuation. */
function wordOf(name: string): string {
  return name.toLowerCase().replace(/^.*[/.]|[^a-z\d]/g, '');
}

function standsFor(word: string, value: unknown, field: string): boolean {
  if (isWithinOneTypo(word, field)) return true;
  // Ignoring a synonym of `applied` is harmless unless its value is `false`, because the default is `true`.
  if (field === 'applied' && value !== false) return false;
  return SYNONYMS[field]?.includes(word) === true;
}

/** Whether the strings differ by at most one inserted, deleted or changed letter, or one swap of adjacent letters. */
function isWithinOneTypo(word: string, field: string): boolean {
  let same = 0;
  while (same < word.length && word[same] === field[same]) same += 1;
  const typed = word.slice(same);
  const meant = field.slice(same);
  const swapped = typed.charAt(1) + typed.charAt(0) + typed.slice(2);
  return (
    typed.slice(1) === meant ||
    typed === meant.slice(1) ||
    typed.slice(1) === meant.slice(1) ||
    swapped === meant
  );
}
