import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { FaultRule } from '../../../../src/lab/model/api.ts';
import { alongLink, aroundCard, freeSpot } from '../../../../src/lab/diagram/layout/free-spot.ts';
import { between, edgeOf, placesOf, type Size } from '../../../../src/lab/diagram/layout/places.ts';
import { both, drawn, momentWith, ROOM } from './support.ts';

const PHONE = { width: 28, height: 17 };

function placed(voters: number, learners: number, room: Size = ROOM, seats = 0) {
  const kinds = Array.from({ length: voters + learners }, (_, at) => (at < voters ? 'voter' : 'learner'));
  return placesOf(
    kinds.map((kind) => ({ kind })),
    seats,
    room,
  );
}

const centres = (places: ReturnType<typeof placed>) =>
  places.map(({ x, y }) => [Math.round(x), Math.round(y)]);

describe('the members', () => {
  test('are placed clockwise from the top, and a single member is centred', () => {
    expect(centres(placed(1, 0))).toEqual([[28, 13]]);
    expect(centres(placed(2, 0))).toEqual([
      [8, 13],
      [48, 13],
    ]);
    expect(centres(placed(3, 0))).toEqual([
      [28, 3],
      [48, 22],
      [8, 22],
    ]);
  });

  test('keep their positions as empty slots are filled', () => {
    expect(placed(1, 0, ROOM, 3)).toEqual(placed(3, 0));
    expect(placed(1, 1, ROOM, 3)).toEqual(placed(3, 0));
  });

  test.each([
    [3, ROOM, 'full'],
    [3, PHONE, 'snug'],
    [9, ROOM, 'compact'],
    [9, PHONE, 'letter'],
    [1, { width: 28, height: 3 }, 'compact'],
  ])('have the largest cards that fit: %i in %o', (count, room, card) => {
    expect(new Set(placed(count, 0, room).map((place) => place.card))).toEqual(new Set([card]));
  });

  test('are drawn as dots if they are non-voters in a cluster of more than nine', () => {
    expect(placed(3, 7).map(({ card }) => card === 'dot')).toEqual([
      false,
      false,
      false,
      ...Array<boolean>(7).fill(true),
    ]);
    expect(placed(3, 6).some(({ card }) => card === 'dot')).toBe(false);
    expect(placed(10, 0).some(({ card }) => card === 'dot')).toBe(false);
  });

  test('stay within the drawing area, and never overlap', () => {
    const room = fc.record({
      width: fc.integer({ min: 26, max: 90 }),
      height: fc.integer({ min: 20, max: 50 }),
    });
    const voters = fc.integer({ min: 1, max: 9 });
    fc.assert(
      fc.property(voters, fc.integer({ min: 0, max: 55 }), room, (count, learners, size) => {
        const places = placed(count, learners, size);
        expect(places).toHaveLength(count + learners);
        const faults = places.flatMap((one, at) => {
          const isOutside =
            Math.abs(one.x - size.width / 2) > (size.width - one.width) / 2 + 1e-9 ||
            Math.abs(one.y - size.height / 2) > (size.height - one.height) / 2 + 1e-9;
          const covers = places.slice(at + 1).some((other) => {
            const apart = { x: Math.abs(one.x - other.x), y: Math.abs(one.y - other.y) };
            // Dots are round.
            if (one.card === 'dot' && other.card === 'dot') return Math.hypot(apart.x, apart.y) < one.width;
            return apart.x < (one.width + other.width) / 2 && apart.y < (one.height + other.height) / 2;
          });
          return isOutside || covers ? [at] : [];
        });
        expect(faults).toEqual([]);
      }),
      { seed: 1, numRuns: 400 },
    );
  });
});

describe('a link', () => {
  const seven = (rules: FaultRule[]): string[] => {
    const learner = { kind: 'learner' } as const;
    const members = {
      A: {},
      B: { role: 'leader' },
      C: {},
      D: learner,
      E: learner,
      F: learner,
      G: learner,
    } as const;
    return drawn(momentWith(members, rules)).links.map(({ ends, state }) => `${ends.join('')} ${state}`);
  };

  test('in a large cluster connects a learner to the leader, and to other voters only if faulty', () => {
    const open = ['AB', 'AC', 'BC', 'BD', 'BE', 'BF', 'BG'].map((ends) => `${ends} open`);
    expect(seven([])).toEqual(open);
    expect(seven(both('A', 'D')).filter((link) => !open.includes(link))).toEqual(['AD cut']);
  });

  test('is drawn as cut only if nothing passes in either direction', () => {
    expect(seven([{ id: 'x', kind: 'drop', from: 'A', to: 'B' }])[0]).toBe('AB disturbed');
    expect(seven(both('A', 'B', { kind: 'drop', messages: ['appendRequest'] }))[0]).toBe('AB disturbed');
  });

  test('begins at the edge of a card', () => {
    const card = { x: 0, y: 0, width: 10, height: 4 };
    expect([edgeOf(card, { x: 20, y: 0 }), edgeOf(card, { x: 8, y: -8 })]).toEqual([
      { x: 5, y: 0 },
      { x: 2, y: -2 },
    ]);
  });
});

describe('a link’s label', () => {
  const spot = (taken: { x: number; width: number }[], y = 10) => {
    const areas = taken.map((area) => ({ ...area, y, height: 5 }));
    const found = freeSpot(alongLink({ x: 0, y }, { x: 40, y }), { width: 4, height: 2 }, areas, ROOM);
    return [found.x, found.y];
  };

  test('is centred, and moves along the link to avoid an overlap', () => {
    expect(spot([])).toEqual([20, 10]);
    expect(spot([{ x: 18, width: 4 }])).toEqual([24, 10]);
  });

  test('is placed next to a covered link, within the drawing area', () => {
    expect(spot([{ x: 20, width: 40 }])).toEqual([20, 5.6]);
    expect(spot([{ x: 20, width: 40 }], 3)).toEqual([20, 7.4]);
  });
});

test('between() interpolates linearly between two points', () => {
  expect(between({ x: 2, y: 10 }, { x: 6, y: 2 }, 0.25)).toEqual({ x: 3, y: 8 });
});

test.each([
  [
    { x: 5, y: 5 },
    { x: 5, y: 7.3 },
    { x: 9.3, y: 5 },
  ],
  [
    { x: 35, y: 15 },
    { x: 35, y: 12.7 },
    { x: 30.7, y: 15 },
  ],
])('a card at %o prefers to place its button on a side that faces the centre', (centre, first, second) => {
  const points = aroundCard(
    { ...centre, width: 6, height: 3 },
    { width: 2, height: 1 },
    { width: 40, height: 20 },
  );
  expect(points.slice(0, 2)).toEqual([first, second]);
});
