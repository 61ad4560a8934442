import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import { uneventfulTicks } from '../../src/core/raft/idle.ts';
import { raftImage, raftOf, type RaftImage } from '../../src/core/raft/image.ts';
import { step } from '../../src/core/raft/raft.ts';
import type { Raft } from '../../src/core/raft/state.ts';
import { drawFaults, drawMix, SAFETY_MS } from '../../src/sim/common/schedule.ts';
import { World } from '../../src/sim/world/world.ts';

/** All that `uneventfulTicks` says may be told late, but for how many there were; and the log by itself. */
const rest = (raft: Raft): Record<string, unknown> & RaftImage['log'] => {
  const { log, ...image } = raftImage(raft);
  const counts = { ticks: 0, heartbeatElapsedTicks: 0, logTimeMs: 0 };
  return { ...image, ...counts, election: { ...image.election, elapsedTicks: 0 }, ...log };
};

it('idle ticks change nothing in any reachable cluster state', async () => {
  const seen = { leader: 0, follower: 0 };
  for (const seed of [11, 12, 13, 14, 15, 16]) {
    const options = { seed, mutant: null, narrate: null, traces: null };
    const mix = drawMix(seed, null, 'raft');
    const faults = drawFaults(seed, 'raft');
    const world = new World({ ...options, mix, faults });
    for (let until = 0; until < SAFETY_MS; until += 105) {
      await world.runUntil(until);
      for (const { raft } of world.members()) {
        const count = uneventfulTicks(raft);
        if (count === 0) continue;
        const copy = raftOf(raftImage(raft), raft.rules);
        const effects = step(
          copy,
          Array.from({ length: count }, () => ({ type: 'tick' as const })),
        );
        const { entries: after, ...stateAfter } = rest(copy);
        const { entries, ...state } = rest(raft);
        const hasSameLog = isDeepStrictEqual(after, entries);
        const found = { effects, ticks: copy.ticks, hasSameLog, state: stateAfter };
        const expected = { effects: [], ticks: raft.ticks + count, hasSameLog: true, state };
        // Tens of thousands of states: `expect` takes long, and is only needed to show a difference.
        if (!isDeepStrictEqual(found, expected)) expect(found).toEqual(expected);
        seen[raft.leadership === null ? 'follower' : 'leader'] += 1;
      }
    }
  }
  expect(seen.leader).toBeGreaterThan(500);
  expect(seen.follower).toBeGreaterThan(5000);
});
