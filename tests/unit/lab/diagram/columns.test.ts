import { describe, expect, test } from 'vitest';
import type { LogEntryView } from '../../../../src/lab/model/api.ts';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import type { EntryLabel } from '../../../../src/lab/model/findings.ts';
import {
  bandsOf,
  columnsOf,
  rangeOf,
  widthOf,
  type LogColumn,
} from '../../../../src/lab/diagram/findings/columns.ts';
import type { LogSummary } from '../../../../src/lab/node/contract.ts';
import { logOf, noOp, written } from './support.ts';

const isShown = ({ kind }: EntryLabel): boolean => kind === 'write';

/** In `kinds`, each character is an entry: `w` a write, `.` one of the cluster's own, and `?` an unknown one. */
function entriesOf(kinds: string): LogEntryView[] {
  return kinds
    .split('')
    .flatMap((kind, at) => (kind === '?' ? [] : kind === 'w' ? written(at + 1, 'x', '1') : noOp(at + 1)));
}

/** A fold of own entries is in round brackets, and any other in square ones. */
function spelled(columns: readonly LogColumn[]): string {
  const spell = (column: LogColumn): string =>
    column.kind === 'entry'
      ? rangeOf(column)
      : column.isOwn
        ? `(${rangeOf(column)})`
        : `[${rangeOf(column)}]`;
  return columns.map(spell).join(' ');
}

describe('the log columns', () => {
  test.each([
    ['are empty for an empty log', '', [], 50, ''],
    ['collapse a new cluster’s entries into one column', '......', [], 50, '(1–6)'],
    ['collapse consecutive internal entries into one column', '...ww.w..', [], 50, '(1–3) 4 5 (6) 7 (8–9)'],
    [
      'keep a write visible among many internal entries when space is tight',
      `.w${'.'.repeat(40)}`,
      [],
      11,
      '(1) 2 (3–42)',
    ],
    ['collapse the oldest writes when space runs out', '.wwwww', [], 12, '[1–4] 5 6'],
    ['do not label unknown entries as internal', '??.w', [], 50, '[1–3] 4'],
    ['do not label a collapsed range as internal if its first entry is unknown', '?.w', [], 50, '[1–2] 3'],
    ['never collapse a requested entry', '......w', [3], 50, '(1–2) 3 (4–6) 7'],
    ['show requested entries even if there is no space', 'wwwww', [0, 2, 9, 1], 1, '1 2 [3–5]'],
  ])('%s', (_, kinds, wanted, room, expected) => {
    const logs = [logOf(kinds.length), logOf(Math.min(1, kinds.length)), null];
    expect(spelled(columnsOf(logs, labelsOf(entriesOf(kinds)), { wanted, isShown }, room))).toBe(expected);
  });

  test('are adjacent and fit the available width, however long the log is', () => {
    const entries = Array.from({ length: 40 }, (_, back) => written(1_000_000 - back, 'colour', 'blue'));
    const columns = columnsOf([logOf(1_000_000)], labelsOf(entries), { wanted: [], isShown }, 30);
    expect(spelled(columns)).toBe('[1–999997] 999998 999999 1000000');
    expect(columns.map(({ left }) => left)).toEqual(columns.map((_, at) => widthOf(columns.slice(0, at))));
    expect(widthOf(columns)).toBeLessThanOrEqual(30);
  });

  test('show internal entries where two logs conflict', () => {
    const logs = [1, 2].map((term) => logOf(1, { terms: [[1, term]] }));
    const labelOf = labelsOf([noOp(1, 1), noOp(1, 2)]);
    expect(spelled(columnsOf(logs, labelOf, { wanted: [], isShown }, 50))).toBe('1');
  });

  test('do not label a collapsed range as internal if any log has a write in it', () => {
    const logs = [noOp(1), written(1, 'x', '1')].map((entry) => logOf(1, { entries: [entry] }));
    expect(spelled(columnsOf(logs, labelsOf([]), { wanted: [], isShown }, 0))).toBe('[1]');
  });

  test('show each log’s own write if two logs differ at the same index and term', () => {
    const logs = ['1', '2'].map((val) => logOf(1, { entries: [written(1, 'x', val)] }));
    const [column] = columnsOf(logs, labelsOf([written(1, 'x', '1')]), { wanted: [], isShown }, 50);
    expect(column?.kind === 'entry' && column.boxes.map(({ label }) => label.text)).toEqual(['x=1', 'x=2']);
  });
});

describe('terms', () => {
  const termsOf = (...runs: [number, number][]): Partial<LogSummary> => ({ terms: runs });
  const entries = [
    noOp(1, 1),
    noOp(2),
    written(3, 'x', '1'),
    noOp(4),
    noOp(5),
    noOp(5, 3),
    written(6, 'x', '2', 3),
  ];
  const logs = [logOf(5, termsOf([1, 1], [2, 2])), logOf(6, termsOf([1, 1], [2, 2], [5, 3]))];
  const columns = columnsOf(logs, labelsOf(entries), { wanted: [], isShown }, 50);

  test('that conflict are never collapsed', () => {
    expect(spelled(columns)).toBe('(1–2) 3 (4) 5 6');
  });

  test('get a header band only above columns where all logs have the same term', () => {
    const covered = bandsOf(columns, logs).map(({ term, left, width }) => [
      term,
      spelled(columns.filter((column) => column.left >= left && column.left < left + width - 0.01)),
    ]);
    expect(covered).toEqual([
      [2, '3 (4)'],
      [3, '6'],
    ]);
  });
});

test('a test’s entries collapse into one labelled cell, even if the first log lacks them', () => {
  const entries = [written(1, 'x', '1'), { ...written(9, 'k', '1'), run: { by: 'test', from: 2 } as const }];
  const columns = columnsOf([logOf(1), logOf(9)], labelsOf(entries), { wanted: [], isShown }, 50);
  expect(columns.at(-1)).toMatchObject({ kind: 'fold', from: 2, to: 9, scripts: ['test'] });
});
