import { expect, it } from 'vitest';
import { Keepers } from '../../../../../src/rooms/library/worker/voters/keepers.ts';
import { Roster } from '../../../../../src/rooms/library/worker/voters/roster.ts';
import type { Request } from '../../../../../src/node/session/session.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

/** A marked learner whose leader is no keeper. The test answers its requests. */
async function markedLearner(tabs: SimTabs) {
  const [, { tab }] = await tabs.gather('ab');
  const { raft } = tab.worker?.replica ?? expect.unreachable();
  const clock = new ManualClock();
  const roster = new Roster(raft.id, clock);
  const requests: Parameters<Request>[] = [];
  const values = { get: () => raft.id };
  const keepers = new Keepers({ clock, raft, roster, values, request: (...given) => requests.push(given) });
  const announce = (member: string, wish: 'stay' | 'yield') =>
    roster.onAnnouncement(member, 'page', { wish, ageMs: 0, stored: [], closed: [], isKeeper: true });
  return { keepers, clock, requests, announce, leader: raft.leader ?? expect.unreachable() };
}

it(
  'the keeper list is written only after a change, one write at a time, with a delay after a failure',
  inTabs(async (tabs) => {
    const { keepers, clock, requests, announce, leader } = await markedLearner(tabs);
    const writesAfter = (delayMs: number): number => {
      clock.advance(delayMs);
      keepers.store();
      return requests.length;
    };
    expect(writesAfter(0)).toBe(0);
    announce(leader, 'stay');
    expect([0, 1500].map(writesAfter)).toEqual([1, 1]);
    requests[0]?.[2]({ outcome: 'failed', code: 'not-running', reason: 'This node is paused.' });
    expect([999, 1].map(writesAfter)).toEqual([1, 2]);
  }),
);

it(
  'a learner may be away for 30 days instead of an hour',
  inTabs(async (tabs) => {
    const { keepers } = await markedLearner(tabs);
    expect(keepers.allowedAbsenceTicks(3600)).toBe(30 * 86_400);
  }),
);
