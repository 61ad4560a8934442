import { createHmac } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createTurnCredentials } from '../../../../signaling/index.ts';
import { findFreePort } from '../../../support/free-port.ts';
import { allocate } from '../../../support/turn-client.ts';
import { startTurnServer, TURN_SERVER, turnRecipe } from '../../../support/turn-server.ts';

const UNSUPPORTED_TRANSPORT = 442;

test('TURN credentials expire after a day', () => {
  const now = Date.now() / 1000;
  const { username, credential } = createTurnCredentials('shared');
  expect(Math.abs(Number(username) - now - 24 * 60 * 60)).toBeLessThan(60);
  expect(credential).toBe(createHmac('sha1', 'shared').update(username).digest('base64'));
});

test.each<unknown>([undefined, null, ''])('the secret %j is rejected', (secret) => {
  expect(() => createTurnCredentials(secret as string)).toThrow('expected the secret of the TURN server');
});

test.skipIf(TURN_SERVER === undefined)(
  'coturn with the documented recipe relays UDP, but not TCP',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const port = await findFreePort();
    const recipe = (await turnRecipe('ini', '127.0.0.1')).replace(':443', `:${await findFreePort()}`);
    onTestFinished(await startTurnServer(folder, `${recipe}\nlistening-port=${port}\n`));
    const credentials = createTurnCredentials('SECRET');
    // coturn reports its start before its threads listen.
    await expect.poll(() => allocate(port, 'udp', credentials), { timeout: 20_000 }).toBe('allocated');
    expect(await allocate(port, 'tcp', credentials)).toBe(UNSUPPORTED_TRANSPORT);
  },
);
