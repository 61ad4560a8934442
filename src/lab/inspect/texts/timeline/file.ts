export const title = 'Merged trace';
export const report = 'Monitor report';
