export const time = 'Simulated time';
export const run = 'Run';
export const pause = 'Pause';
export const speed = 'Speed';
export const moment = 'Moment';
export const next = 'Next';
export const toPresent = 'Back to the present';
export const milestones = { message: 'Message', election: 'Election', commit: 'Commit' };

export function nextOf(milestone: keyof typeof milestones): string {
  return `Next ${milestone}`;
}

export function times(factor: number): string {
  return factor < 1 ? `1/${Math.round(1 / factor)} ×` : `${factor} ×`;
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

export function rewindTo(ms: number): string {
  return `Rewind to ${seconds(ms)}`;
}
