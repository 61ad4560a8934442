import { createHash } from 'node:crypto';

/** A transaction with this many values of the largest size, which do not compress. */
export const transactionOf = (count: number, prefix = 'row') => ({
  then: Array.from({ length: count }, (_, at) => ({
    put: `${prefix}/${at}`,
    value: createHash('shake256', { outputLength: 49_152 }).update(`${prefix}${at}`).digest('base64'),
  })),
});
