import { expect, test } from 'vitest';
import type { Answer, Call } from '../../../src/rooms/test-kits/contract/contract.ts';
import { CallLog } from '../../../src/rooms/test-kits/history/call-log.ts';
import { checkHistories, problemOf } from '../../../src/rooms/test-kits/history/verdict.ts';

const WRITE: [Call, Answer] = [
  { f: 'write', instructions: [{ op: 'SET', key: 'key', val: 'value' }] },
  { outcome: 'written', applied: true, revision: 5 },
];
const EMPTY_READ: [Call, Answer] = [
  { f: 'read', of: ['key'] },
  { outcome: 'read', items: [] },
];

/** A write of page 1 ends at 100 ms. Then a page reads nothing. The clocks of pages may differ by 2 ms. */
function problemOfRead(page: number, atMs: number, isFounded = true): string | null {
  const log = new CallLog();
  if (isFounded) log.onCreated('cluster', []);
  const add = (id: number, from: number, [call, answer]: [Call, Answer], startMs: number, endMs: number) => {
    log.add(`tab ${from}`, from, { id, cluster: 'cluster', atMs: startMs, type: 'call', call });
    log.add(`tab ${from}`, from, { id, cluster: 'cluster', atMs: endMs, type: 'answer', answer });
  };
  add(1, 1, WRITE, 80, 100);
  add(2, page, EMPTY_READ, atMs, atMs + 20);
  return checkHistories(log, 2, () => 0).map(problemOf)[0] ?? null;
}

test('calls from two pages count as concurrent if their clocks cannot order them', () => {
  expect([problemOfRead(2, 100), problemOfRead(2, 102)]).toEqual([null, null]);
  expect(problemOfRead(2, 105)).toContain('not linearizable');
});

test('calls from one page keep their order within a millisecond', () => {
  expect(problemOfRead(1, 100)).toContain('not linearizable');
});

test('a cluster created outside the test gets no verdict', () => {
  expect(problemOfRead(2, 90, false)).toContain('its initial state is not known');
});
