export const noHarm = 'No data was changed.';
export const reload = 'Reload';
export const openWithoutLink = 'Open without the link';

export const correct = 'Fix the problem above and reload.';
export const correctLink =
  'Fix the problem above and reload. If the link is invalid, ask for it again, or open this page ' +
  'without the link to use your own cluster.';
