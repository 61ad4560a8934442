import { describe, expect, it, vi } from 'vitest';
import { VotePlacer } from '../../../../../src/rooms/library/worker/voters/vote-placer.ts';
import { configuration, id, nameOf } from '../../../../support/core-cluster.ts';
import { ids, VotingNode } from '../../../../support/voting-node.ts';

class Rig extends VotingNode {
  readonly placer = new VotePlacer(this);

  get ranking(): string {
    return this.placer
      .members(this.raft.leadership)
      .map((member) => nameOf(member.id))
      .join('');
  }

  placed(name: string) {
    return (
      this.placer.members(this.raft.leadership).find((member) => member.id === id(name)) ??
      expect.unreachable()
    );
  }

  attendanceAfter(silentMs: number): string {
    this.setSilence('B', silentMs);
    return this.placed('B').attendance;
  }

  turnAfter(ms: number): void {
    this.clock.advance(ms);
    this.placer.onTurn();
  }
}

const change = (kind: string, names: string) => ({
  kind: 'change',
  changes: ids(names).map((member) => ({ kind, id: member })),
});

describe('a member’s attendance', () => {
  it.each([
    ['here', 500],
    ['quiet', 550],
    ['quiet', 1950],
    ['silent', 2000],
    ['silent', 7950],
    ['gone', 8000],
  ])('is %s after %i ms without a response', (expected, silentMs) => {
    expect(new Rig('ABC').attendanceAfter(silentMs)).toBe(expected);
  });

  it.each([
    ['quiet', 2950],
    ['silent', 3000],
    ['silent', 8950],
    ['gone', 9000],
  ])('is %s after %i ms if latency has added a second to the election timeout', (expected, silentMs) => {
    const rig = new Rig('ABC');
    rig.raft.election.timeoutRange = [20, 40];
    expect(rig.attendanceAfter(silentMs)).toBe(expected);
  });

  it('is gone as soon as its tab has closed', () => {
    const rig = new Rig('ABC');
    rig.roster.onGoodbye(id('B'), 'page');
    expect(rig.attendanceAfter(0)).toBe('gone');
  });

  it('is quiet as soon as it is unreachable', () => {
    const rig = new Rig('ABC');
    rig.unreachable = 'B';
    expect(rig.attendanceAfter(0)).toBe('quiet');
  });

  it('is quiet until the leader replicates to it', () => {
    const rig = new Rig('ABC');
    rig.reconfigure('ABC', 'D');
    expect(rig.placed('D').attendance).toBe('quiet');
  });

  it.each([
    ['quiet', 1999],
    ['silent', 2000],
    ['silent', 60_000],
    ['silent', null],
  ])('is %s for a new leader whose pings have gone unanswered for %s ms', (expected, silentMs) => {
    const rig = new Rig('ABC');
    rig.progressOf('B').matchIndex = 0;
    rig.pinger.silentMs = () => silentMs;
    expect(rig.attendanceAfter(0)).toBe(expected);
  });

  it('does not depend on the age of its last pong once it has responded to the leader', () => {
    const rig = new Rig('ABC');
    rig.pinger.silentMs = () => 60_000;
    expect(rig.attendanceAfter(0)).toBe('here');
  });

  it('depends only on pings in a follower', () => {
    const rig = new Rig('ABC', '', 'B');
    rig.unreachable = 'C';
    expect(rig.placed('B').attendance).toBe('here');
    expect(rig.placed('C').attendance).toBe('gone');
  });

  it('is quiet instead of silent for a minute after a silent page has returned', () => {
    const rig = new Rig('ABC');
    rig.attendanceAfter(2000);
    rig.attendanceAfter(0);
    rig.clock.advance(59_999);
    expect(rig.attendanceAfter(2000)).toBe('quiet');
    rig.clock.advance(1);
    expect(rig.attendanceAfter(2000)).toBe('silent');
  });
});

describe('the ranking of members', () => {
  it('prefers older tabs', () => {
    const rig = new Rig('ABC');
    rig.announce('B', { ageMs: 100 });
    rig.announce('C', { ageMs: 200 });
    expect(rig.ranking).toBe('CBA');
  });

  it.each([
    ['BAC', 300],
    ['ACB', 301],
  ])('is %s if the oldest tab, B, has a round trip of %i ms', (expected, ms) => {
    const rig = new Rig('ABC');
    rig.announce('B', { ageMs: 100 });
    rig.roundTripsMs.set('B', ms);
    expect(rig.ranking).toBe(expected);
  });

  it('prefers a slow member to one that keeps disconnecting', () => {
    const rig = new Rig('ABC');
    rig.roundTripsMs.set('C', 1000);
    for (const silentMs of [2000, 0, 2000, 0]) rig.attendanceAfter(silentMs);
    expect(rig.ranking).toBe('ACB');
  });
});

describe('a leader with two learners', () => {
  it('promotes both in one change, without holding back writes', () => {
    const rig = new Rig('A', 'BC');
    expect(rig.placer.hasStep).toBe(true);
    rig.turnAfter(0);
    expect(rig.requests).toMatchObject([{ operation: change('promote', 'BC'), timeout: 2000 }]);
    expect(rig.holdsWrites).toBe(false);
  });

  it.each<[string, (rig: Rig) => unknown]>([
    ['before its own announcement', (rig) => rig.roster.onDisconnected(id('A'), 'page')],
    ['before a learner’s announcement', (rig) => rig.roster.onDisconnected(id('B'), 'page')],
    ['while one is catching up', (rig) => (rig.progressOf('B').isCaughtUp = false)],
    ['while one does not keep up with writes', (rig) => (rig.lagging = 'B')],
    ['if they share a browser', (rig) => rig.announce('B', { stored: ids('BC') })],
    ['if it is the only keeper', (rig) => (rig.keepers.list = () => ids('A'))],
    ['before it has committed an entry of its term', (rig) => (rig.raft.term = 2)],
    ['before it has applied an entry of its term', (rig) => (rig.raft.appliedIndex = 0)],
    ['during another change', (rig) => rig.reconfigure('A', 'BC', configuration('AB'))],
    ['during a leadership transfer', (rig) => (rig.raft.transfer = {} as never)],
    ['after it has stepped down', (rig) => rig.setLeader(null)],
  ])('promotes neither %s', (_, arrange) => {
    const rig = new Rig('A', 'BC');
    arrange(rig);
    rig.turnAfter(0);
    expect(rig.operations).toEqual([]);
  });

  it('counts itself as the leader, and as caught up', () => {
    expect(new Rig('A', 'BC').placed('A')).toMatchObject({ isLeader: true, isCaughtUp: true });
  });

  it('takes the next step immediately after a success', () => {
    const rig = new Rig('A', 'BC');
    rig.turnAfter(0);
    rig.answer('ok');
    rig.turnAfter(0);
    expect(rig.requests).toHaveLength(2);
  });

  it('skips the pause between checks when it is asked for a review', () => {
    const rig = new Rig('A', 'BC');
    rig.lagging = 'B';
    rig.turnAfter(0);
    rig.lagging = '';
    rig.placer.review();
    expect(rig.requests).toHaveLength(1);
  });

  it('stores the keeper list when it checks the voters', () => {
    const rig = new Rig('A', 'BC');
    const store = vi.spyOn(rig.keepers, 'store');
    rig.turnAfter(0);
    expect(store).toHaveBeenCalledOnce();
  });
});

describe('a leader that has lost a voter of a dynamic quorum', () => {
  function withNewLearner(ageMs: number, learners = 'D'): Rig {
    const rig = new Rig('ABC', learners);
    rig.quorum = 'dynamic';
    rig.roster.onGoodbye(id('C'), 'page');
    Object.assign(rig.progressOf('D'), { isCaughtUp: false, sinceTick: rig.raft.ticks - ageMs / 50 });
    return rig;
  }

  it('waits 1.5 seconds for a new learner before it reduces the number of voters', () => {
    expect(withNewLearner(1450).placer.hasStep).toBe(false);
    expect(withNewLearner(1500).placer.hasStep).toBe(true);
  });

  it('waits longer on a slow network', () => {
    const rig = withNewLearner(2450);
    rig.raft.election.timeoutRange = [20, 40];
    expect(rig.placer.hasStep).toBe(false);
  });

  it('does not wait for an unreachable learner', () => {
    const rig = withNewLearner(0);
    rig.unreachable = 'D';
    expect(rig.placer.hasStep).toBe(true);
  });

  it('does not wait for a caught-up learner that is closing', () => {
    const rig = withNewLearner(0);
    rig.progressOf('D').isCaughtUp = true;
    rig.announce('D', { wish: 'yield' });
    expect(rig.placer.hasStep).toBe(true);
  });

  it('does not wait for a voter that is catching up', () => {
    const rig = withNewLearner(1500);
    Object.assign(rig.progressOf('B'), { isCaughtUp: false, sinceTick: rig.raft.ticks });
    expect(rig.placer.hasStep).toBe(true);
  });

  it('does not wait if another learner can take the vote', () => {
    expect(withNewLearner(0, 'DE').placer.hasStep).toBe(true);
  });
});

describe('a closed tab’s member', () => {
  it('is removed after 15 seconds if its browser has another open tab', () => {
    const rig = new Rig('A', 'B');
    rig.announce('A', { closed: ids('B') });
    rig.clock.advance(14_999);
    expect(rig.placer.hasStep).toBe(false);
    rig.turnAfter(1);
    expect(rig.operations).toEqual([change('remove', 'B')]);
  });

  it('stays if it has its browser’s only replica', () => {
    const rig = new Rig('A', 'B');
    rig.roster.onGoodbye(id('B'), 'page');
    rig.turnAfter(15_000);
    expect(rig.operations).toEqual([]);
  });

  it('stays while it votes', () => {
    const rig = new Rig('ABC');
    rig.announce('A', { closed: ids('B') });
    rig.turnAfter(15_000);
    expect(rig.operations).toEqual([]);
  });
});

describe('a leader that gives up its vote', () => {
  /** The successor, B, lacks the last entry. */
  function draining(): Rig {
    const rig = new Rig('A', 'B');
    rig.announce('A', { wish: 'leave' });
    rig.append();
    rig.turnAfter(0);
    return rig;
  }

  it('requests the change as soon as its successor has the whole log', () => {
    const rig = draining();
    expect(rig.operations).toEqual([]);
    rig.progressOf('B').matchIndex = 2;
    rig.turnAfter(0);
    expect(rig.operations).toMatchObject([{ changes: [{ kind: 'demote' }, { kind: 'promote' }] }]);
  });

  it('holds back writes until the change has a result', () => {
    const rig = draining();
    expect(rig.holdsWrites).toBe(true);
    rig.progressOf('B').matchIndex = 2;
    rig.turnAfter(0);
    rig.turnAfter(10);
    expect(rig.holdsWrites).toBe(true);
    rig.answer('failed');
    expect(rig.holdsWrites).toBe(false);
  });

  it('waits for admitted writes to reach its log', () => {
    const rig = draining();
    rig.progressOf('B').matchIndex = 2;
    rig.driver.isBetweenTurns = false;
    rig.turnAfter(0);
    expect(rig.operations).toEqual([]);
  });

  it.each([
    [2000, null],
    [2600, 200],
  ])('holds back writes for at most %i ms if the round trip is %s', (limitMs, roundTripMs) => {
    const rig = draining();
    if (roundTripMs !== null) rig.roundTripsMs.set('B', roundTripMs);
    rig.turnAfter(limitMs - 1);
    expect(rig.holdsWrites).toBe(true);
    rig.turnAfter(1);
    expect(rig.holdsWrites).toBe(false);
    expect(rig.operations).toEqual([]);
  });

  it('admits writes for 100 ms before it holds them back again', () => {
    const rig = draining();
    rig.turnAfter(2000);
    rig.turnAfter(99);
    expect(rig.holdsWrites).toBe(false);
    rig.turnAfter(1);
    expect(rig.holdsWrites).toBe(true);
  });

  it('admits writes while most of its successors lag', () => {
    const rig = new Rig('ABC', 'D');
    rig.announce('A', { wish: 'leave' });
    rig.append();
    rig.lagging = 'BC';
    rig.turnAfter(0);
    expect(rig.holdsWrites).toBe(false);
  });

  it('admits writes when it steps down, and restarts the limit when it leads again', () => {
    const rig = draining();
    rig.setLeader(null);
    rig.turnAfter(0);
    expect(rig.holdsWrites).toBe(false);
    rig.setLeader('A');
    rig.turnAfter(5000);
    expect(rig.holdsWrites).toBe(true);
  });
});
