import { PROTOCOLS, type Bounds } from './explore.ts';
import type { OperationKind } from './search/model.ts';

const ALL = Infinity;
const BASIC: readonly OperationKind[] = ['campaign', 'write', 'read', 'crash'];

type Row = readonly [
  members: string,
  operations: number,
  slow: number,
  links: 'ordered' | 'unordered',
  among?: readonly OperationKind[],
];

function planOf(rows: readonly Row[]): Bounds[] {
  return rows.flatMap(([topologies, operations, slow, links, among]) => {
    const common = { operations, slow, isOrdered: links === 'ordered', ...(among && { among }) };
    return topologies
      .split(' ')
      .flatMap((members) => PROTOCOLS.map((protocol) => ({ protocol, members, ...common })));
  });
}

/** The default bounds, which the gate runs. Cheap ones come first, so that most bugs are reported within seconds. */
export const GATE = planOf([
  ['1 1+1 2', 2, ALL, 'unordered'],
  ['3+1 5', 2, 1, 'unordered', BASIC],
  ['3', 2, ALL, 'ordered', BASIC],
  ['1+2', 2, ALL, 'ordered'],
  ['3', 2, 1, 'unordered'],
  ['1 1+1', 3, 1, 'unordered'],
  ['2+1 3', 3, 1, 'unordered', BASIC],
  ['2', 3, ALL, 'ordered', [...BASIC, 'change']],
]);

/** The bounds that `--all` adds. */
export const DEEP = planOf([
  ['3+2 5', 1, 2, 'ordered'],
  ['3+1 5', 2, 2, 'ordered', BASIC],
  ['3+1', 2, 1, 'ordered'],
  ['2+1 3', 2, ALL, 'ordered'],
  ['3', 2, ALL, 'unordered', BASIC],
  ['2', 3, 1, 'unordered'],
  ['1+1 2', 3, ALL, 'ordered'],
  ['3', 3, 2, 'ordered', BASIC],
  ['1+2', 3, 1, 'ordered'],
  ['1+1 2', 4, 1, 'ordered', BASIC],
]);
