export const places = 'Sections';
