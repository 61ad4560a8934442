import { expect, test } from 'vitest';
import {
  detailsOf,
  flightsIn,
  messagesAfter,
  pictureAfter,
} from '../../../../src/lab/counterexample/frame.ts';
import { message, server, TWO_STEPS } from './support.ts';

test('a step does not show states, responses or violations from later steps', () => {
  const shown = [0, 1, 2].map((step) => {
    const { status, live } = pictureAfter(TWO_STEPS, step);
    const answers = live.calls?.map(({ answer }) => answer?.outcome ?? 'waiting');
    return [
      status.leader,
      live.nodes[1]?.role,
      live.nodes[1]?.detail.campaign?.granted,
      answers,
      live.marks?.index,
    ];
  });
  expect(shown).toEqual([
    ['A', 'follower', undefined, [], undefined],
    ['A', 'candidate', ['B'], ['waiting'], undefined],
    ['B', 'leader', undefined, ['ok'], 1],
  ]);
});

test('a log after a snapshot keeps its indexes', () => {
  const members = [server('A', { first: 5, log: [{ term: 3, content: 7 }] })];
  expect(pictureAfter({ ...TWO_STEPS, members }, 0).live.nodes[0]?.detail.log).toMatchObject({
    snapshotIndex: 4,
    last: 5,
    entries: [{ index: 5, term: 3, data: [{ key: 'x', val: '7' }] }],
  });
});

test('the voters are shown only if they change', () => {
  const member = server('A', { voters: { current: ['A'], outgoing: ['A', 'B'] } });
  expect(detailsOf(TWO_STEPS).voters).toBe(false);
  expect(detailsOf({ ...TWO_STEPS, steps: [{ text: '', member }] }).voters).toBe(true);
});

const FOUR_STEPS = { ...TWO_STEPS, steps: [...TWO_STEPS.steps, ...TWO_STEPS.steps] };

test.each([
  ['stays in flight until it arrives', message(1, 3), ['', 'arrives', 'arrives', '', '']],
  [
    'stays in flight until its duplicate arrives',
    message(1, 2, 4),
    ['', 'arrives', 'arrives', 'arrives', ''],
  ],
  ['is dropped at once if it never arrives', message(1), ['', 'dropped', '', '', '']],
  ['is not dropped if the last step sends it', message(4), ['', '', '', '', 'arrives']],
])('a message %s', (_, sent, expected) => {
  const recording = { ...FOUR_STEPS, messages: [sent] };
  for (const [step, end] of expected.entries()) {
    expect(flightsIn(recording, step, 1).map((flight) => flight.end)).toEqual(end === '' ? [] : [end]);
    expect(messagesAfter(recording, step)).toHaveLength(end === '' ? 0 : 1);
  }
});

test('a step’s message arrives before its response leaves', () => {
  const recording = { ...FOUR_STEPS, messages: [message(1, 2), message(2, 3)] };
  const places = (share: number): string[] =>
    flightsIn(recording, 2, share).map(({ sent, progress }) => `${String(sent)} at ${progress.toFixed(2)}`);
  expect([0, 0.25, 0.75, 1].map(places)).toEqual([
    ['0 at 0.30'],
    ['0 at 0.65'],
    ['1 at 0.15'],
    ['1 at 0.30'],
  ]);
});

test('the calls of a single ABD replica are ABD calls', () => {
  const replica = {
    algorithm: 'abd',
    name: 'A',
    disk: '',
    isReplica: true,
    register: null,
    operation: null,
  } as const;
  expect(pictureAfter({ ...TWO_STEPS, members: [replica] }, 1).live.calls).toMatchObject([
    { algorithm: 'abd' },
  ]);
});
