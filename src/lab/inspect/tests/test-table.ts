import { css, html, nothing } from 'lit';
import type { Algorithm } from '../../model/api.ts';
import { icon } from '../../common/look/icons.ts';
import { formatCount } from '../../model/texts/format.ts';
import { countOf, endOf, reportsOf } from '../../consistency/report.ts';
import { TESTS, type TestDescription, type TestName } from '../../consistency/common/catalog.ts';
import type { TestView } from '../../model/view.ts';
import * as text from '../texts/test-table.ts';
import { algorithmName, titleOf } from './words.ts';

export interface TestChoice {
  readonly name: string;
  readonly algorithm: Algorithm;
}

export interface TestTable {
  readonly test: TestView | null;
  readonly openTabs: number;
  run(choices: readonly TestChoice[]): void;
}

const ALGORITHMS = ['raft', 'abd'] as const;
const BASIC_TESTS: readonly TestName[] = [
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
    inline-size: 18%;
    white-space: nowrap;
  }
  td .text-button {
    min-inline-size: 2.5rem;
    min-block-size: 2rem;
    color: inherit;
  }
  td [aria-disabled='true'] {
    text-decoration: none;
    cursor: not-allowed;
  }
  .current {
    background: var(--sunken);
  }
`;

/** A table of tests by algorithm. Each cell shows the last result and starts a new run. */
export function testTable(table: TestTable): unknown {
  const all = ROWS.filter(({ voters }) => voters <= table.openTabs).flatMap(({ name, algorithms }) =>
    algorithms.map((algorithm) => ({ name, algorithm })),
  );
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
          ${ALGORITHMS.map((algorithm) => html`<th scope="col">${algorithmName(algorithm)}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${ROWS.map(
          (test) =>
            html`<tr class=${test.name === table.test?.name ? 'current' : ''}>
              <th scope="row">
                <strong>${titleOf(test.name)}</strong>
                <p class="small soft">
                  ${text.claims[test.name]}
                  ${test.voters > table.openTabs ? text.needsTabs(test.voters) : nothing}
                </p>
              </th>
              ${ALGORITHMS.map((algorithm) => cell(table, test, algorithm))}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

function cell(
  table: TestTable,
  { name, algorithms, voters }: TestDescription,
  algorithm: Algorithm,
): unknown {
  if (!algorithms.includes(algorithm)) return html`<td class="small soft">${text.raftOnly}</td>`;
  const { shown, said, tone = '' } = lastRun(table.test, { name, algorithm });
  // Use `aria-disabled`, because a disabled button would lose focus when its test starts.
  const isOff = table.test?.report === null || voters > table.openTabs;
  return html`<td class=${tone}>
    <button
      class="text-button number"
      aria-label=${text.runOne(titleOf(name), algorithmName(algorithm), said)}
      aria-disabled=${isOff}
      @click=${isOff ? null : () => table.run([{ name, algorithm }])}
    >
      ${shown}
    </button>
  </td>`;
}

function lastRun(
  test: TestView | null,
  { name, algorithm }: TestChoice,
): { shown: unknown; said: string | null; tone?: string | undefined } {
  const isOfCell = (run: { name: string; algorithm: string }): boolean =>
    run.name === name && run.algorithm === algorithm;
  if (test?.report === null && isOfCell(test)) return { shown: text.running, said: text.running };
  const report = reportsOf(test).find(isOfCell);
  if (report === undefined) return { shown: text.run, said: null };
  const end = endOf(report);
  const tone = TONES[end];
  if (end !== 'passed') return { shown: text.ends[end], said: text.ends[end], tone };
  const count = countOf(report);
  return { shown: html`${icon('ok')}${formatCount(count)}`, said: text.passed(count), tone };
}
