/** The library internals that the React bindings use. Only these exports are copied into the bindings' bundle. */

export { targetOf } from './api/link-target.ts';
export { linkUseOf } from './api/taken-link.ts';
export { validateNow } from '../../tab/api/schemas.ts';
export { hintStorage } from '../../tab/browser/hint-storage.ts';
export { SEAM, type CommonSeam } from './seam/seam.ts';
