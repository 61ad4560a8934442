import { LitElement, css, html, type PropertyValues } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { TestView } from '../../model/view.ts';
import { controls } from '../../common/look/controls.ts';
import * as text from '../../texts/tests.ts';

const MAX_CLIENT_TABS = 9;

/** The command that repeats a run in a new cluster. If `test` is null, the command runs all tests. */
export function commandOf(test: TestView | null, tabs: number): string {
  const words = ['npx --no-install tabraft client'];
  if (test === null) return words.join(' ');
  if (tabs > 3) words.push(`--tabs ${Math.min(tabs, MAX_CLIENT_TABS)}`);
  words.push(`--test ${test.name} --algorithm ${test.algorithm} --seed ${test.seed}`);
  if (test.name === 'nemesis') {
    // By default, the command also injects faults that a page cannot.
    const faults = test.faults.length > 0 ? test.faults : Object.keys(test.report?.faults ?? {});
    words.push(`--duration ${test.durationMs / 1000}s`, ...faults.map((kind) => `--fault ${kind}`));
  }
  return words.join(' ');
}

/** A Playwright test for the lab at `url`. docs/testing/consistency-tests.md has the same text. */
export function playwrightTestOf(url: string): string {
  return `import { expect, test } from '@playwright/test';
import type {} from 'tabraft/lab'; // declares window.tabraft

test('three tabs stay consistent while one is cut off', async ({ context, page }) => {
  test.setTimeout(120_000);
  for (const tab of [page, await context.newPage(), await context.newPage()]) {
    await tab.goto('${url.replaceAll("'", '%27')}');
    await tab.waitForFunction(() => 'tabraft' in window);
    await tab.evaluate(() => window.tabraft.ready());
  }
  const report = await page.evaluate(() => window.tabraft.tests.run('fault-tolerant-linearizability'));
  expect(report, report.error).toMatchObject({ passed: true, verdict: 'linearizable' });
});
`;
}

/** Code with a button that copies it. */
@customElement('tabraft-code-block')
export class CodeBlock extends LitElement {
  @property() heading = '';
  @property() code = '';
  @state() private outcome = '';

  static override readonly styles = [
    controls,
    css`
      .text-button {
        min-block-size: 2rem;
      }
      pre {
        margin: var(--gap-1) 0 0;
        padding: var(--gap-3);
        font: 0.8125rem/1.5 var(--mono);
        white-space: pre-wrap;
      }
    `,
  ];

  override willUpdate(changed: PropertyValues): void {
    if (changed.has('code')) this.outcome = '';
  }

  override render(): unknown {
    return html`<div class="row">
        <h3>${this.heading}</h3>
        <button class="text-button" aria-label=${text.copyOf(this.heading)} @click=${this.#copy}>
          ${text.copy}
        </button>
        <span class="small soft" role="status">${this.outcome}</span>
      </div>
      <pre
        class="scroller"
        translate="no"
        tabindex="0"
        role="region"
        aria-label=${this.heading}
        .textContent=${this.code}
      ></pre>`;
  }

  readonly #copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(this.code);
      this.outcome = text.copied;
    } catch {
      this.outcome = text.notCopied;
    }
  };
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-code-block': CodeBlock;
  }
}
