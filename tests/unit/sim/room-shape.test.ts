import { expect, it } from 'vitest';
import { drawShape, memberOptions, type RoomShape } from '../../sim/scenarios/room-shape.ts';

const shapesOf = (nodes: number | null): RoomShape[] =>
  Array.from({ length: 500 }, (_, seed) => drawShape({ seed, nodes }) ?? expect.unreachable());

const sizesOf = (shapes: readonly RoomShape[]): string =>
  [...new Set(shapes.map(({ browsers, keepers }) => `${browsers}/${keepers}`))].sort().join(' ');

it.each(['fixed', 'dynamic'])(
  'seeds cover every combination of browser and keeper counts with a %s quorum',
  (wanted) => {
    expect(sizesOf(shapesOf(null).filter(({ quorum }) => quorum === wanted))).toBe(
      '1/0 1/1 2/0 2/1 2/2 3/0 3/1 3/2 3/3 5/0 5/1 5/2 5/3',
    );
  },
);

it('a room with five voters gets five browsers and no keepers', () => {
  expect(sizesOf(shapesOf(5))).toBe('5/0');
});

it('no shape is drawn if the workload forms its own room', () => {
  expect(drawShape({ seed: 1, nodes: null, rooms: 'own' })).toBeNull();
});

it('the last browsers in a room shape are keepers, but a browser that joins later is not', () => {
  const shape = { browsers: 3, keepers: 2, quorum: 'fixed', voters: 3 } as const;
  expect([0, 1, 2, 3].map((at) => memberOptions(shape, at).keeper)).toEqual([false, true, true, false]);
});
