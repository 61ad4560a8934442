/** What the React bindings import from the library, besides its entries. It brings no more code than these exports. */

export { targetOf } from './api/link-target.ts';
export { linkUseOf } from './api/taken-link.ts';
export { hintStorage } from './browser/hint-storage.ts';
export { SEAM, type CommonSeam } from './seam/seam.ts';
