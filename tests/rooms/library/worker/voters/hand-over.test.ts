import { describe, expect, it, vi } from 'vitest';
import { HandOver } from '../../../../../src/rooms/library/worker/voters/hand-over.ts';
import { VotePlacer } from '../../../../../src/rooms/library/worker/voters/vote-placer.ts';
import { TransferProgress } from '../../../../../src/shared/base/deadline.ts';
import { configuration, id } from '../../../../support/core-cluster.ts';
import { ids, VotingNode, watch } from '../../../../support/voting-node.ts';

const REMOVAL = { kind: 'change', changes: [{ kind: 'remove', id: id('A') }] };

class Rig extends VotingNode {
  stoppedCopies: string[] = [];
  readonly handOver = new HandOver(this, new VotePlacer(this), {
    stopped: () => this.stoppedCopies,
    lock: () => Promise.resolve(this.stoppedCopies),
  });

  start(wish: 'yield' | 'leave', timeoutMs = 2000) {
    this.announce('A', { wish });
    return watch<unknown>(this.handOver[wish](new TransferProgress(this.clock).timeout(timeoutMs)));
  }

  async waitsToClose(): Promise<boolean> {
    const closing = this.start('yield');
    if (this.requests.length > 0) this.answer('ok');
    await this.pass(0);
    return closing.result === 'pending';
  }

  async resultOfLeaving(): Promise<unknown> {
    const leaving = this.start('leave');
    await this.pass(0);
    for (const { answer } of this.pings) answer(1);
    await this.pass(10);
    return leaving.result;
  }
}

describe('a closing tab', () => {
  it('first reads from the leader, within a quarter of its time', async () => {
    const rig = new Rig('B', 'A', 'B');
    const closing = rig.start('yield');
    await rig.pass(100);
    expect(rig.requests).toMatchObject([{ operation: { kind: 'read' }, timeout: 500 }]);
    expect(closing.result).toBe('pending');
  });

  it.each(['A', null])('makes no read if the leader is %s', (leader) => {
    const rig = new Rig('ABC', '', leader);
    rig.start('yield');
    expect(rig.operations).toEqual([]);
  });

  it.each([
    ['a learner can take its vote', 'ABC', 'D', 'B'],
    ['a learner can take its vote after an election', 'ABC', 'D', null],
    ['another voter can take its leadership', 'ABC', '', 'A'],
  ])('waits if %s', async (_, voters, learners, leader) => {
    expect(await new Rig(voters, learners, leader).waitsToClose()).toBe(true);
  });

  it.each([
    ['is a learner', 'B', 'A', 'B'],
    ['follows, and no learner can take its vote', 'ABC', '', 'B'],
    ['is alone', 'A', '', 'A'],
  ])('does not wait if it %s', async (_, voters, learners, leader) => {
    expect(await new Rig(voters, learners, leader).waitsToClose()).toBe(false);
  });

  it('does not wait for the leader to hand over its own leadership', async () => {
    const rig = new Rig('ABC', '', 'B');
    rig.announce('B', { wish: 'yield' });
    expect(await rig.waitsToClose()).toBe(false);
  });

  it.each([
    ['C', true],
    ['BC', false],
  ])('waits only while it reaches a quorum (unreachable: %s)', async (unreachable, waits) => {
    const rig = new Rig('ABC', 'DEF', 'B');
    rig.unreachable = unreachable;
    expect(await rig.waitsToClose()).toBe(waits);
  });

  it('waits for its leadership transfer to end', async () => {
    const rig = new Rig('ABC', '', null);
    rig.raft.transfer = {} as never;
    expect(await rig.waitsToClose()).toBe(true);
  });

  it('waits for a joint configuration to end', async () => {
    const rig = new Rig('B', 'A', 'B');
    rig.reconfigure('C', 'AB', configuration('B'));
    rig.commit();
    expect(await rig.waitsToClose()).toBe(true);
  });

  it('stops waiting once its demotion is committed', async () => {
    const rig = new Rig('ABC', 'D');
    const closing = rig.start('yield');
    rig.reconfigure('BCD', 'A');
    await rig.pass(20);
    expect(closing.result).toBe('pending');
    rig.commit();
    await rig.pass(10);
    expect(closing.result).toBeUndefined();
  });

  it('stops waiting at its deadline', async () => {
    const rig = new Rig('ABC', 'D');
    const closing = rig.start('yield', 100);
    await rig.pass(90);
    expect(closing.result).toBe('pending');
    await rig.pass(10);
    expect(closing.result).toBeUndefined();
  });
});

describe('a closing voter whose successor has disconnected', () => {
  function disconnected(leader: string | null = 'A'): Rig {
    const rig = new Rig('A', 'B', leader);
    rig.quorum = 'dynamic';
    rig.unreachable = 'B';
    rig.roster.onDisconnected(id('B'), 'page');
    return rig;
  }

  it('does not wait if there was no transfer', async () => {
    expect(await disconnected().waitsToClose()).toBe(false);
  });

  it('waits until ten seconds after the transfer’s last progress', async () => {
    const rig = disconnected();
    rig.handOver.onProgress(id('B'));
    rig.clock.advance(9999);
    expect(await rig.waitsToClose()).toBe(true);
    rig.clock.advance(1);
    expect(await rig.waitsToClose()).toBe(false);
  });

  it('does not wait for a tab that has closed', async () => {
    const rig = disconnected();
    rig.handOver.onProgress(id('B'));
    rig.roster.onGoodbye(id('B'), 'page');
    expect(await rig.waitsToClose()).toBe(false);
  });

  it('ignores transfers from the time when it did not lead', async () => {
    const rig = disconnected(null);
    rig.handOver.onProgress(id('B'));
    rig.setLeader('A');
    expect(await rig.waitsToClose()).toBe(false);
  });
});

describe('a leaving learner', () => {
  it.each([
    [500, 2000],
    [300, 300],
  ])('gives its removal %i ms if it has %i ms left', (timeout, leftMs) => {
    const rig = new Rig('B', 'A', 'B');
    rig.start('leave', leftMs);
    expect(rig.requests).toMatchObject([{ operation: REMOVAL, timeout }]);
  });

  it.each<[string, (rig: Rig) => unknown]>([
    ['the leader responds', (rig) => rig.answer('ok')],
    ['it learns of its removal without a response', (rig) => (rig.raft.membership.isRemoved = true)],
  ])('is removed when %s', async (_, finish) => {
    const rig = new Rig('B', 'A', 'B');
    const leaving = rig.start('leave');
    await rig.pass(50);
    expect(leaving.result).toBe('pending');
    finish(rig);
    await rig.pass(10);
    expect(leaving.result).toBe('removed');
  });

  it('that was promoted meanwhile waits for the end of the joint configuration', async () => {
    const rig = new Rig('B', 'A', 'B');
    const leaving = rig.start('leave');
    rig.reconfigure('BC', '', configuration('ABC'));
    rig.answer('ok');
    await rig.pass(200);
    expect(leaving.result).toBe('pending');
    rig.raft.membership.isRemoved = true;
    await rig.pass(10);
    expect(leaving.result).toBe('removed');
  });

  it('retries a rejected removal after 100 ms', async () => {
    const rig = new Rig('B', 'A', 'B');
    rig.start('leave');
    rig.answer('failed');
    await rig.pass(100);
    expect(rig.requests).toHaveLength(1);
    await rig.pass(10);
    expect(rig.requests).toHaveLength(2);
  });

  it.each(['failed', 'unknown'] as const)(
    'reports %s at its deadline if that was the first attempt’s outcome',
    async (outcome) => {
      const rig = new Rig('B', 'A', 'B');
      const leaving = rig.start('leave', 220);
      rig.answer(outcome);
      await rig.pass(110);
      rig.answer('failed');
      await rig.pass(110);
      expect(leaving.result).toBe(outcome);
    },
  );

  it('requests its removal as soon as there is a leader', async () => {
    const rig = new Rig('B', 'A', null);
    rig.start('leave');
    expect(rig.operations).toEqual([]);
    rig.setLeader('B');
    await rig.pass(10);
    expect(rig.operations).toEqual([REMOVAL]);
  });

  it('first takes its browser’s closed members off the keeper list', async () => {
    const rig = new Rig('B', 'A', 'B');
    const store = vi.spyOn(rig.keepers, 'store');
    rig.keepers.listsStaleCopy = true;
    rig.start('leave');
    expect(rig.operations).toEqual([]);
    rig.keepers.listsStaleCopy = false;
    await rig.pass(10);
    expect(store).toHaveBeenCalledOnce();
    expect(rig.operations).toEqual([REMOVAL]);
  });
});

describe('a leaving tab whose browser has a stopped copy', () => {
  function withCopy(leader: string | null = 'B'): Rig {
    const rig = new Rig('B', 'A', leader);
    rig.stoppedCopies = ['stopped'];
    return rig;
  }

  it.each([
    ['ok', ['stopped']],
    ['unknown', []],
  ] as const)('reads once before it requests its removal: %s', async (outcome, checked) => {
    const rig = withCopy();
    rig.start('leave');
    await rig.pass(100);
    expect(rig.operations).toEqual([{ kind: 'read' }]);
    expect(rig.handOver.checkedCopies).toEqual([]);
    rig.stoppedCopies = ['stopped', 'stopped during the read'];
    rig.answer(outcome);
    await rig.pass(0);
    expect(rig.operations.at(-1)).toEqual(REMOVAL);
    expect(rig.handOver.checkedCopies).toEqual(checked);
    // Only the wait for the removal still has a timer.
    expect(rig.clock.pendingTimers).toBe(1);
  });

  it('saves its read until it has a leader', async () => {
    const rig = withCopy(null);
    rig.start('leave');
    await rig.pass(100);
    expect(rig.operations).toEqual([]);
  });

  it('waits a quarter of its time for the read, but accepts a later response', async () => {
    const rig = withCopy();
    rig.start('leave');
    await rig.pass(490);
    expect(rig.operations).toEqual([{ kind: 'read' }]);
    await rig.pass(10);
    expect(rig.operations).toEqual([{ kind: 'read' }, REMOVAL]);
    rig.requests[0]?.onResult({ outcome: 'ok', index: 1, term: 1, value: new Uint8Array() });
    expect(rig.handOver.checkedCopies).toEqual(['stopped']);
  });

  it('leaves at once as an observer', async () => {
    const rig = withCopy();
    rig.raft.observers.parent = {} as never;
    expect([await rig.resultOfLeaving(), rig.operations]).toEqual(['removed', []]);
  });
});

it('a leaving observer needs no removal', async () => {
  const rig = new Rig('B', '', 'B');
  rig.raft.observers.parent = {} as never;
  expect(await rig.resultOfLeaving()).toBe('removed');
});

describe('a leaving voter', () => {
  it('requests its removal only after its demotion', async () => {
    const rig = new Rig('ABC', '', 'B');
    rig.start('leave');
    expect(rig.operations).toEqual([]);
    rig.reconfigure('B', 'AC');
    await rig.pass(10);
    expect(rig.operations).toEqual([REMOVAL]);
  });

  it.each<[string, (rig: Rig) => void]>([
    ['is in its own browser', (rig) => rig.announce('B', { stored: ids('AB') })],
    ['has just tried to leave too', (rig) => rig.announce('B', { wish: 'leave' })],
  ])('is the last member if the only learner is unreachable and %s', async (_, arrange) => {
    const rig = new Rig('A', 'B');
    rig.unreachable = 'B';
    rig.raft.membership.linked = ids('B');
    arrange(rig);
    expect(await rig.resultOfLeaving()).toBe('alone');
  });

  it.each([
    ['a reachable learner in its browser', 'A', 'B', ''],
    ['an unreachable voter in its browser', 'AB', '', 'B'],
    ['an unreachable learner in another browser', 'A', 'BC', 'BC'],
  ])('is not the last member if there is %s', async (_, voters, learners, unreachable) => {
    const rig = new Rig(voters, learners);
    rig.announce('B', { stored: ids('AB') });
    rig.unreachable = unreachable;
    expect(await rig.resultOfLeaving()).toBe('pending');
  });

  it('is not the last member during a joint configuration', async () => {
    const rig = new Rig('A');
    rig.reconfigure('A', '', configuration('A'));
    expect(await rig.resultOfLeaving()).toBe('pending');
  });

  it('keeps running for a leaving tab that may not know of its removal', async () => {
    const rig = new Rig('A');
    rig.raft.membership.linked = ids('BC');
    rig.announce('B', { wish: 'leave' });
    expect(await rig.resultOfLeaving()).toBe('pending');
  });
});

it('the last member closes only after each reachable peer has answered a ping or disconnected', async () => {
  const rig = new Rig('A');
  rig.raft.membership.linked = ids('BCD');
  rig.unreachable = 'D';
  const leaving = rig.start('leave');
  expect(rig.pings).toMatchObject([
    { name: 'B', timeoutMs: 500 },
    { name: 'C', timeoutMs: 500 },
  ]);
  rig.pings[0]?.answer(1);
  await rig.pass(50);
  expect(leaving.result).toBe('pending');
  rig.raft.membership.linked = ids('BD');
  await rig.pass(10);
  expect(leaving.result).toBe('alone');
});
