/** What the React bindings import from the library, besides its entries. It brings no more code than this function. */

export { targetOf } from './api/link-target.ts';
