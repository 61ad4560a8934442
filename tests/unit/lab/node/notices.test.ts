import { expect, test } from 'vitest';
import type { MemberId } from '../../../../src/core/common/ids.ts';
import { describeEvent } from '../../../../src/lab/node/notices.ts';

test('a leader whose name is not known yet is called "One of the members"', () => {
  const event = { kind: 'leader', leader: 'an-id' as MemberId, term: 2 } as const;
  expect(describeEvent(event, () => 'B')?.text).toBe('B is the leader in term 2.');
  expect(describeEvent(event, () => 'B', true)?.text).toBe('Built-in Raft: B is the leader in term 2.');
  expect(describeEvent(event, () => null)?.text).toBe('One of the members is the leader in term 2.');
});

test.each([
  [{ kind: 'overflow', what: 'messages' }, 'Dropped messages because the queue is full.'],
  [{ kind: 'close-failed', reason: 'The file is busy.' }, 'Could not close the storage: The file is busy.'],
] as const)('the warning for %j names its cause', (event, text) => {
  expect(describeEvent(event, () => null)).toEqual({ level: 'warning', text });
});
