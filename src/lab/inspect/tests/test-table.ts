import { css, html, nothing } from 'lit';
import type { Algorithm, CustomStatus } from '../../model/api.ts';
import { icon } from '../../common/look/icons.ts';
import { isSameTest, runsOf, type TestChoice } from '../../consistency/report.ts';
import { isBuiltIn } from '../../../harness/cluster/algorithms.ts';
import { countOf, endOf } from '../../../harness/engine/report.ts';
import { TESTS, whyUnfit, type TestDescription, type TestName } from '../../../harness/engine/catalog.ts';
import type { TestView } from '../../model/view.ts';
import * as text from '../../texts/tests.ts';
import { algorithmName } from '../../common/names.ts';
import { titleOf } from './words.ts';

export interface TestTable {
  readonly test: TestView | null;
  /** The run that the panel shows. */
  readonly shown: TestView | null;
  readonly openTabs: number;
  /** The algorithms that get a column. */
  readonly algorithms: readonly Algorithm[];
  /** The user's module, once it has started. */
  readonly module: Pick<CustomStatus, 'workload' | 'hasCas'> | undefined;
  open(run: TestView): void;
  run(choices: readonly TestChoice[]): void;
}

const BASIC_TESTS: readonly TestName[] = [
  'simulation',
  'read-after-write',
  'fault-tolerant-linearizability',
  'eventual-consistency',
  'state-machine',
];
const ROWS = [
  ...TESTS.filter(({ name }) => BASIC_TESTS.includes(name)),
  ...TESTS.filter(({ name }) => !BASIC_TESTS.includes(name)),
];
export const TONES: Readonly<Record<string, string>> = {
  passed: 'good',
  failed: 'bad',
  inconclusive: 'doubt',
};

export const testTableStyles = css`
  table {
    inline-size: 100%;
    border-collapse: collapse;
  }
  th,
  td {
    padding: var(--gap-2);
    border-block-end: 1px solid var(--line);
    text-align: start;
    font-weight: 400;
  }
  td {
    inline-size: 22%;
  }
  td .text-button {
    display: block;
    text-align: start;
    min-inline-size: 2.5rem;
    min-block-size: 2rem;
    color: inherit;
  }
  td [aria-current='true'] {
    font-weight: 650;
  }
  td [aria-disabled='true'] {
    text-decoration: none;
    cursor: not-allowed;
  }
  .current {
    background: var(--sunken);
  }
`;

/** A table of tests by algorithm. Each cell starts a run, and opens the last result. */
export function testTable(table: TestTable): unknown {
  const rows = ROWS.map((test) => ({
    ...test,
    algorithms: table.algorithms.filter((one) => test.algorithms.some((other) => other === one)),
  })).filter(({ algorithms }) => algorithms.length > 0);
  const all = rows
    .filter(({ voters }) => voters <= table.openTabs)
    .flatMap(({ name, algorithms }) => algorithms.map((algorithm) => ({ name, algorithm })))
    .filter((choice) => isFit(table, choice));
  return html`<div>
    <div class="row apart">
      <h3 id="all">${text.heading}</h3>
      <wa-button
        size="s"
        variant="brand"
        ?disabled=${table.test?.report === null}
        @click=${() => table.run(all)}
        >${text.runAll}</wa-button
      >
    </div>
    <table aria-labelledby="all">
      <thead class="small soft">
        <tr>
          <th scope="col">${text.test}</th>
          ${table.algorithms.map((algorithm) => html`<th scope="col">${algorithmName(algorithm)}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (test) =>
            html`<tr class=${test.name === table.shown?.name ? 'current' : ''}>
              <th scope="row">
                <strong>${titleOf(test.name)}</strong>
                <p class="small soft">
                  ${text.claims[test.name]}
                  ${test.voters > table.openTabs ? text.needsTabs(test.voters) : nothing}
                </p>
              </th>
              ${table.algorithms.map((algorithm) => cell(table, test, algorithm))}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

function isFit({ module }: TestTable, { name, algorithm }: TestChoice): boolean {
  return isBuiltIn(algorithm) || module === undefined || whyUnfit(name, module) === null;
}

function cell(
  table: TestTable,
  { name, algorithms, voters }: TestDescription,
  algorithm: Algorithm,
): unknown {
  if (!algorithms.includes(algorithm))
    return html`<td class="small soft">${text.only(algorithms.map(algorithmName))}</td>`;
  const choice = { name, algorithm };
  if (!isFit(table, choice)) return html`<td class="small soft">${text.unfit}</td>`;
  // Use `aria-disabled`, because a disabled button would lose focus when its test starts.
  const isOff = table.test?.report === null || voters > table.openTabs;
  return html`<td>
    <button
      class="text-button"
      aria-label=${text.startOne(titleOf(name), algorithmName(algorithm))}
      aria-disabled=${isOff}
      @click=${isOff ? null : () => table.run([choice])}
    >
      ${text.run}
    </button>
    ${lastResult(table, choice)}
  </td>`;
}

function lastResult(table: TestTable, choice: TestChoice): unknown {
  const { test } = table;
  const isRunning = test?.report === null;
  if (isRunning && isSameTest(test, choice)) return html`<span class="small">${text.running}</span>`;
  const run = runsOf(test).find((other) => isSameTest(other, choice));
  if (!run?.report) return nothing;
  const end = endOf(run.report);
  const count = countOf(run.report);
  const said = end === 'passed' ? text.passed(count) : text.ends[end];
  return html`<div class="small ${TONES[end] ?? ''}">
    <button
      class="text-button number"
      aria-label=${text.showOne(titleOf(run.name), algorithmName(run.algorithm), said)}
      aria-current=${run === table.shown}
      aria-disabled=${isRunning}
      @click=${isRunning ? null : () => table.open(run)}
    >
      ${end === 'passed' ? html`${icon('ok')} ${text.operations(count)}` : said}
    </button>
  </div>`;
}
