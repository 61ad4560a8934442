export const title = 'A merged trace';
export const report = 'What the monitor found';
