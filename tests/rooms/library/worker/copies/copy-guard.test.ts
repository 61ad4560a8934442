import { describe, expect, it, vi } from 'vitest';
import type { Message } from '../../../../../src/core/message.ts';
import { id } from '../../../../support/core-cluster.ts';
import { GuardedNode, markedLog, type Step } from '../../../../support/marked-log.ts';

const heartbeat = (term: number, commitIndex: number) =>
  ({ type: 'heartbeat', from: id('B'), to: id('A'), term, commitIndex, readRound: 0 }) as const;

function isDelivered({ guard }: GuardedNode, link: string, message: Message = heartbeat(2, 0)): boolean {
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

describe('a node with a result whose entry it lacks', () => {
  const result = (index: number, term = 3, value = Uint8Array.of(1), sendersTerm = term): Message => ({
    type: 'forwardResponse',
    from: id('B'),
    to: id('A'),
    term: sendersTerm,
    request: 1,
    attempt: 1,
    result: { outcome: 'ok', index, term, value },
  });

  /** The sender's log has the mark of term 3 at index 4, and writes at 5 and 6. */
  function answered(...results: Message[]): GuardedNode {
    const node = new GuardedNode('A', []);
    node.meet('b', 'B', [[3, 7], 'write', 'write']);
    for (const each of results) expect(isDelivered(node, 'b', each)).toBe(true);
    return node;
  }

  it.each<[string, Step[], number, boolean]>([
    ['lags', [], 3, true],
    ['continues after the entry', [[3, 7], 'write', [4, 8]], 6, true],
    ['has an uncommitted entry of an earlier term', ['write'], 3, true],
    ['has another leader in that term', [[3, 8]], 3, false],
    [
      'has a later leader before the entry',
      [
        [3, 7],
        [4, 8],
      ],
      4,
      false,
    ],
  ])('compares a peer that %s', (_, steps, commitIndex, isHeard) => {
    const node = answered(result(5));
    node.meet('c', 'C', steps, commitIndex);
    expect([isDelivered(node, 'c'), node.hasWithdrawn]).toEqual([isHeard, !isHeard]);
    expect(node.guard.status?.sources).toEqual(isHeard ? undefined : expect.arrayContaining(['c']));
  });

  it.each([
    [5, 6],
    [6, 5],
  ])('compares up to the latest of the results %i and %i', (first, second) => {
    const node = answered(result(first), result(second));
    node.meet('c', 'C', [[3, 7], 'write', [4, 8]]);
    expect(isDelivered(node, 'c')).toBe(false);
  });

  it('compares until it has committed that entry', () => {
    const node = new GuardedNode('A', [[3, 7]]);
    node.meet('b', 'B', [[3, 7], 'write']);
    isDelivered(node, 'b', result(5));
    node.meet(
      'c',
      'C',
      [
        [3, 7],
        [4, 8],
      ],
      4,
    );
    expect(isDelivered(node, 'c')).toBe(false);
  });

  it('takes the result as proof that its entry is committed, even if the sender has a later mark', () => {
    const node = new GuardedNode('A', []);
    node.meet('b', 'B', [[3, 7], 'write', [4, 7]], 3);
    isDelivered(node, 'b', result(5, 3, Uint8Array.of(1), 4));
    node.meet('later', 'C', [[3, 7], 'write', [5, 8]]);
    node.meet('other', 'D', [[5, 8]], 3);
    expect(['later', 'other'].map((link) => isDelivered(node, link))).toEqual([true, false]);
  });

  it('hears a leader that was deposed before the entry was committed', () => {
    const node = answered(result(5, 3, Uint8Array.of(1), 5));
    node.meet('c', 'C', [[4, 8]], 3);
    expect(isDelivered(node, 'c')).toBe(true);
  });

  it('ignores the result of a leadership transfer', () => {
    const node = answered(result(5, 3, new Uint8Array()));
    node.meet('c', 'C', [[4, 8]]);
    expect(isDelivered(node, 'c')).toBe(true);
  });

  it('learns nothing from a parent that lacks the mark of the result’s term', () => {
    const node = new GuardedNode('A', []);
    node.meet('parent', 'B', [[4, 7]], 3);
    node.meet('c', 'C', [[3, 8], 'write', [5, 9]]);
    expect([5, 3].map((term) => isDelivered(node, 'parent', result(6, term)))).toEqual([false, true]);
    expect(isDelivered(node, 'c')).toBe(true);
  });
});
