import { expectTypeOf } from 'vitest';
import type { AlgorithmModule, TransactionStep } from 'tabraft/lab';

export const register: AlgorithmModule = () => ({ get: () => null, put: () => undefined });

export const counter: AlgorithmModule<'counter'> = () => ({
  add: (delta) => expectTypeOf(delta).toEqualTypeOf<number>(),
  read: () => Promise.resolve(0),
  state: () => ({}),
});

export const transactions: AlgorithmModule<'transactions'> = () => ({
  transact: (steps) => steps.map(([kind]: TransactionStep) => (kind === 'read' ? [] : null)),
});

// @ts-expect-error A set's read returns an array.
export const set: AlgorithmModule<'set'> = () => ({ add: () => undefined, read: () => 0 });
