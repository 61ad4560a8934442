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

/** `cell`: what `cellText` says. The end repeats the visible words in their order, so that voice control finds them. */
export function withContent(cell: string, term: number | null, content: string): string {
  return `${cell}, shown as ${term} ${content}`;
}

/** A cell that stands for several of the cluster's own entries. */
export function foldText(name: string, { from, to }: IndexRun, { kind, term }: Cell): string {
  return `${name}, internal entries ${from} to ${to}, ${term === null ? '' : `term ${term}, `}${KINDS[kind]}`;
}

/** A cell of a log that this page cannot see. */
export function unknownText(name: string, index: number): string {
  return `${name}, entry ${index}, unknown`;
}
