import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { labelsOf } from '../../../../../src/lab/common/entry-label.ts';
import { columnsOf, evenWidthOf } from '../../../../../src/lab/diagram/ring/details/columns.ts';
import { flightNear } from '../../../../../src/lab/diagram/ring/details/draw.ts';
import { flightsOf } from '../../../../../src/lab/diagram/stage/flights.ts';
import { namedIn } from '../../../../../src/lab/diagram/texts/ring/named.ts';

describe('the columns of the logs', () => {
  const logTo = (last: number) => ({
    first: 1,
    last,
    snapshotIndex: 0,
    commitIndex: 0,
    appliedIndex: 0,
    durableIndex: last,
    terms: [[1, 1]] as const,
  });
  /** Each column is 28 px wide. A gap is written as 0. */
  const shown = (lasts: number[], wanted: number[], room: number): number[] =>
    columnsOf(lasts.map(logTo), labelsOf(), wanted, room).flatMap(({ index, followsGap }) =>
      followsGap ? [0, index] : index,
    );

  test.each([
    ['an empty log has empty places', [0], [], 84, [1, 2, 3]],
    ['a short log continues with empty places', [2], [], 140, [1, 2, 3, 4, 5]],
    ['long logs end with the place after the longest', [3, 50], [], 112, [48, 49, 50, 51]],
    ['no column is drawn in part', [50], [], 111, [49, 50, 51]],
    ['a wanted index comes first', [50], [2], 124, [2, 0, 49, 50, 51]],
    ['wanted indexes are drawn even without room', [50], [7, 0, 2, 3], 10, [2, 3, 0, 7]],
  ])('%s', (_, lasts, wanted, room, expected) => {
    expect(shown(lasts, wanted, room)).toEqual(expected);
  });

  test('two logs with the same index and term show their own writes', () => {
    const entriesOf = (val: string) => [
      { index: 1, term: 1, kind: 'transaction', data: [{ op: 'SET', key: 'x', val }] },
    ];
    const logs = ['1', '2'].map((val) => ({ ...logTo(1), entries: entriesOf(val) }));
    const [column] = columnsOf(logs, labelsOf(entriesOf('1')), [], 60);
    expect(column?.boxes.map(({ label }) => label.text)).toEqual(['x=1', 'x=2']);
  });

  test.each([
    ['short logs have no even width', 20, 20, null],
    ['long logs of short writes have narrow columns', 21, 1, 50],
    ['one long write among the newest twenty widens all columns', 21, 2, 90],
  ])('%s', (_, length, longAt, expected) => {
    const entries = Array.from({ length }, (_entry, at) => {
      const data = [{ op: 'SET', key: 'x', val: at + 1 === longAt ? 'green' : 'blue' }];
      return { index: at + 1, term: 1, kind: 'transaction', data };
    });
    const width = evenWidthOf(length, entries, labelsOf(entries));
    expect(width).toBe(expected);
    const columns = columnsOf([logTo(length)], labelsOf(entries), [], 300, width);
    expect(new Set(columns.map((column) => column.width))).toEqual(new Set(width ? [width] : [28, 50, 56]));
  });

  test('a column is as wide as its longest write', () => {
    const entries = [
      { index: 1, term: 1, kind: 'transaction', data: [{ op: 'SET', key: 'colour', val: 'blue' }] },
    ];
    expect(columnsOf([logTo(1), logTo(0)], labelsOf(entries), [], 120).map(({ width }) => width)).toEqual([
      83, 28,
    ]);
  });
});

test('a label shows the last change of a key, without the prefix of lessons', () => {
  const data = ['padding', '1'].map((val) => ({ op: 'SET', key: 'lesson:x', val }));
  expect(labelsOf([{ index: 1, term: 1, kind: 'transaction', data }])(1, 1).text).toBe('x=1');
});

test('a click chooses the nearest message within reach', () => {
  const places = new Map([0, 100].map((x) => [String(x), { x, y: 0, isSmall: false }]));
  const transit = { from: '0', to: '100', type: 'heartbeat', end: 'arrives' } as const;
  const transits = [0, 50, 101, -101].map((leftAt, sent) => ({
    ...transit,
    sent,
    leftAt,
    endsAt: leftAt + 100,
  }));
  const flights = flightsOf(transits, 100);
  expect(flights.map(({ progress }) => progress)).toEqual([0.8, 0.5]);
  const sentNear = (x: number, y: number) =>
    flightNear(x, y, { width: 100, height: 100 } as DOMRect, flights, places)?.sent;
  expect([sentNear(64, 0), sentNear(66, 0), sentNear(50, 21), sentNear(50, 23)]).toEqual([
    1,
    0,
    1,
    undefined,
  ]);
});

describe('a sentence', () => {
  test('names members, indexes, terms, writes, the client and an algorithm', () => {
    const sentence =
      'With ABD, not Raft, the client asks B (not AB): are entries 3, 4 and 6, or Entry 9 of term 2, x=1?';
    expect(namedIn(sentence, ['A', 'B'])).toEqual({
      members: ['B'],
      indexes: [3, 4, 6, 9],
      terms: [2],
      writes: ['x=1'],
      isClient: true,
      algorithm: 'abd',
    });
    expect(namedIn('Raft took 3 ms.', ['A'])).toMatchObject({
      indexes: [],
      isClient: false,
      algorithm: 'raft',
    });
  });

  test('of a lesson never begins with the article "A", which would mark that member', () => {
    const folder = 'src/lab/learn/texts/lessons/scripts';
    const texts = readdirSync(folder).map((file) => readFileSync(`${folder}/${file}`, 'utf8'));
    expect(texts.join('').match(/(?:['`]|[.?!] )A [a-z]+/g)).toBeNull();
  });
});
