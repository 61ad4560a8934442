import type { LastWrite } from './contract.ts';

/** Compares two writes as an election compares two logs (§5.4.1). Null stands for no write. */
export function newerWrite(one: LastWrite | null, other: LastWrite | null): LastWrite | null {
  if (one === null || other === null) return one ?? other;
  const isOtherNewer = other.term === one.term ? other.index > one.index : other.term > one.term;
  return isOtherNewer ? other : one;
}
