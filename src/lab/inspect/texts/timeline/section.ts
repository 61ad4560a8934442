export const about = 'what happened where, and what led to it';
