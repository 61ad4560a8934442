import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runChartOf, SLICES } from '../../../../src/harness/engine/run-chart.ts';
import { healingOf, nextStepOf } from '../../../../src/lab/inspect/tests/tests.ts';
import { marksOf, placeLabels } from '../../../../src/lab/inspect/tests/run-picture.ts';
import { commandOf, playwrightTestOf } from '../../../../src/lab/inspect/tests/scripts.ts';
import { shownVerdict } from '../../../../src/lab/inspect/tests/words.ts';
import { measuredTest, readyView, testReport, testView } from '../../../ui/fake-controller.ts';

it('the manual contains the Playwright test that the page shows', () => {
  const manual = readFileSync(
    new URL('../../../../docs/testing/consistency-tests.md', import.meta.url),
    'utf8',
  );
  expect(manual.replaceAll('\r', '')).toContain(playwrightTestOf('/'));
});

it('the CLI command includes the run’s options', () => {
  expect(commandOf(null, 1)).toBe('npx --no-install tabraft client');
  expect(commandOf(testView({ durationMs: 7000, faults: ['crash'] }), 5)).toBe(
    'npx --no-install tabraft client --tabs 5 --test nemesis --algorithm raft --seed 7 --duration 7s --fault crash',
  );
});

it('a label uses the first row with free space, and stays within the chart', () => {
  const labels = [0, 10, 20, 30, 56, 190].map((left) => ({ left, width: 50 }));
  const places = placeLabels(labels, 200);
  expect(places.map((place) => place?.row ?? null)).toEqual([0, 1, 2, null, 0, 0]);
  expect(places.at(-1)?.left).toBe(150);
});

it('a lane shows each wait as one bar, and marks a response only if one arrived', () => {
  const requests = [
    { member: 'A', fromMs: 0, toMs: 5, isAnswered: true },
    { member: 'A', fromMs: 10, toMs: 20, isAnswered: false },
  ];
  expect(marksOf(runChartOf(requests, [], SLICES)?.lanes[0]?.slices ?? [])).toEqual([
    { state: 'waiting', from: 0, to: 5 },
    { state: 'answered', from: 5, to: 6 },
    { state: 'waiting', from: 10, to: 21 },
  ]);
});

it('the verdict reports only checked operations as linearizable', () => {
  const judged = testView({ report: testReport({ operations: 176, checked: 292 }) });
  expect(shownVerdict(judged).sentences[1]).toMatch(/^The history of 292 operations is linearizable/);
  const unjudged = testView({ report: testReport({ operations: 176, verdict: null }) });
  expect(shownVerdict(unjudged).sentences[1]).toBe('176 operations returned the expected result.');
});

it.each([
  ['running', 'again'],
  ['paused', 'heal'],
  ['stopped', 'heal'],
  ['gone', 'open-tab'],
] as const)('the panel suggests a next step when a voter is %s: %s', (state, next) => {
  const view = readyView();
  const nodes = view.nodes.map((node) => (node.name === 'B' ? { ...node, state } : node));
  const test = testView({ report: testReport({ passed: false, inconclusive: true }) });
  expect(nextStepOf({ ...view, nodes, test })).toBe(next);
});

it('the CLI command requests no more tabs than the client supports', () => {
  expect(commandOf(testView({}), 12)).toContain('--tabs 9 ');
});

it.each([0, 5])('only a verdict on Raft mentions its invariants, after %i trace events', (traceEvents) => {
  const report = testReport({ traceEvents });
  expect(shownVerdict(testView({ report })).sentences.join(' ')).toContain('Raft’s invariants');
  expect(shownVerdict(testView({ report, algorithm: 'abd' })).sentences.join(' ')).not.toContain('Raft');
});

it('a measurement does not claim consistency', () => {
  expect(shownVerdict(measuredTest()).kind).toBe('measured');
});

it('healing during a test ends only the user’s faults', () => {
  const rules = ['test:cut', 'mine'].map((id) => ({ id, kind: 'drop' as const }));
  const obstacles = [
    { kind: 'pause', member: 'A' },
    { kind: 'crash', member: 'B' },
    { kind: 'closed', member: 'C' },
  ] as const;
  expect(healingOf({ rules, test: testView({ obstacles }) })).toEqual([
    { kind: 'clear-rule', id: 'mine' },
    { kind: 'resume', name: 'A' },
    { kind: 'restart', name: 'B' },
  ]);
});
