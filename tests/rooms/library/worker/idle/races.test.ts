import { describe, expect, it, vi } from 'vitest';
import type { PingMessage } from '../../../../../src/core/message.ts';
import type { Raft } from '../../../../../src/core/raft/state.ts';
import { QUIET_MS, type RoundsDeps } from '../../../../../src/rooms/library/worker/idle/idle-rounds.ts';
import { Quiescence } from '../../../../../src/rooms/library/worker/idle/quiescence.ts';
import { WAKE_NONCE } from '../../../../../src/rooms/library/worker/idle/idle-node.ts';
import { command, id } from '../../../../support/core-cluster.ts';
import { idleCluster } from '../../../../support/idle-cluster.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

/** One node's rest on a real core. The test chooses the order of turns and messages, which whole tabs do not allow. */
class Rig {
  readonly cluster = idleCluster();
  readonly clock = new ManualClock();
  readonly sent: PingMessage[] = [];
  readonly values = { changeCount: 0, owners: (): number[] => [] };
  readonly driver = {
    isQuiescent: false,
    isBetweenTurns: true,
    quiesce(): void {
      this.isQuiescent = true;
    },
    noteQuiescence(_ms: number, outcome: string): void {
      this.isQuiescent = outcome === 'complete';
    },
  };
  readonly raft: Raft;
  readonly rest: Quiescence;
  isReachable = true;

  constructor(name: string) {
    const { clock, driver, values } = this;
    this.raft = this.cluster.raft(name);
    this.raft.membership.linked = ['A', 'B', 'C'].filter((other) => other !== name).map(id);
    const pausable = { quiesce: vi.fn(), wake: vi.fn() };
    this.rest = new Quiescence({
      clock,
      driver,
      values,
      raft: this.raft,
      pinger: { ...pausable, ping: vi.fn(), isReachable: () => this.isReachable, typicalMs: () => 0 },
      lease: { ...pausable, id: null, renewNow: (done: () => void) => done(), startTerm: () => vi.fn() },
      send: (message: PingMessage) => this.sent.push(message),
      canQuiesce: () => true,
      isNeeded: () => false,
    } as unknown as RoundsDeps);
    this.rest.onTurn();
  }

  turnAfter(ms: number): void {
    this.clock.advance(ms);
    this.rest.onTurn();
  }

  /** A ping of the leader arrives. Index 0 asks the node to prepare. */
  ping(nonce: number, index: number): void {
    const { id: to, term } = this.raft;
    this.rest.receive({ type: 'ping', from: id('A'), to, nonce, rest: { term, index, lease: 0 } });
    this.clock.settle();
  }

  /** The followers respond to the pings so far. */
  respond(): void {
    for (const ping of this.sent.splice(0))
      this.rest.receive({ ...ping, type: 'pong', from: ping.to, to: ping.from });
    this.clock.settle();
  }

  /** A call of this node waits for a response that does not come. */
  read(name: string): void {
    this.cluster.isolate(name);
    this.cluster.request(name, { kind: 'read' });
  }
}

describe('a leader', () => {
  it('prepares to quiesce after exactly five idle seconds', () => {
    const rig = new Rig('A');
    rig.turnAfter(4999);
    expect(rig.sent).toEqual([]);
    rig.turnAfter(1);
    expect(rig.sent.map(({ to }) => to)).toEqual([id('B'), id('C')]);
  });

  it('counts a write and a read in the same turn as activity', () => {
    const rig = new Rig('A');
    rig.values.changeCount += 1;
    rig.read('A');
    rig.turnAfter(QUIET_MS);
    expect(rig.sent).toEqual([]);
  });

  it.each([
    [1500, true],
    [1501, false],
  ])('quiesces only if its members prepare in time (after %i ms: %s)', (tookMs, rests) => {
    const rig = new Rig('A');
    rig.turnAfter(QUIET_MS);
    rig.clock.advance(tookMs);
    rig.respond();
    expect(rig.driver.isQuiescent).toBe(rests);
  });

  it('prepares to quiesce again if its pings were lost', () => {
    const rig = new Rig('A');
    rig.turnAfter(QUIET_MS);
    rig.sent.length = 0;
    rig.turnAfter(1501);
    rig.turnAfter(QUIET_MS);
    rig.respond();
    expect(rig.driver.isQuiescent).toBe(true);
  });

  it.each<[string, (rig: Rig) => unknown]>([
    ['an input is waiting to be processed', ({ driver }) => (driver.isBetweenTurns = false)],
    ['a read is in flight', (rig) => rig.read('A')],
    ['a key belongs to a lease that no member has reported', ({ values }) => (values.owners = () => [7])],
    [
      'a follower lacks an entry',
      ({ cluster }) => {
        cluster.isolate('C');
        cluster.request('A', command(2));
        cluster.tick(2);
      },
    ],
  ])('starts no idle ping round while %s', (_, disturb) => {
    const rig = new Rig('A');
    rig.turnAfter(QUIET_MS);
    disturb(rig);
    rig.respond();
    expect(rig.sent).toEqual([]);
  });
});

describe('a follower', () => {
  function resting(): Rig {
    const rig = new Rig('B');
    rig.ping(1, 0);
    rig.ping(2, rig.raft.appliedIndex);
    expect(rig.driver.isQuiescent).toBe(true);
    rig.sent.length = 0;
    return rig;
  }

  it.each<[string, (rig: Rig) => unknown, number, number]>([
    ['an input is waiting to be processed', ({ driver }) => (driver.isBetweenTurns = false), 0, 0],
    ['a read is in flight', (rig) => rig.read('B'), 0, 0],
    ['it has missed a round', () => undefined, 1, 0],
    ['it lacks an entry', () => undefined, 0, 1],
  ])(
    'rejects an idle ping round and wakes its leader immediately if %s',
    (_, disturb, missedRounds, missedEntries) => {
      const rig = new Rig('B');
      rig.ping(1, 0);
      disturb(rig);
      rig.ping(2 + missedRounds, rig.raft.appliedIndex + missedEntries);
      expect(rig.driver.isQuiescent).toBe(false);
      expect(rig.sent.slice(1)).toEqual([{ type: 'ping', from: id('B'), to: id('A'), nonce: WAKE_NONCE }]);
    },
  );

  it.each([
    ['rests on', 'reachable'],
    ['wakes', 'silent'],
  ])('wakes on an ordinary ping only from a previously silent member (%s: %s)', (reaction, state) => {
    const rig = resting();
    rig.isReachable = state === 'reachable';
    rig.rest.receive({ type: 'ping', from: id('C'), to: id('B'), nonce: 7 });
    expect(rig.driver.isQuiescent).toBe(reaction === 'rests on');
  });

  it('that closes leaves quiescence, cancels its timers and ignores later pings', () => {
    const rig = resting();
    rig.rest.close();
    expect([rig.driver.isQuiescent, rig.clock.pendingTimers]).toEqual([false, 0]);
    rig.ping(3, 0);
    expect(rig.sent).toEqual([]);
  });
});
