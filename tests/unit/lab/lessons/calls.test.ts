import { expect, it } from 'vitest';
import { callsUntil } from '../../../../src/lab/playback/cluster-at.ts';
import { afterLesson } from '../../../../src/lab/lessons/player.ts';
import type { ClientCall } from '../../../../src/lab/model/view.ts';

function failedWrite(key: string): ClientCall {
  const answer = { outcome: 'unknown', at: 2 } as const;
  return { at: 'A', algorithm: 'raft', kind: 'write', key, value: '1', askedAt: 1, answer };
}

it('a lesson’s calls are shown until it ends, and the user’s calls remain', () => {
  const calls = afterLesson(afterLesson(['lesson:x', 'x'].map(failedWrite), 5), 9);
  const keysAt = (at: number): string[] => callsUntil(calls, at).map(({ key }) => key);
  expect([4, 5, Infinity].map(keysAt)).toEqual([['lesson:x', 'x'], ['x'], ['x']]);
});
