export const views = 'Views';
export const shown = ', shown';
export const present = 'Present';
export const startOver = 'Start over';
export const menu = 'Menu';

export const kind = 'Cluster type';
export const real = 'Real tabs';
export const simulated = 'Simulated';
