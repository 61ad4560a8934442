import { REVISION_GAP, type BaseContent } from './fingerprint.ts';

/** A room from which `startAnew()` led to this one. The list is stored under `ANCESTORS_KEY`, oldest first. */
export interface Ancestor {
  readonly secret: string;
  /**
   * The replica from which this ancestor's successor started, in the form that tabs of 0.6.0 and older compare. Null if
   * unknown.
   */
  readonly base: { readonly lastTerm: number; readonly lastIndex: number; readonly checksum: number } | null;
  /** The content with which the successor started. Absent if a tab of 0.6.0 or older created the successor. */
  readonly content?: BaseContent;
}

/** Only the library writes this key, and no backup may contain it, so the value needs no validation. */
export function parseAncestors(stored: string | null | undefined): Ancestor[] {
  return JSON.parse(stored ?? '[]') as Ancestor[];
}

/** Whether `startAnew()` skipped this revision. Only an ancestor can have issued it, for a write that this room lacks. */
export function isSkipped(revision: number, ancestors: readonly Ancestor[]): boolean {
  return ancestors.some(
    ({ base }) =>
      base !== null &&
      base.lastIndex > 0 &&
      revision > base.lastIndex &&
      revision < base.lastIndex + REVISION_GAP,
  );
}
