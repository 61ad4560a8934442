import { EventError } from '../history/event-error.ts';

/** The names that other recorders give to optional fields. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  key: ['k', 'register', 'reg', 'object', 'variable', 'var'],
  applied: ['success', 'succeeded', 'swapped', 'ok', 'result'],
  revision: ['rev', 'modrevision'],
};
/** The output names at most this many fields. */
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

  /** `missing` lists the optional fields that the event lacks. Throws an `EventError` if `name` resembles one. */
  add(name: string, value: unknown, missing: readonly string[]): void {
    const meant = missing.find((field) => standsFor(wordOf(name), value, wordOf(field)));
    if (meant !== undefined)
      throw new EventError(`${name}: this field is unknown; rename it to ${meant} or remove it`);
    if (this.#names.size < MAX_NAMES) this.#names.add(name);
  }
}

/** The name without its namespace, punctuation and capitals. */
function wordOf(name: string): string {
  return name.toLowerCase().replace(/^.*[/.]|[^a-z\d]/g, '');
}

function standsFor(word: string, value: unknown, field: string): boolean {
  if (isWithinOneTypo(word, field)) return true;
  // An operation counts as applied by default, so only `false` can change the verdict.
  if (field === 'applied' && value !== false) return false;
  return SYNONYMS[field]?.includes(word) === true;
}

/** A typo adds, drops or changes a letter, or swaps two neighbours. */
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
