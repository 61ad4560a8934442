/** What the React bindings import besides the library's entry points. Only these exports are added to their bundle. */

export { targetOf } from './api/link-target.ts';
export { linkUseOf } from './api/taken-link.ts';
export { hintStorage } from '../tab/browser/hint-storage.ts';
export { SEAM, type CommonSeam } from './seam/seam.ts';
