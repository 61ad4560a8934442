import { expect, it } from 'vitest';
import type { ClassScene } from '../../../../src/lab/model/classroom.ts';
import { parseToFollower } from '../../../../src/lab/real/viewers/messages.ts';
import { pictureOf, sceneOf } from '../../../../src/lab/classroom/scene.ts';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import type { LiveNodesView, StageDetails } from '../../../../src/lab/model/view.ts';
import { readyView } from '../../../ui/fake-controller.ts';
import { stated } from '../details.ts';
import { isolate, Played, SETTLE_MS, write } from '../node/played.ts';

function sceneFrom(played: Played): ClassScene {
  return sceneOf({ ...readyView(), live: played.view.picture().live }, 0, null);
}

/** What a follower draws after it has received this message. Null: it rejects the message. */
function received(message: object): LiveNodesView | null {
  const parsed = parseToFollower(JSON.parse(JSON.stringify(message)) as object);
  return parsed?.type === 'scene' ? pictureOf(parsed).live : null;
}

it('a student’s tab sees the entry labels, replica values and calls', async () => {
  const played = await Played.start();
  await played.play(isolate('C'), write('x', '1'), SETTLE_MS);
  const live = received(sceneFrom(played));
  const { lastIndex, lastTerm } = played.node('A').raft.log;
  expect(labelsOf(live?.entries)(lastIndex, lastTerm)).toEqual({ kind: 'write', text: 'x=1' });
  expect(live?.nodes.map(({ detail }) => detail.copy?.value)).toEqual(['1', '1', null]);
  expect(live?.calls).toMatchObject([{ kind: 'write', key: 'x', value: '1', answer: { outcome: 'ok' } }]);
});

it('a scene stays small after many long writes and includes the tail of each log', async () => {
  const played = await Played.start();
  const writes = Array.from({ length: 200 }, () => write('k'.repeat(1000), 'v'.repeat(1000)));
  await played.play(write('x', '1'), SETTLE_MS, isolate('C'), ...writes, 2 * SETTLE_MS);
  const scene = sceneFrom(played);
  expect(JSON.stringify(scene).length).toBeLessThan(20_000);
  const labelOf = labelsOf(received(scene)?.entries);
  const logs = ['A', 'C'].map((name) => played.node(name).raft.log);
  expect(logs.map((log) => labelOf(log.lastIndex, log.lastTerm).text)).toEqual([
    '…kkkkkkkkkkkkkkk=vvvvvvvvvvvvv…',
    'x=1',
  ]);
});

it('a student’s tab uses the teacher’s explicit details, whatever the text says', () => {
  const sceneWith = (tell: string, shows?: StageDetails): ClassScene => {
    const steps = [{ tell, shows, seen: null, span: null }];
    const lesson = { name: 'figure-8', steps, now: { kind: 'busy', text: '' } } as const;
    return sceneOf({ ...readyView(), lesson }, 0, null);
  };
  const shown = (scene: object): unknown[] => {
    const { lesson } = parseToFollower(JSON.parse(JSON.stringify(scene)) as object) as ClassScene;
    return [...stated(lesson?.shows)];
  };
  expect(shown(sceneWith('B stimmt ab, ohne Eintrag 3.', { votes: true, entries: [3] }))).toEqual([
    'votes',
    3,
  ]);
  expect(shown(sceneWith('B votes, without entry 4.'))).toEqual([]);
});

const NOOP = { index: 1, term: 1, kind: 'noop', data: null };
const CALL = { at: 'A', algorithm: 'raft', kind: 'read', key: 'x', value: null, askedAt: 1, answer: null };

it.each([
  ['too many entries', { entries: Array.from({ length: 129 }, () => NOOP) }],
  ['a change without a key', { entries: [{ ...NOOP, data: [{ op: 'SET', val: '1' }] }] }],
  ['too many calls', { calls: Array.from({ length: 13 }, () => CALL) }],
  ['a value that is too long', { calls: [{ ...CALL, value: 'v'.repeat(65) }] }],
])('a student’s tab rejects a scene with %s', async (_, change) => {
  const scene = { ...sceneFrom(await Played.start()), entries: [NOOP], calls: [CALL] };
  expect(received(scene)).not.toBeNull();
  expect(received({ ...scene, ...change })).toBeNull();
});
