import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { askHolder, lockProfile } from '../../../../src/rooms/keeper/commands/profile-lock.ts';
import { keepersFolder } from '../../../support/kept-room.ts';

test('the profile lock is exclusive, and its holder answers requests until it closes', async () => {
  const folder = keepersFolder();
  const first = await lockProfile(folder, (request) => Promise.resolve(`first ${request}`));
  await expect(lockProfile(folder, () => Promise.resolve('second'))).rejects.toThrow('profile is in use');
  expect(await askHolder(folder, 'asked', 10_000)).toBe('first asked');
  await once(first.close(), 'close');
  expect(await askHolder(folder, 'asked', 10_000)).toBeNull();
});

test('two concurrent commands never both acquire the profile lock', async () => {
  const folder = keepersFolder();
  const starts = await Promise.allSettled([1, 2].map(() => lockProfile(folder, () => Promise.resolve(''))));
  for (const start of starts) if (start.status === 'fulfilled') start.value.close();
  expect(starts.map(({ status }) => status)).toContain('rejected');
});

test('a client that sends no request is disconnected', async () => {
  const holder = await lockProfile(keepersFolder(), (request) => Promise.resolve(`asked for "${request}"`));
  expect(await text(connect(holder.address() as string))).toBe('');
  holder.close();
});

test('a request fails if the lock holder does not respond', async () => {
  const folder = keepersFolder();
  const holder = await lockProfile(folder, () => new Promise(() => undefined));
  await expect(askHolder(folder, 'asked', 1)).rejects.toThrow('is not responding');
  holder.close();
});
