import { expect, test } from 'vitest';
import { SECTIONS } from '../../../../src/lab/shell/sections/sections.ts';
import {
  destinationOf,
  PRESENT,
  sectionNamed,
  viewOf,
  viewsOf,
} from '../../../../src/lab/shell/sections/views.ts';

test('section ids are unique, and differ from the stage and presentation ids', () => {
  const ids = [...SECTIONS.map(({ id }) => id), 'cluster', PRESENT];
  expect(ids.filter((id, at) => ids.indexOf(id) !== at)).toEqual([]);
});

test('each cluster type offers only the views that have a section for that type', () => {
  expect(viewsOf(false).map(({ label }) => label)).toEqual([
    'Start',
    'Learn',
    'Use',
    'Faults',
    'Inspect',
    'Invite',
  ]);
  expect(viewsOf(true).map(({ label }) => label)).toEqual(['Learn', 'Use', 'Faults', 'Inspect', 'Play']);
  expect([false, true].map((isSimulated) => viewOf('tests', isSimulated)?.id)).toEqual([
    'inspect',
    undefined,
  ]);
});

test.each([
  ['logs', false, 'logs'],
  ['rules', true, 'rules'],
  ['rules', false, 'start'],
  ['join', true, 'lessons'],
  [undefined, false, 'start'],
])('a tab with the saved view %s (simulated: %s) opens %s', (name, isSimulated, section) => {
  expect(sectionNamed(name, isSimulated)).toBe(section);
});

test('every address of release 1.0.0 opens the section that has its content', () => {
  const shared = ['lessons', 'data', 'timeline', 'logs', 'faults', 'curves', 'promises', 'events'];
  const opened = (place: string): string => (place === 'events' ? 'timeline' : place);
  for (const name of [...shared, 'tests', 'join', 'present'])
    expect(destinationOf(name)).toEqual({ isSimulated: false, place: opened(name) });
  for (const name of [...shared, 'play', 'challenges', 'rules'])
    expect(destinationOf(`simulated-${name}`)).toEqual({ isSimulated: true, place: opened(name) });
});
