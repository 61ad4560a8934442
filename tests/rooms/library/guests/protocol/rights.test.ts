import { expect, test } from 'vitest';
import { Permit, type Want } from '../../../../../src/rooms/library/guests/protocol/rights.ts';
import {
  EXECUTOR_KEY,
  RECEIPTS_PREFIX,
  VERSION_KEY,
} from '../../../../../src/rooms/library/seam/action-protocol.ts';
import { GUESTS } from '../../../../../src/core/kv/reserved.ts';

const permitOf = (...read: string[]) =>
  new Permit({ read, actions: [], channels: [], presence: ['people'] }, 'tab');
const range = (from: string, to: string | null) => ({ range: { from, to } });

test.each<[Want, boolean]>([
  [{ key: 'any' }, true],
  [{ prefix: '' }, true],
  [range('', null), true],
  [{ key: 'x'.repeat(2048) }, true],
  [{ key: 'x'.repeat(2049) }, false],
  [{ prefix: 'x'.repeat(2049) }, false],
  [range('x'.repeat(2049), null), false],
  [{ key: `${GUESTS}door` }, false],
  [{ prefix: GUESTS }, false],
  [range(GUESTS, null), false],
  [{ key: EXECUTOR_KEY }, true],
  [{ key: VERSION_KEY }, true],
  [{ key: `${RECEIPTS_PREFIX}tab` }, true],
  [{ key: `${RECEIPTS_PREFIX}tab2` }, false],
  [{ prefix: `${RECEIPTS_PREFIX}tab` }, false],
])(
  'permission to read everything covers only valid app keys and the guest’s action keys (case %#)',
  (want, isAllowed) => {
    expect(permitOf('').allows(want)).toBe(isAllowed);
  },
);

test.each<[Want, boolean]>([
  [range('b/', 'b0'), true],
  [range('b/1', 'b/2'), true],
  [range('b.', 'b0'), false],
  [range('b/', 'b1'), false],
  [range('a/', 'b0'), false],
  [range('b/', null), false],
  [{ key: `people/${'m'.repeat(22)}` }, true],
  [{ key: `people/guest-${'g'.repeat(22)}.${'i'.repeat(22)}.${'t'.repeat(22)}` }, true],
  [{ key: `people/guest-${'g'.repeat(22)}` }, false],
  [{ key: `people/${'m'.repeat(23)}` }, false],
  [{ key: `people/notes/${'m'.repeat(22)}` }, false],
  [{ key: 'people/ada' }, false],
  [{ key: 'people/ada/notes' }, false],
  [{ key: 'people' }, false],
  [{ prefix: 'people/' }, true],
  [{ prefix: 'people/a' }, false],
  [range('people/', 'people0'), false],
])('permissions for two prefixes and one presence allow reading %j: %s', (want, isAllowed) => {
  expect(permitOf('a/', 'b/').allows(want)).toBe(isAllowed);
});

test.each<[string, Want, boolean]>([
  ['table/1', { key: 'table/1' }, true],
  ['table/1', { key: 'table/1/bill' }, true],
  ['table/1', { prefix: 'table/1/' }, true],
  ['table/1', range('table/1/', 'table/10'), true],
  ['table/1', { key: 'table/12' }, false],
  ['table/1', { key: 'table/1-old' }, false],
  ['table/1', { prefix: 'table/1' }, false],
  ['table/1', range('table/1', 'table/10'), false],
  ['café', { key: 'cafés' }, false],
  ['cafe\u0301', { key: 'cafe\u0301s' }, false],
  ['𠮷', { key: '𠮷田' }, false],
  ['seat-', { key: 'seat-12' }, true],
  ['seat:', { prefix: 'seat:' }, true],
])('the entry %j allows reading %j: %s', (entry, want, isAllowed) => {
  expect(permitOf(entry).allows(want)).toBe(isAllowed);
});

test.each<[Want, boolean]>([
  [{ key: 'lottery' }, true],
  [{ prefix: 'lot' }, true],
  [range('lot', 'lou'), true],
  [{ key: 'other' }, false],
  [{ action: 'lot' }, false],
])('the refusal of %j explains the entry "lot": %s', (want, hasHint) => {
  const { message = '' } = permitOf('lot').refusal(want) ?? {};
  expect(message.endsWith('. Its right to read "lot" covers only that key and the prefix "lot/".')).toBe(
    hasHint,
  );
});
