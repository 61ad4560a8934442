import type { Cell, CellKind } from '../../../model/cells.ts';
import type { IndexRun } from '../../common/findings.ts';

const KINDS: Readonly<Record<CellKind, string>> = {
  none: 'no entry',
  compacted: 'in the snapshot',
  applied: 'applied',
  committed: 'committed, not applied yet',
  stored: 'not committed',
  volatile: 'not durable yet',
};

/** `term`: null if there is no entry, or its term is not known. */
export function cellText(
  name: string,
  index: number,
  { kind, term }: { readonly kind: CellKind; readonly term: number | null },
): string {
  return `${name}, entry ${index}, ${term === null ? '' : `term ${term}, `}${KINDS[kind]}`;
}

/** Appends a cell's visible text to the label returned by `cellText()`, so that voice control can match it. */
export function withContent(cell: string, term: number | null, content: string): string {
  return `${cell}, shown as ${term} ${content}`;
}

/** Describes a collapsed range of internal entries. */
export function foldText(name: string, { from, to }: IndexRun, { kind, term }: Cell): string {
  return `${name}, internal entries ${from} to ${to}, ${term === null ? '' : `term ${term}, `}${KINDS[kind]}`;
}

/** A cell of a log that this page cannot see. */
export function unknownText(name: string, index: number): string {
  return `${name}, entry ${index}, unknown`;
}
