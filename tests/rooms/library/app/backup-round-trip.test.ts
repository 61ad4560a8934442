import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { RESERVED, TRANSIENT } from '../../../../src/core/kv/reserved.ts';
import { isAccepted } from '../../../support/accepted.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const DUE_MS = 3_600_000;
const LETTERS = Array.from('a "\\\0\r\n[\x85ü\u2028\ufeff\uffff😀');

/** Short texts, and those with about `limit` bytes. Some are invalid. */
function texts(limit: number): fc.Arbitrary<string> {
  const filled = fc
    .tuple(fc.constantFrom(...LETTERS), fc.constantFrom(-200, -1, 0, 1))
    .map(([letter, extra]) => {
      const width = Buffer.byteLength(letter);
      return letter.repeat(Math.floor((limit + extra) / width)) + 'x'.repeat((limit + extra) % width);
    });
  return fc.oneof(filled, fc.string({ unit: fc.constantFrom(...LETTERS, '\ud83d'), maxLength: 4 }));
}

const keys = fc.oneof(
  { arbitrary: texts(1024), weight: 5 },
  fc.constantFrom('__proto__', `${TRANSIENT}x`, `${RESERVED}actions/timers/x`),
);
const steps = fc.oneof(
  fc.record({
    call: fc.constantFrom('put', 'transact', 'update', 'action'),
    key: keys,
    value: texts(65_536),
  }),
  fc.record({ call: fc.constantFrom('timer', 'guestTimer'), key: texts(1000), value: texts(65_536) }),
);
type Step = typeof steps extends fc.Arbitrary<infer T> ? T : never;

/** An argument may have half of a surrogate pair, which `put` rejects. So a timer stores this instead. */
function digestOf(text: string): string {
  return createHash('sha256').update(text, 'utf16le').digest('hex');
}

const RULES = {
  version: 1,
  actions: {
    put: (tx: ActionScope<string>, key: string, value: string) => tx.put(key, value),
    schedule: (tx: ActionScope<string>, id: string, value: string) =>
      tx.schedule(id, { action: 'fire', args: [value], at: tx.now + DUE_MS }),
    fire: (tx: ActionScope<string>, value: string) => tx.put(`fired/${tx.timer}`, digestOf(value)),
  },
};

/** Returns what the cluster must hold once its timers have fired. */
async function perform(tabs: SimTabs, cluster: Cluster, all: readonly Step[]): Promise<Map<string, string>> {
  const invitation = await cluster.invite({ actions: ['schedule'] });
  const guest = await tabs.openTab().openGuest({ app: 'test', signaling: '/signaling', invitation });
  const ofMember = withActions(cluster, RULES);
  const ofGuest = withActions(guest, RULES);
  const expected = new Map<string, string>();
  for (const { call, key, value } of all) {
    const calls = {
      put: () => cluster.put(key, value),
      transact: () => cluster.transact({ then: [{ put: key, value }] }),
      update: () => cluster.update(key, () => value),
      action: () => ofMember.run('put', key, value),
      timer: () => ofMember.run('schedule', key, value),
      guestTimer: () => ofGuest.run('schedule', key, value),
    };
    if (!(await isAccepted(calls[call]))) continue;
    if (call === 'timer' || call === 'guestTimer') expected.set(`fired/${key}`, digestOf(value));
    else expected.set(key, value);
  }
  return expected;
}

it.each([1, 2, 3])('a backup restores all successfully written keys and timers (seed %i)', (seed) =>
  inTabs(
    async (tabs) => {
      const [, { cluster: follower }] = await tabs.gather('AB');
      const expected = await perform(tabs, follower, fc.sample(steps, { seed, numRuns: 80 }));
      expect(expected.size).toBeGreaterThan(15);

      const later = tabs.openTab();
      later.browser.epochMs += 2 * DUE_MS;
      const restored = await later.createCluster({ app: 'test', from: await follower.export() });
      withActions(restored, RULES);
      await tabs.sleep(5000);
      expect(new Map((await restored.entries()).map(({ key, value }) => [key, value]))).toEqual(expected);
    },
    { seed },
  )(),
);
