import { expect, it } from 'vitest';
import { compareLogs } from '../../../../../src/lab/inspect/findings.ts';
import { comparison } from '../../../../../src/lab/texts/inspect.ts';
import { cellAt } from '../../../../../src/lab/model/cells.ts';
import type { LogSummary } from '../../../../../src/lab/node/contract.ts';
import { membersOf } from '../../../../../src/lab/playback/members.ts';
import { momentWith } from '../../diagram/support.ts';

const LOG: LogSummary = {
  first: 4,
  last: 12,
  snapshotIndex: 3,
  commitIndex: 8,
  appliedIndex: 7,
  durableIndex: 10,
  terms: [
    [4, 1],
    [6, 2],
    [11, 5],
  ],
};

it('each entry has a status and a term', () => {
  const cells = [0, 3, 4, 7, 8, 9, 10, 11, 12, 13].map((index) => cellAt(LOG, index));
  expect(cells.map(({ kind, term }) => `${kind} ${term}`)).toEqual([
    'none null',
    'compacted null',
    'applied 1',
    'applied 2',
    'committed 2',
    'stored 2',
    'stored 2',
    'volatile 5',
    'volatile 5',
    'none null',
  ]);
  expect(cellAt(null, 3)).toEqual({ kind: 'none', term: null });
});

/** Null: the member has not reported. */
type LogChange = Partial<LogSummary> | null;

it.each<[string, LogChange[]]>([
  ['No member has reported its log yet.', [null]],
  ['A and C have every entry up to 12.', [{}, null, {}]],
  ['A and B have every entry up to 12.', [{}, { first: 13, terms: [] }]],
  ['B is 1 entry behind.', [{}, { last: 11 }]],
  ['A and C are up to 5 entries behind.', [{ last: 7 }, {}, { last: 11 }]],
  ['B and C have conflicting logs.', [{ last: 7 }, {}, { last: 11, terms: [[6, 2]] }]],
])('the log summary reads "%s" for %j', (sentence, logs) => {
  const moment = momentWith(
    Object.fromEntries(logs.map((log, at) => ['ABC'.charAt(at), { log: { ...LOG, ...log } }])),
  );
  const nodes = moment.nodes.filter((_, at) => logs[at] !== null);
  expect(comparison(compareLogs(membersOf({ ...moment, nodes })))).toBe(sentence);
});
