import { createHmac } from 'node:crypto';
import { expect, test } from 'vitest';
import { createTurnCredentials } from '../../../signaling/index.ts';

test('credentials for a TURN server end after a day', () => {
  const now = Date.now() / 1000;
  const { username, credential } = createTurnCredentials('shared');
  expect(Math.abs(Number(username) - now - 24 * 60 * 60)).toBeLessThan(60);
  expect(credential).toBe(createHmac('sha1', 'shared').update(username).digest('base64'));
});

test.each<unknown>([undefined, null, ''])('the secret %j is refused', (secret) => {
  expect(() => createTurnCredentials(secret as string)).toThrow('expected the secret of the TURN server');
});
