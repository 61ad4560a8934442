import { TAB_PARTS, type MemberParts } from '../../cluster/platform.ts';

/** The objects inside an open cluster, to watch or disturb them. */
export function partsOf(cluster: object): MemberParts<unknown> {
  return Reflect.get(cluster, TAB_PARTS) as MemberParts<unknown>;
}
