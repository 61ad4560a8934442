import { afterEach, expect, test, vi } from 'vitest';
import { pathTo } from '../../../../src/lab/site/address-bar.ts';
import { destinationOf, viewName } from '../../../../src/lab/shell/sections/views.ts';

afterEach(() => vi.unstubAllGlobals());

test.each([
  [null, false, 'start'],
  ['faults', false, 'faults'],
  ['present', false, 'present'],
  ['simulated-lessons', true, 'lessons'],
  ['simulated-challenges', true, 'challenges'],
])('the view name %s maps to a destination and back', (name, isSimulated, place) => {
  expect(destinationOf(name)).toEqual({ isSimulated, place });
  expect(viewName({ isSimulated, place })).toBe(name);
});

test.each([
  ['', 'start'],
  ['"]<b>', 'start'],
  ['challenges', 'start'],
  ['simulated-tests', 'lessons'],
  ['simulated-present', 'lessons'],
])('the unknown view "%s" opens %s', (name, place) => {
  expect(destinationOf(name).place).toBe(place);
});

test.each([
  ['', 'logs', '?view=logs'],
  ['?view=logs', null, ''],
  [
    '?view=a&signaling=ws://localhost/s&preview=1,2&view',
    'logs',
    '?signaling=ws://localhost/s&preview=1,2&view=logs',
  ],
])('the address "%s" keeps its base path and its options for the view %s', (search, view, expected) => {
  vi.stubGlobal('location', new URL(`http://localhost/lab/${search}#c=secret`));
  expect(pathTo(view)).toBe(`/lab/${expected}`);
});
