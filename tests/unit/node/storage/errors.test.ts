import { expect, it } from 'vitest';
import { StorageError } from '../../../../src/node/storage/storage.ts';

it('the worker recognises a StorageError of worker-opfs.js, which has its own copy of the class', () => {
  const ofCopy = Object.assign(new Error('no space'), { name: new StorageError('quota', '').name });
  const candidates: unknown[] = [ofCopy, new Error('another'), { name: 'StorageError' }, null];
  expect(candidates.map((each) => each instanceof StorageError)).toEqual([true, false, false, false]);
});
