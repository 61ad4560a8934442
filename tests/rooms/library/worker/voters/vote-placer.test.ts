import { describe, expect, it, vi } from 'vitest';
import type { LeaderOperation } from '../../../../../src/core/raft/message.ts';
import { Roster } from '../../../../../src/rooms/library/worker/voters/roster.ts';
import { VotePlacer } from '../../../../../src/rooms/library/worker/voters/vote-placer.ts';
import type { Request } from '../../../../../src/node/session/session.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

/** A leader's placer that always has a step to take. The test answers its requests. */
async function eagerPlacer(tabs: SimTabs) {
  const [{ tab }] = await tabs.gather('a');
  const { raft, driver } = tab.worker?.replica ?? expect.unreachable();
  const clock = new ManualClock();
  const answers: Parameters<Request>[2][] = [];
  const placer = new VotePlacer({
    clock,
    raft,
    driver,
    admission: { keepsUp: () => true, setHeld: () => undefined },
    roster: new Roster(raft.id, clock),
    keepers: { list: () => [], store: () => undefined, listsStaleCopy: false },
    pinger: {
      isReachable: () => true,
      ping: () => Promise.resolve(0),
      silentMs: () => 0,
      roundTripMs: () => 0,
    },
    request: (_step, _timeoutMs, onResult) => answers.push(onResult),
    policy: () => ({ quorum: 'fixed', voters: 3 }),
  });
  placer.plan = (): LeaderOperation => ({ kind: 'transfer', to: raft.id });
  return { placer, clock, answers };
}

describe('the vote placer', () => {
  it(
    'plans only every 100 ms while it has no step to take',
    inTabs(async (tabs) => {
      const { placer, clock } = await eagerPlacer(tabs);
      const plan = vi.spyOn(placer, 'plan').mockReturnValue(null);
      for (let turn = 0; turn < 25; turn += 1) {
        placer.onTurn();
        clock.advance(10);
      }
      expect(plan).toHaveBeenCalledTimes(3);
    }),
  );

  it(
    'requests one step at a time, and pauses after a failed step',
    inTabs(async (tabs) => {
      const { placer, clock, answers } = await eagerPlacer(tabs);
      placer.onTurn();
      clock.advance(1000);
      placer.onTurn();
      placer.review();
      expect(answers).toHaveLength(1);

      answers[0]?.({ outcome: 'failed', code: 'not-running', reason: 'This node is paused.' });
      clock.advance(299);
      placer.onTurn();
      expect(answers).toHaveLength(1);
      clock.advance(1);
      placer.onTurn();
      expect(answers).toHaveLength(2);
    }),
  );
});
