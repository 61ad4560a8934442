import { TAB_PARTS, type GuestData, type MemberParts } from '../../../src/rooms/library/platform.ts';

/** The objects inside an open cluster, to watch or disturb them. */
export function partsOf(cluster: object): MemberParts<unknown> {
  return Reflect.get(cluster, TAB_PARTS) as MemberParts<unknown>;
}

export function guestDataOf(guest: object): GuestData<unknown> {
  return (Reflect.get(guest, TAB_PARTS) as { readonly data: GuestData<unknown> }).data;
}
