export const paused = 'paused';
export const asleep = 'asleep';
