export interface Seat {
  readonly role: string;
  readonly isKeeper?: boolean;
  /** Makes this tab a guest, and names the member that serves it at first. */
  readonly host?: string;
}

/** The roles that most conditions affect. */
export function isOdd(role: string): boolean {
  return role.startsWith('odd');
}

const members = (...roles: string[]): Seat[] => roles.map((role) => ({ role }));

/** The tabs join in this order, so the first one leads and the first three vote. The writer saves and imports. */
export const ROOMS = {
  two: members('writer', 'odd'),
  three: members('leader', 'writer', 'odd'),
  learner: members('leader', 'writer', 'third', 'odd'),
  learners: members('leader', 'writer', 'third', 'odd', 'odd 2', 'odd 3'),
  guests: [
    ...members('leader', 'writer', 'odd'),
    { role: 'guest', host: 'odd' },
    { role: 'other guest', host: 'writer' },
  ],
  keeper: [{ role: 'keeper', isKeeper: true }, ...members('writer', 'third', 'odd')],
} satisfies Record<string, readonly Seat[]>;

/**
 * A room in the middle of an upgrade. The leader and the guests run one release, and the other members run the other.
 * Each function returns whether a tab still runs the baseline.
 */
export const MIXES = {
  'old-leader': (seat, at) => at === 0 || seat.host !== undefined,
  'new-leader': (seat, at) => at > 0 && seat.host === undefined,
} satisfies Record<string, (seat: Seat, at: number) => boolean>;
