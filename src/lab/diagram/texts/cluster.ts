export const cluster = 'Cluster';
export const members = 'Members and this node';
export const details = 'Details';
