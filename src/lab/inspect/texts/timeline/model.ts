export const paused = 'paused';
export const asleep = 'asleep';
export const unobserved = 'not observed';
