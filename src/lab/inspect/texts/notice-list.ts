export const order = 'newest last';
export const nothingYet = 'Nothing has happened yet.';
