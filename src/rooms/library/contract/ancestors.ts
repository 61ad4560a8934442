import { REVISION_GAP, type BaseContent } from './fingerprint.ts';

/**
 * An earlier room that `startAnew()` replaced, directly or indirectly, with this one. A room stores its ancestors under
 * `ANCESTORS_KEY`, oldest first.
 */
export interface Ancestor {
  readonly secret: string;
  /** Identifies the replica from which this ancestor's successor was created, or null if that is unknown. */
  readonly base: { readonly lastTerm: number; readonly lastIndex: number; readonly checksum: number } | null;
  /** The content with which the successor started. Absent if a tab of 0.6.0 or older created the successor. */
  readonly content?: BaseContent;
}

/**
 * Parses the value of `ANCESTORS_KEY` without validating it. This is safe because only the library writes the key, and
 * a backup that contains it is rejected.
 */
export function parseAncestors(stored: string | null | undefined): Ancestor[] {
  return JSON.parse(stored ?? '[]') as Ancestor[];
}

/**
 * Whether the revision lies in a range that `startAnew()` skipped (see `REVISION_GAP`). Such a revision can only belong
 * to a write that an ancestor accepted and this room lacks.
 */
export function isSkipped(revision: number, ancestors: readonly Ancestor[]): boolean {
  return ancestors.some(
    ({ base }) =>
      base !== null &&
      base.lastIndex > 0 &&
      revision > base.lastIndex &&
      revision < base.lastIndex + REVISION_GAP,
  );
}
