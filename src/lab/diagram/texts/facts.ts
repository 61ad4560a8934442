export const term = 'Term';
export const leader = 'Leader';
export const noLeader = 'none';
export const committed = 'Committed';
export const applied = 'Applied';
