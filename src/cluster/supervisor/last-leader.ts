const leaderKey = (clusterId: string): string => `tabraft/${clusterId}/leader`;

/**
 * The member of this browser that led the cluster last. A new tab runs it first if it is free, because it may be the only
 * voter. Null: none is known.
 */
export function lastLeader(clusterId: string): string | null {
  try {
    return localStorage.getItem(leaderKey(clusterId));
  } catch {
    return null; // the browser keeps nothing for this page
  }
}

export function rememberLeader(clusterId: string, memberId: string): void {
  try {
    localStorage.setItem(leaderKey(clusterId), memberId);
  } catch {
    // Without this note, a new tab runs any free member.
  }
}
