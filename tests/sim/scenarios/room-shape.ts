import { assert } from '../../../src/core/common/assert.ts';
import { createRandom, drawOne } from '../../../src/core/common/random.ts';
import type { VotingPolicy } from '../../../src/core/session/voting.ts';
import type { RoomChoice } from '../../../src/sim/common/seed-profiles.ts';

/** The browsers that form a whole-tab run's room, and their options. */
export interface RoomShape extends VotingPolicy {
  /** The members' browsers, including the keepers. They join one after another, and the first creates the room. */
  readonly browsers: number;
  /** How many of the browsers are keepers. */
  readonly keepers: number;
}

interface ShapeOptions {
  readonly seed: number;
  /** The room's `voters` option. Null: the default. */
  readonly nodes: number | null;
  readonly rooms?: RoomChoice | undefined;
}

const DEFAULT_VOTERS = 3;
// Repeated values are drawn more often.
const BROWSERS = [1, 2, 2, 3, 3, 5];
const KEEPERS = [0, 0, 0, 1, 1, 2, 3];
const QUORUMS = ['fixed', 'dynamic'] as const;

/**
 * Draws a seed's room, or returns null if the workload forms its own. The draw has its own random numbers, so it shifts
 * no other draw.
 */
export function drawShape({ seed, nodes, rooms }: ShapeOptions): RoomShape | null {
  if (rooms === 'own') return null;
  const voters = nodes ?? DEFAULT_VOTERS;
  const shapes = BROWSERS.flatMap((browsers) =>
    KEEPERS.filter((keepers) => keepers <= browsers).flatMap((keepers) =>
      QUORUMS.map((quorum) => ({ browsers, keepers, quorum, voters })),
    ),
  );
  // Additional votes have no effect unless there are enough browsers to hold them.
  const useful = shapes.filter((shape) => voters === DEFAULT_VOTERS || votingBrowsers(shape) === voters);
  const shape = drawOne(createRandom(seed ^ 0x54a9e), useful);
  assert(shape !== undefined, 'some shape has that many voters');
  return shape;
}

/** A `fixed` room without keepers, in which every browser votes. */
export function plainShape(nodes: number | null): RoomShape {
  const voters = nodes ?? DEFAULT_VOTERS;
  return { browsers: voters, keepers: 0, quorum: 'fixed', voters };
}

export interface MemberOptions {
  readonly quorum: RoomShape['quorum'];
  readonly keeper: boolean;
}

/**
 * The options that the browser at position `at`, counted from 0, adds to `openCluster`. The keepers are the shape's last
 * browsers, so they take the votes over from the others.
 */
export function memberOptions({ browsers, keepers, quorum }: RoomShape, at: number): MemberOptions {
  return { quorum, keeper: at >= browsers - keepers && at < browsers };
}

/** How many browsers vote while each has one tab open, according to docs/guarantees.md. */
export function votingBrowsers({ browsers, keepers, voters }: RoomShape): number {
  const eligible = Math.min(voters, keepers > 0 ? keepers : browsers);
  return eligible % 2 === 1 ? eligible : eligible - 1;
}

/** Whether absent voters keep their votes. Keepers always do. */
export function hasFixedQuorum({ quorum, keepers }: RoomShape): boolean {
  return quorum === 'fixed' || keepers > 0;
}

/** Describes the shape for the trace. */
export function describeShape({ browsers, keepers, quorum, voters }: RoomShape): string {
  return `browsers: ${browsers}, keepers among them: ${keepers}, quorum: ${quorum}, voters: up to ${voters}`;
}
