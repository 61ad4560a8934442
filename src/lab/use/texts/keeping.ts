export const safari =
  'Safari deletes what a site has stored after seven days without a visit. Open this page every week, or add it to the Home Screen or the Dock.';
export const kept = 'The browser keeps this copy until you delete it.';
export const refused =
  'The browser has refused to keep this copy when space runs short. It is more likely to agree if you visit this page often, bookmark it or install it.';
export const atRisk =
  'The browser may delete this copy when space runs short. If it deletes those of a majority, the data is lost.';

export const ask = 'Ask it to keep the copy';
export const askAgain = 'Ask again';
