import { once } from 'node:events';
import { expect, test } from 'vitest';
import { askHolder, lockProfile } from '../../../../src/tools/keep/profile-lock.ts';
import { keepersFolder } from '../../../support/kept-room.ts';

test('the holder of a profile keeps others out, and answers until it ends', async () => {
  const folder = keepersFolder();
  const first = await lockProfile(folder, () => 'first');
  await expect(lockProfile(folder, () => 'second')).rejects.toThrow('profile is in use');
  expect(await askHolder(folder)).toBe('first');
  await once(first.close(), 'close');
  expect(await askHolder(folder)).toBeNull();
});

test('two commands that start together never both get the profile', async () => {
  const folder = keepersFolder();
  const starts = await Promise.allSettled([1, 2].map(() => lockProfile(folder, () => '')));
  for (const start of starts) if (start.status === 'fulfilled') start.value.close();
  expect(starts.map(({ status }) => status)).toContain('rejected');
});
