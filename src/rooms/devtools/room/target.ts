import { SEAM, SEAM_ADDITIONS, type GuestSeam, type MemberSeam, type Seam } from '../../library/addon.ts';
import type { Guest } from '../../library/guest.ts';
import type { Cluster } from '../../library/index.ts';
import {
  INSPECTION,
  TAB_PARTS,
  type GuestData,
  type Inspection,
  type MemberInspection,
  type MemberParts,
  type Wire,
} from '../../library/inspect.ts';

/** A connection between a guest and a member. */
export interface Stream {
  readonly isClosed: boolean;
  readonly wire: Wire;
}

export interface MemberTarget extends MemberInspection<Stream>, MemberParts<unknown> {
  readonly kind: 'member';
  readonly room: Cluster<unknown>;
  readonly seam: MemberSeam;
}

export interface GuestTarget extends Inspection<Stream> {
  readonly kind: 'guest';
  readonly room: Guest<unknown>;
  readonly seam: GuestSeam;
  readonly data: GuestData<unknown>;
}

/** The inspected room and its internals. */
export type Target = MemberTarget | GuestTarget;

interface Internals {
  readonly [SEAM]?: Seam;
  readonly [TAB_PARTS]?: object;
  readonly [INSPECTION]?: object;
}

/** Throws a `TypeError` if `room` is not a room, or comes from an incompatible release. */
export function targetOf(room: unknown): Target {
  const { [SEAM]: seam, [TAB_PARTS]: parts, [INSPECTION]: inspection } = Object(room) as Internals;
  if (seam === undefined || inspection === undefined || seam.additions < SEAM_ADDITIONS)
    throw new TypeError(
      'mountDevtools: expected the awaited result of openCluster or openGuest, of the same release',
    );
  return { ...parts, ...inspection, kind: seam.kind, room, seam } as Target;
}
