export const reloaded = 'The tab was reloaded before the answer came.';
