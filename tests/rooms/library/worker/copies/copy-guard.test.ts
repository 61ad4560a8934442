import { describe, expect, it, vi } from 'vitest';
import { id } from '../../../../support/core-cluster.ts';
import { GuardedNode, markedLog } from '../../../../support/marked-log.ts';

const heartbeat = (term: number, commitIndex: number) =>
  ({ type: 'heartbeat', from: id('B'), to: id('A'), term, commitIndex, readRound: 0 }) as const;

function isDelivered({ guard }: GuardedNode, link: string, message = heartbeat(2, 0)): boolean {
  const deliver = vi.fn();
  guard.receive(link, message, deliver);
  return deliver.mock.calls.length > 0;
}

describe('the replica guard', () => {
  it.each(['summary', 'greeting'])('buffers up to 1000 messages until the link’s %s arrives too', (last) => {
    const node = new GuardedNode('A', []);
    const deliver = vi.fn();
    const steps = [() => node.hear('b', new GuardedNode('B', [])), () => node.guard.onGreeted('b')];
    if (last === 'summary') steps.reverse();
    node.open('b', 'B');
    steps[0]?.();
    for (let left = 1001; left > 0; left -= 1) node.guard.receive('b', heartbeat(2, 0), deliver);
    expect(deliver).not.toHaveBeenCalled();
    steps[1]?.();
    expect(deliver).toHaveBeenCalledTimes(1000);
    expect(node.guard.maySend('b')).toBe(true);
    expect(node.told).toEqual(['b']);
  });

  it('neither answers nor yields to a summary before the greeting', () => {
    const node = new GuardedNode('A', [[3, 7]]);
    node.open('b', 'B');
    node.hear('b', new GuardedNode('B', [[4, 8], 'write']));
    expect([node.hasWithdrawn, node.told]).toEqual([false, []]);
    node.guard.onGreeted('b');
    expect([node.hasWithdrawn, node.told.includes('b')]).toEqual([true, true]);
  });

  it.each([
    ['write', true],
    [[5, 8], false],
  ] as const)('stops delivering messages after yielding to a log with %s', (step, lacksWrites) => {
    const node = new GuardedNode('A', [[3, 7]]);
    node.meet('own side', 'C', [[3, 7]]);
    node.open('silent', 'D');
    node.meet('b', 'B', [[4, 8], step]);
    const found = { apart: ['own side', 'b'], sources: ['b'], lacksWrites };
    expect(node.guard.status).toEqual({ ...found, isOutdated: true, isForked: false });
    expect([node.hasWithdrawn, isDelivered(node, 'own side')]).toEqual([true, false]);
  });

  it('of a reverted node prefers the newest source replica, and excludes those older than its own', () => {
    const node = new GuardedNode('A', ['write']);
    node.meet('older', 'C', []);
    node.meet('equal', 'D', ['write']);
    node.meet('b', 'B', ['write', 'write']);
    const beats = [heartbeat(2, 4), heartbeat(1, 5), heartbeat(2, 5)];
    expect(beats.map((beat) => isDelivered(node, 'b', beat))).toEqual([true, true, false]);
    expect(node.guard.status).toMatchObject({ sources: ['b', 'equal'], lacksWrites: false });
  });

  it('does not let a heartbeat commit an entry that the leader does not have', () => {
    const node = new GuardedNode('A', [[3, 7]], 3);
    node.meet('b', 'B', [[4, 8]]);
    expect([3, 4].map((index) => isDelivered(node, 'b', heartbeat(4, index)))).toEqual([true, false]);
  });

  it('repeats the comparison without a new message, but only while the logs differ', () => {
    const node = new GuardedNode('A', [[3, 7], 'write'], 3);
    node.meet('c', 'C', []);
    expect(node.clock.pendingTimers).toBe(0);
    node.meet('b', 'B', [[4, 8], 'write']);
    expect(node.guard.status).toBeNull();
    node.raft.commitIndex = 5;
    node.clock.advance(1000);
    expect(node.guard.status).toMatchObject({ isForked: true, apart: ['b'] });
    expect(node.told).toEqual(['c', 'b', 'b']);
    node.guard.onClosed('b');
    expect(node.guard.status).toBeNull();
  });
});

it('a node re-evaluates a peer’s summary after becoming leader in the same term', () => {
  const node = new GuardedNode('A', []);
  node.meet('link', 'B', [[3, 7], 'write']);
  expect(node.hasWithdrawn).toBe(false);
  for (const mark of markedLog([[3, 8]]).entries.slice(-1)) node.raft.log.append(mark);
  node.guard.maySend('link');
  node.clock.advance(0);
  expect(node.hasWithdrawn).toBe(true);
});
