export { locks } from './locks.ts';
export { transaction } from './transaction-form.ts';
