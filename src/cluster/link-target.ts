/** What the React bindings import from the library, besides its entries. It brings no more code than this function. */

export { targetOf } from './api/link-target.ts';
export { linkUseOf } from './api/taken-link.ts';
export { hintStorage } from './browser/hint-storage.ts';
