import { expect, test } from 'vitest';
import type { Choice, StageHost } from '../../../../src/lab/diagram/stage/choice.ts';
import { sceneOf } from '../../../../src/lab/diagram/stage/scene.ts';
import type { Marks } from '../../../../src/lab/model/view.ts';
import { momentOf } from '../../../../src/lab/playback/moments.ts';
import { readyView } from '../../../ui/fake-controller.ts';
import { stated } from '../details.ts';

function shownBy(stage: Partial<StageHost>, marks?: Omit<Marks, 'invariant' | 'detail'>): unknown[] {
  const view = readyView();
  const picture = {
    ...view,
    live: { ...view.live, ...(marks && { marks: { invariant: '', detail: '', ...marks } }) },
  };
  const plain = { seats: 3, room: { width: 56, height: 26 }, sentence: '', showsDetails: false };
  const { shows } = sceneOf({
    host: { ...plain, ...stage } as unknown as StageHost,
    choice: { algorithmFor: () => 'raft' } as unknown as Choice,
    picture,
    moment: momentOf(picture, 0),
    calls: [],
    isHeld: false,
    isPast: false,
    isSlowed: false,
  });
  return [...stated(shows)];
}

test('a caption’s wording does not turn on any diagram details', () => {
  const sentence = 'The old voters vote. A heartbeat brings the commit index of the no-op, entry 2.';
  expect(shownBy({ sentence })).toEqual([]);
});

test.each(['votes', 'voters', 'indexes', 'heartbeats', 'noOps'])('a story can show only the %s', (detail) => {
  expect(shownBy({ shows: { [detail]: true, entries: [2] } })).toEqual([detail, 2]);
});

test('the Details button shows votes, indexes and heartbeats', () => {
  expect(shownBy({ showsDetails: true })).toEqual(['votes', 'indexes', 'heartbeats']);
});

test('votes are shown for a violation only if it involves voting', () => {
  expect(shownBy({}, { members: [], index: null, term: 2 })).toEqual(['votes']);
  expect(shownBy({}, { members: [], index: 2, term: null })).toEqual([]);
});
