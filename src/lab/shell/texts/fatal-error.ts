export const noHarm = 'No data was touched.';
export const reload = 'Reload';
export const openWithoutLink = 'Open without the link';

export const correct = 'Correct what is named above and reload.';
export const correctLink =
  'Correct what is named above and reload. If it is in the link, ask for the link again, or open this page without what follows its address: you get your own cluster then.';
