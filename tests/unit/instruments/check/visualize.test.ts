import { expect, it } from 'vitest';
import { operationsOf, type HistoryEvent } from '../../../../src/instruments/check/history/history.ts';
import { checkOperations } from '../../../../src/instruments/check/linearizability.ts';
import { renderHtml } from '../../../../src/instruments/check/visualize.ts';
import { drawHistory } from '../../../../tools/bench/history.ts';
import { linearizableHistory, mutated } from '../../../support/brute-force.ts';

function page(file: string, events: readonly HistoryEvent[]): string {
  const parsed = operationsOf(events);
  if (!parsed.ok) throw new Error(parsed.reason);
  return renderHtml([
    {
      file,
      result: checkOperations(parsed.operations, { timeLimitMs: 10_000, now: () => performance.now() }),
    },
  ]);
}

it('draws every operation, and the linearization of a valid history', () => {
  const events = linearizableHistory({ seed: 3, operations: 30, clients: 4, infoRate: 0.1 });
  const html = page('history.jsonl', events);
  expect(html.match(/class="bar /g)).toHaveLength(30);
  const known = events.filter(({ type }) => type === 'ok').length;
  expect(html.match(/class="dot"/g)?.length).toBeGreaterThanOrEqual(known);
  expect(html).not.toContain('data-error aria-label');
});

it('marks and explains the first error in an invalid history', () => {
  const events = mutated(linearizableHistory({ seed: 8, operations: 40, clients: 4, values: 1000 }), 8, 3);
  const html = page('history.jsonl', events);
  expect(html).toContain('data-error aria-label');
  expect(html).toContain('The history is not linearizable once this operation returns');
  expect(html.match(/<svg/g)?.length).toBeGreaterThan(0);
});

it('draws the end of a long history if the error is there', () => {
  const events = [
    ...drawHistory({ clients: 3, keys: 1, reads: 0.5, unknown: 0, operations: 10_000, seed: 1 }),
  ];
  const read = { index: 0, time: 1e9, process: 'late', f: 'get', key: 'k1' } as const;
  const stale: HistoryEvent[] = [
    { ...read, type: 'invoke', value: null },
    { ...read, type: 'ok', value: null },
  ];
  const good = page('good.jsonl', events);
  expect(good.match(/class="bar /g)).toHaveLength(2000);
  expect(good).toContain('Operations 1 to 2,000 of 10,000');
  const bad = page('bad.jsonl', [...events, ...stale]);
  expect(bad).toContain('Operations 8,002 to 10,001 of 10,001');
  expect(bad).toContain('data-error aria-label="late: get, read nothing');
});

it('shows what clients wrote as text, never as markup', () => {
  const html = page('<b>.jsonl', [
    {
      index: 0,
      time: 0,
      process: '<i>',
      type: 'invoke',
      f: 'put',
      key: '"><script>',
      value: '<script>alert(1)',
    },
    { index: 1, time: 1, process: '<i>', type: 'ok', f: 'put', key: '"><script>', value: null },
  ]);
  expect(html.match(/<script>/g)).toHaveLength(1);
  expect(html).not.toContain('<i>');
  expect(html).not.toContain('<b>');
});

it('shows the state before and after each operation, including lock and multi-key operations', () => {
  const at = { index: 0, time: 0, process: 'c1' } as const;
  const change = { if: [{ lock: 'job', token: 7 }], then: [{ put: 'report', value: '1' }], else: [] };
  const html = page('history.jsonl', [
    { ...at, type: 'invoke', f: 'acquire', key: 'job', value: null },
    { ...at, type: 'ok', f: 'acquire', key: 'job', value: 7 },
    { ...at, type: 'invoke', f: 'transact', key: '', value: change },
    { ...at, type: 'ok', f: 'transact', key: '', value: null },
  ]).replaceAll('&#34;', '"');
  expect(html).toContain('<h2>Lock "job" with key "report" ');
  expect(html).toContain('Before: "job" free. After: "job" held with token 7.');
  expect(html).toContain('Before: "report": nothing, "job" held with token 7. After: "report": "1", ');
});

type Call = Pick<HistoryEvent, 'f' | 'key' | 'value'> & { readonly result?: HistoryEvent['value'] };

function pageOf(calls: readonly Call[]): string {
  const events = calls.flatMap(({ result = null, ...call }) => [
    { index: 0, time: 0, process: 'c1', type: 'invoke', ...call },
    { index: 0, time: 0, process: 'c1', type: 'ok', ...call, value: result },
  ]);
  return page('history.jsonl', events as HistoryEvent[]).replaceAll('&#34;', '"');
}

const times = (count: number, call: (at: number) => Call): Call[] =>
  Array.from({ length: count }, (_, at) => call(at));
const appends = (count: number): Call[] =>
  times(count, (at) => ({ f: 'append', key: 'x', value: `<${1000 + at}>` }));
const TRANSACTION: Call = {
  f: 'transact',
  key: '',
  value: {
    if: [],
    then: [
      { put: 'x', value: '' },
      { put: 'y', value: '' },
    ],
    else: [],
  },
};

it.each<[string, (count: number) => Call[]]>([
  ['appends', appends],
  ['appends after a transaction', (count) => [TRANSACTION, ...appends(count)]],
  [
    'calls after a wrong read',
    (count) => [...appends(count), { f: 'get', key: 'x', value: null }, ...appends(count)],
  ],
  [
    'holders of a shared lock',
    (count) =>
      times(count, (at) => ({
        f: 'acquire',
        key: 'x',
        value: { mode: 'shared', ifAvailable: false, steal: false },
        result: at + 1,
      })),
  ],
])('the page grows linearly with the number of %s', (_, calls) => {
  expect(pageOf(calls(800)).length).toBeLessThan(4.4 * pageOf(calls(200)).length);
});

it('shows the start, the end and the length of a long state, but the whole result of a read', () => {
  const start = 'a'.repeat(39);
  const end = 'z'.repeat(39);
  const value = `${start}🙂 middle 🙂${end}`;
  const html = pageOf([
    { f: 'put', key: 'x', value },
    { f: 'get', key: 'x', value: null, result: value },
  ]);
  expect(html).toContain(
    `get, read "${value}". Position 2 in the order. Before: "${start}"…"${end}" (length 90).`,
  );
});
