import { describe, expect, it } from 'vitest';
import type { Raft } from '../../../../src/core/raft/state.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const TRIP_MS = 200;
const FAR = { networkMs: [TRIP_MS / 2, TRIP_MS / 2], diskMs: [1, 3] } as const;

async function roundTripsOf({ time }: SimTabs, work: Promise<unknown>): Promise<number> {
  const start = time.now;
  await work;
  return (time.now - start) / TRIP_MS;
}

describe.each([
  { role: 'the leader', at: 0, showsAfter: 0.5 },
  { role: 'a follower', at: 1, showsAfter: 1 },
] as const)('writes by $role', ({ at, showsAfter }) => {
  it(
    `are visible on another voter after ${showsAfter} round trips, and do not slow down reads`,
    inTabs(async (tabs) => {
      const all = await tabs.gather('ABCD');
      const [leader, , voter, learner] = all;
      const writer = all[at].cluster;
      const view = voter.cluster.live({ key: 'key' });
      let shown: unknown;
      view.subscribe(({ entries }) => (shown = entries[0]?.value));
      await writer.put('key', 'first');
      await tabs.sleep(4000);

      const writes = [writer.put('key', 'second')];
      const shows = tabs.until(() => shown === 'second');
      expect(await roundTripsOf(tabs, shows)).toBeLessThan(showsAfter + 0.1);

      const keepWriting = async (): Promise<void> => {
        for (let count = 0; count < 20; count += 1) {
          writes.push(writer.put('key', String(count)));
          await tabs.sleep(30);
        }
      };
      await keepWriting();
      const reads = [leader, voter, learner].map(({ cluster }) => roundTripsOf(tabs, cluster.get('key')));
      await keepWriting();
      const [atLeader, atVoter, atLearner] = await Promise.all(reads);
      expect(atLeader).toBeLessThan(1.1);
      expect(atVoter).toBeLessThan(1.1);
      // The learner's request has to wait for the end of the leader's own round.
      expect(atLearner).toBeLessThan(2.6);
      await Promise.all(writes);
    }, FAR),
  );
});

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'a single election replaces a leader that fails silently (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        const nodes: Raft[] = [];
        tabs.options.onReplica = ({ raft }) => nodes.push(raft);
        const newestTerm = (): number => Math.max(...nodes.map(({ term }) => term));
        const [leader, { cluster }] = await tabs.openThree();
        await tabs.sleep(3000);
        const before = newestTerm();
        leader.tab.browser.sleep();
        await cluster.put('key', 'value', { timeoutMs: 30_000 });
        expect(newestTerm()).toBe(before + 1);
      },
      { ...FAR, seed },
    )(),
);
