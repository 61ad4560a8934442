import { expect, test } from 'vitest';
import {
  deletionOf,
  failuresIn,
  receiptIn,
  timerIn,
  timerSetBy,
  versionIn,
  writeOfFailures,
  writeOfTimer,
} from '../../../../src/rooms/library/actions/stored-state.ts';
import { decodeCall, encodeCall } from '../../../../src/rooms/library/seam/action-protocol.ts';

// Release 0.3.0 writes and reads these texts.

const itemOf = (value: string) => ({ key: '', value, revision: 1, createdRevision: 1, version: 1 });
const TIMER = { invocation: { action: 'close', args: '[1]' }, at: 5, caller: 'ada' };

test.each([
  [null, '{"run":["close","[1]"],"at":5,"caller":"ada"}'],
  [
    { id: 'i', label: null },
    '{"run":["close","[1]"],"at":5,"caller":"ada","invitation":{"id":"i","label":null}}',
  ],
])('the storage format of a timer with the invitation %j is stable', (invitation, val) => {
  const write = writeOfTimer('lot', { ...TIMER, invitation });
  expect(write).toEqual({ op: 'SET', key: '\ufffftabraft/actions/timers/lot', val });
  expect(timerIn(itemOf(val))).toEqual({ ...TIMER, invitation });
  expect([timerSetBy(write)?.at, timerSetBy(deletionOf(write.key))]).toEqual([5, null]);
});

test('a retry only adds a property to the stored timer, which older releases ignore', () => {
  const retry = { dueAt: 1, delayMs: 1000, version: 2, hasBlocked: false };
  expect(writeOfTimer('lot', { ...TIMER, invitation: null, retry }).val).toBe(
    '{"run":["close","[1]"],"at":5,"caller":"ada","retry":{"dueAt":1,"delayMs":1000,"version":2,"hasBlocked":false}}',
  );
});

test('the storage format of timer failures is stable', () => {
  const failures = [{ number: 7, timer: 'lot', action: 'close', error: { name: 'Error', message: 'no' } }];
  const val = '[[7,"lot","close",{"name":"Error","message":"no"}]]';
  expect(writeOfFailures(failures)).toEqual({
    op: 'SET',
    key: '\ufffftabraft/transient/actions/failures',
    val,
  });
  expect([failuresIn(itemOf(val)), failuresIn(undefined)]).toEqual([failures, []]);
});

test('the request format of a call is stable', () => {
  const call = { number: 3, action: 'bid', args: '[9]' };
  expect(encodeCall(call)).toEqual([3, ['bid', '[9]']]);
  expect(decodeCall([3, ['bid', '[9]']])).toEqual(call);
});

test('a missing actions version is lower than version 0', () => {
  expect(versionIn(undefined)).toBeLessThan(versionIn(itemOf('0')));
});

test('a stored item is parsed only once, because the executor checks every receipt each second', () => {
  const item = {
    key: 'k',
    value: '{"last":1,"at":2,"outcomes":{}}',
    revision: 1,
    createdRevision: 1,
    version: 1,
  };
  expect(receiptIn(item)).toBe(receiptIn(item));
});
