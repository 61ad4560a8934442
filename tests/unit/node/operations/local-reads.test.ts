import { expect, it, vi } from 'vitest';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { LocalReads, type Fallback, type NewerData } from '../../../../src/node/operations/local-reads.ts';
import type { Replica } from '../../../../src/node/replica/replica.ts';

const FALLBACK: Fallback = { values: new KeyValueMachine(), index: 10, markAt: () => 7, isForRejoin: false };

function rig(newer: Partial<NewerData> = {}, shownIndex = 0) {
  const raft = { appliedIndex: 5, leader: null as string | null };
  const node = { isJoining: false, mark: 7 as number | undefined };
  const reads: ((result: { outcome: string }) => void)[] = [];
  const timers: (() => void)[] = [];
  const driver = {
    stoppedReason: null as string | null,
    request: (read: unknown, timeoutMs: number, onResult: (typeof reads)[0]) => {
      expect([read, timeoutMs]).toEqual([{ kind: 'read' }, 30_000]);
      reads.push(onResult);
    },
  };
  const onChange = vi.fn();
  const local = new LocalReads(
    {
      ...({ raft, driver } as unknown as Replica),
      clock: {
        after: (delayMs, callback) => {
          expect(delayMs).toBe(100);
          timers.push(callback);
          return () => undefined;
        },
      },
      shownIndex,
      markAt: () => node.mark,
      isJoining: () => node.isJoining,
      onChange,
    },
    { index: 10, isUnbounded: false, fallback: FALLBACK, ...newer },
  );
  const sourceAfterTurn = (): string => {
    local.onTurn();
    if (local.fallback !== null) return 'fallback';
    return local.isBehind ? 'leader' : 'own';
  };
  return { raft, node, driver, reads, timers, onChange, sourceAfterTurn };
}

it('local reads use the fallback replica until the node has applied that replica’s index', () => {
  const { raft, sourceAfterTurn } = rig();
  raft.appliedIndex = 9;
  expect(sourceAfterTurn()).toBe('fallback');
  raft.appliedIndex = 10;
  expect(sourceAfterTurn()).toBe('own');
});

it('a fallback is not used if the tab has shown newer data', () => {
  expect([rig({}, 10).sourceAfterTurn(), rig({}, 11).sourceAfterTurn()]).toEqual(['fallback', 'leader']);
});

it('a node waits until it has joined if another replica has an unknown position', () => {
  const { node, sourceAfterTurn } = rig({ index: 0, isUnbounded: true, fallback: null });
  node.isJoining = true;
  expect(sourceAfterTurn()).toBe('leader');
  node.isJoining = false;
  expect(sourceAfterTurn()).toBe('own');
});

it('a member does not show the other side of a fork', () => {
  const { node, sourceAfterTurn } = rig();
  node.mark = undefined;
  expect(sourceAfterTurn()).toBe('fallback');
  node.mark = 8;
  node.isJoining = true;
  expect(sourceAfterTurn()).toBe('leader');
  node.isJoining = false;
  expect(sourceAfterTurn()).toBe('own');
});

it('a successful linearizable read disables the fallback replica, even if the room is behind it', () => {
  const { raft, reads, timers, onChange, sourceAfterTurn } = rig();
  expect([sourceAfterTurn(), reads.length]).toEqual(['fallback', 0]);
  raft.leader = 'A';
  expect([sourceAfterTurn(), sourceAfterTurn(), reads.length]).toEqual(['fallback', 'fallback', 1]);

  reads.pop()?.({ outcome: 'failed' });
  expect([sourceAfterTurn(), reads.length]).toEqual(['fallback', 0]);
  timers.pop()?.();
  expect([sourceAfterTurn(), reads.length]).toEqual(['fallback', 1]);

  onChange.mockClear();
  reads.pop()?.({ outcome: 'ok' });
  expect(onChange).toHaveBeenCalledOnce();
  expect(sourceAfterTurn()).toBe('own');
});

it('a node that has caught up with the other replicas still waits for the index that its tab has shown', () => {
  const { raft, sourceAfterTurn } = rig({ index: 5 }, 7);
  raft.appliedIndex = 6;
  expect(sourceAfterTurn()).toBe('leader');
  raft.appliedIndex = 7;
  expect(sourceAfterTurn()).toBe('own');
});

it('a joining node uses its own state once that has reached a known position', () => {
  const { node, sourceAfterTurn } = rig({ index: 5 });
  node.isJoining = true;
  expect(sourceAfterTurn()).toBe('own');
});

it('a fallback that cannot tell its history does not count as a fork', () => {
  expect(rig({ fallback: { ...FALLBACK, markAt: () => null } }).sourceAfterTurn()).toBe('fallback');
});

it.each(['joining', 'stopped'])('a %s node makes no linearizable read', (state) => {
  const { raft, node, driver, reads, sourceAfterTurn } = rig();
  raft.leader = 'A';
  if (state === 'joining') node.isJoining = true;
  else driver.stoppedReason = state;
  expect([sourceAfterTurn(), reads]).toEqual(['fallback', []]);
});
