export const state = 'Cluster state';
export const thisNodeIs = 'This node is';
export const noName = 'not named yet';
