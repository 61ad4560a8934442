import { expect, test } from 'vitest';
import type { Instruction } from '../../../src/core/kv/instruction.ts';
import type { Answer } from '../../../src/rooms/test-kits/contract/contract.ts';
import { CallLog } from '../../../src/rooms/test-kits/history/call-log.ts';
import { checkHistories, problemOf } from '../../../src/rooms/test-kits/history/verdict.ts';

type Write = readonly [Instruction, Answer];

const applied = (revision: number): Answer => ({ outcome: 'written', applied: true, revision });
const set = (key: string, val: string | null, answer: Answer): Write => [{ op: 'SET', key, val }, answer];

/** A transaction at revision 9 has read the key `a/1` of revision 1, and no other key under `a/`. */
function problemAfter(...between: Write[]): string | null {
  const range = { op: 'ASSERT_RANGE', key: '', from: 'a/', to: 'a0', count: 1, revision: 1 } as const;
  const log = new CallLog();
  log.onCreated('cluster', []);
  const writes: Write[] = [set('a/1', 'x', applied(1)), ...between, [range, applied(9)]];
  for (const [id, [instruction, answer]] of writes.entries()) {
    const stamp = { id, cluster: 'cluster', atMs: id };
    log.add('tab', 1, { ...stamp, type: 'call', call: { f: 'write', instructions: [instruction] } });
    log.add('tab', 1, { ...stamp, type: 'answer', answer });
  }
  return checkHistories(log, 0, () => 0).map(problemOf)[0] ?? null;
}

test.each([
  ['appeared', set('a/2', 'x', applied(2))],
  ['changed', set('a/1', 'y', applied(2))],
  ['vanished', set('a/1', null, applied(2))],
  ['was deleted by prefix', [{ op: 'DELETE_PREFIX', key: 'a' }, applied(2)] as Write],
])('verification rejects a transaction that was applied although a key in its range %s', (_, write) => {
  expect(problemAfter(write)).toContain('the keys from "a/" had changed');
});

test('verification accepts a range condition despite writes outside it, undone or of unknown outcome', () => {
  expect(problemAfter(set('b', 'x', applied(2)))).toBeNull();
  expect(problemAfter(set('a/2', 'x', applied(2)), set('a/2', null, applied(3)))).toBeNull();
  expect(problemAfter(set('a/2', 'x', { outcome: 'unknown' }))).toBeNull();
  expect(problemAfter(set('a/1', null, { outcome: 'unknown' }))).toBeNull();
});
