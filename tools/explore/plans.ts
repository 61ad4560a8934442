import { PROTOCOLS, scenariosOf, type Bounds } from './explore.ts';
import type { OperationKind } from './search/model.ts';
import { kindsOf, type Walks } from './walk/walks.ts';

const ALL = Infinity;
const BASIC: readonly OperationKind[] = ['campaign', 'write', 'read', 'crash'];

type Row = readonly [
  members: string,
  operations: Bounds['operations'],
  slow: number,
  links: 'ordered' | 'unordered',
  among?: readonly OperationKind[],
];

function planOf(rows: readonly Row[]): Bounds[] {
  return rows.flatMap(([topologies, operations, slow, links, among]) => {
    const common = { operations, slow, isOrdered: links === 'ordered', ...(among && { among }) };
    return topologies
      .split(' ')
      .flatMap((members) => PROTOCOLS.map((protocol) => ({ protocol, members, ...common })))
      .filter((bounds) => scenariosOf(bounds).length > 0);
  });
}

/**
 * The default bounds, which the gate runs. Cheap ones come first, so that most bugs are reported within seconds.
 * Reordering within a link multiplies the number of states, so the bounds trade it against members and operations.
 */
export const GATE = planOf([
  ['3', 2, ALL, 'ordered', BASIC],
  ['1 1+1 2', 2, ALL, 'unordered'],
  ['3+1 5', 2, 1, 'unordered', BASIC],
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
  // A stale read at a deposed leader needs an election and a write. A learner or another read may then confirm it.
  ['3+1', ['campaign', 'write', 'read'], 2, 'ordered'],
  ['3', ['campaign', 'write', 'read', 'read'], 2, 'ordered'],
]);

export const WALK_STEPS = 300;

type WalkRow = readonly [members: string, count: number, steps?: number, among?: readonly OperationKind[]];

function walksOf(rows: readonly WalkRow[]): Walks[] {
  return rows
    .flatMap(([members, count, steps = WALK_STEPS, among]) =>
      PROTOCOLS.map((protocol) => ({ protocol, members, count, steps, seed: 1, ...(among && { among }) })),
    )
    .filter((walks) => kindsOf(walks).length > 0);
}

/** The default walks. They are counted instead of timed, so that every computer makes the same ones. */
export const WALKS: readonly Walks[] = [
  ...walksOf([
    ['3', 250],
    ['1+2', 100],
    ['2+1', 100],
    ['3+2', 120],
    ['5', 100],
    // Changes of single voters conflict only if they start from an even number, which a long walk soon leaves.
    ['4', 400, 100, ['campaign', 'toggle']],
  ]),
  // Walks in rounds look for messages of earlier terms, which only Raft has.
  ...walksOf([
    ['3', 1000, 600, BASIC],
    ['3+2', 100, 600],
  ])
    .filter(({ protocol }) => protocol !== 'abd')
    .map((walks) => ({ ...walks, isInRounds: true as const })),
];

/** `--all` makes this many times as many walks. */
export const DEEP_WALKS_FACTOR = 10;

/** The mutants that the explorer cannot find, each with the part of the core that it does not run. */
export const OUT_OF_REACH: Partial<Record<string, string>> = {
  'observer-gets-uncommitted': 'observers',
  'observer-reads-alone': 'observers',
  'level-too-early': 'mixed releases',
  'version-snapshot-commits': 'mixed releases',
};
