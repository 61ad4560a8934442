import { expect, it } from 'vitest';
import { HandOverTimeout } from '../../../../../src/rooms/library/worker/voters/hand-over-timeout.ts';
import { id } from '../../../../support/core-cluster.ts';
import { VotingNode } from '../../../../support/voting-node.ts';

class Rig extends VotingNode {
  readonly timeout = new HandOverTimeout(this, 1000, 3000);

  get leftMs(): number {
    return this.timeout.deadline.at - this.clock.now();
  }

  awaits(name: string): boolean {
    return this.timeout.onProgress(id(name), 0);
  }
}

it('a transfer to a lagging member extends a leader’s handover', () => {
  const rig = new Rig('ABC');
  rig.progressOf('C').matchIndex = 0;
  expect(rig.awaits('C')).toBe(true);
  expect(rig.leftMs).toBe(3000);
});

it.each([
  ['a member that has the whole log', 'B'],
  ['a tab that is not a member', 'X'],
])('a transfer to %s does not extend a leader’s handover', (_, name) => {
  const rig = new Rig('ABC');
  expect(rig.awaits(name)).toBe(false);
  expect(rig.leftMs).toBe(1000);
});

it('a leader waits for four catch-up rounds of each member', () => {
  const rig = new Rig('ABC');
  rig.progressOf('B').matchIndex = 0;
  for (let round = 1; round <= 4; round += 1) {
    const endIndex = rig.raft.log.lastIndex;
    expect(rig.awaits('B')).toBe(true);
    rig.append();
    expect(rig.awaits('B')).toBe(true);
    rig.progressOf('B').matchIndex = endIndex;
  }
  expect(rig.awaits('B')).toBe(false);
  expect(rig.awaits('C')).toBe(true);
});

it('a voter waits for its own download until one linearizable read has returned', () => {
  const rig = new Rig('ABC', '', 'B');
  expect(rig.awaits('B')).toBe(true);
  expect(rig.awaits('B')).toBe(true);
  rig.answer('ok');
  expect(rig.awaits('B')).toBe(false);
  expect(rig.operations).toEqual([{ kind: 'read' }]);
});

it('a learner does not wait for its own download', () => {
  expect(new Rig('B', 'A', 'B').awaits('B')).toBe(false);
});
