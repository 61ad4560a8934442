import { expect, onTestFinished, test } from 'vitest';
import { createRandom, nextInteger } from '../../../src/core/common/random.ts';
import { createTestNetwork } from '../../../src/rooms/test-kits/index.ts';
import { gateSample } from '../../support/gate-sample.ts';

const KEYS = 40;
const random = createRandom(1);
/** Compression saves little of this text, so it fills the log. */
const NOISE = Buffer.from(Array.from({ length: 45_000 }, () => nextInteger(random, 0, 255))).toString(
  'base64',
);
const valueOf = (key: number): string => `${key} é ${NOISE}`;

// The reads of a simulated disk end in any order.
test.each(gateSample(1, [1, 2, 3]))(
  'a new member gets each chunk of a snapshot once, with seed %i',
  async (seed) => {
    const network = createTestNetwork({ seed });
    onTestFinished(() => network.close());
    const options = { app: 'transfer', signaling: '/signaling' };
    const leader = await network.openTab().openCluster(options);
    // These writes exceed `retainedEntries` and `snapshotBytes`, so the log loses its start.
    for (let at = 0; at < 1100; at += 1) await leader.put('small', '');
    for (let at = 0; at < 4 * KEYS; at += 1) await leader.put(`${at % KEYS}`, valueOf(at % KEYS));
    await network.sleep(2000);

    const member = await network.openTab().openCluster({ ...options, invitation: leader.invitation });
    await network.until(() => member.status.phase === 'ready');
    const chunks = (await network.trace()).match(/sends snapshotRequest.*/g) ?? [];
    expect(chunks.length).toBeGreaterThan(8);
    expect(chunks).toEqual([...new Set(chunks)]);
    for (let key = 0; key < KEYS; key += 1)
      expect(await member.get(`${key}`)).toMatchObject({ value: valueOf(key) });
  },
);
