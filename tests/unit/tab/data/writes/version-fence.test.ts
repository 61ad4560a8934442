import { expect, it } from 'vitest';
import { fenceAt, VersionFence } from '../../../../../src/tab/data/writes/version-fence.ts';

it('a write is not repeated under a higher version that the page has not yet been told of', () => {
  const fence = new VersionFence();
  fence.onOutdated = (highest) => (fence.outdatedMessage = `The room has version ${highest}.`);
  fence.setVersions(9, 9);
  const renew = (stored: string | null) => fence.renew([{ op: 'SET', key: 'dish', val: 'x' }], stored);
  for (const stored of [null, '8', '9']) expect(renew(stored)).toEqual(fenceAt(stored));
  expect(() => renew('10')).toThrow('The room has version 10.');
});
