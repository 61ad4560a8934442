export const places = 'Places';
