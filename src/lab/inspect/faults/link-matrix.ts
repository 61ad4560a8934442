import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { FaultRule, LinkCounters } from '../../model/api.ts';
import { linkState, type LinkFaultState } from '../../../instruments/proxy/rules.ts';
import { ActionEvent } from '../../common/action.ts';
import { linkRuleId, setLinkFault } from '../../common/link-rules.ts';
import { controls } from '../../common/look/controls.ts';
import { icon, type IconName } from '../../common/look/icons.ts';
import type { PageView } from '../../model/view.ts';
import * as text from '../../texts/faults.ts';

const ICONS: Record<LinkFaultState, IconName> = {
  open: 'open-link',
  cut: 'failed',
  holding: 'paused',
  lossy: 'unknown',
  slow: 'slow',
  shuffled: 'shuffled',
};

type Place = readonly [row: number, column: number];

const STEPS: Readonly<Record<string, Place>> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
};

/** All directed links. Each is a button that shows the effect of the rules, and cuts or heals the link. */
@customElement('tabraft-link-matrix')
export class LinkMatrix extends LitElement {
  @property({ attribute: false }) rules: FaultRule[] = [];
  @property({ attribute: false }) links: LinkCounters[] = [];
  @property({ attribute: false }) nodes: PageView['nodes'] = [];
  @property({ attribute: false }) isSimulated = false;
  /** The link whose counts are shown. Only this one is in the tab order. */
  @state() private chosen: Place = [0, 1];

  static override readonly styles = [
    controls,
    css`
      table {
        border-collapse: separate;
        border-spacing: 3px;
        inline-size: 100%;
        table-layout: fixed;
      }
      th {
        font: 700 0.875rem/1.2 var(--mono);
        padding: 0.2rem;
        overflow-wrap: anywhere;
      }
      th.corner {
        font: 500 0.75rem/1.2 inherit;
        color: var(--ink-soft);
        text-align: start;
      }
      /* A native button, because wa-button cannot expose a pressed state or leave the tab order. */
      button {
        display: grid;
        justify-items: center;
        align-content: center;
        gap: 0.1rem;
        inline-size: 100%;
        min-inline-size: 0;
        min-block-size: var(--control);
        padding: 0.3rem 0;
        border: 1px solid var(--line-strong);
        border-radius: var(--radius-small);
        background: var(--surface);
        color: inherit;
        font: inherit;
        font-size: 0.75rem;
        font-weight: 500;
        cursor: pointer;
        touch-action: manipulation;
        transition: background-color 120ms;
      }
      button:hover {
        background: color-mix(in oklab, var(--surface), var(--ink) 7%);
      }
      button:active {
        background: color-mix(in oklab, var(--surface), var(--ink) 14%);
      }
      td.self {
        text-align: center;
        color: var(--ink-soft);
      }
      .open {
        color: var(--ink-soft);
      }
      button[data-state='cut'] {
        color: var(--bad);
        border: 2px solid currentColor;
        font-weight: 700;
      }
      button[data-state='holding'],
      button[data-state='lossy'],
      button[data-state='slow'],
      button[data-state='shuffled'] {
        color: var(--doubt);
        border: 2px dashed currentColor;
      }
      .detail {
        min-block-size: 2.9em;
        margin-block-start: var(--gap-2);
        overflow-wrap: anywhere;
      }
    `,
  ];

  override render(): unknown {
    const names = this.nodes.map(({ name }) => name);
    if (names.length < 2) return html`<p class="small soft">${text.noLinks}</p>`;
    return html`
      <div class="scroller">
        <table aria-label=${text.links} @keydown=${this.#onKey}>
          <tr>
            <th class="corner" scope="col">${text.fromTo}</th>
            ${names.map((name) => html`<th scope="col">${name}</th>`)}
          </tr>
          ${this.nodes.map(
            (node, row) =>
              html`<tr>
                <th scope="row">
                  ${node.name}${node.state === 'running' ? nothing : html`<div class="small bad">${node.state}</div>`}
                </th>
                ${names.map((to, column) => this.#renderLink(node.name, to, [row, column]))}
              </tr>`,
          )}
        </table>
      </div>
      <p class="small soft detail">${this.#detail(names)}</p>
      <p class="small soft">${text.surplus} ${this.isSimulated ? nothing : text.countedApart}</p>
    `;
  }

  #renderLink(from: string, to: string, place: Place): unknown {
    if (from === to) return html`<td class="self">·</td>`;
    const { state: link, rules } = linkState(this.rules, from, to);
    const isCut = rules.some(({ id }) => id === linkRuleId(from, to));
    const toggle = (): void => {
      for (const action of setLinkFault(this.rules, from, to, isCut ? [] : [{ kind: 'drop' }]))
        this.dispatchEvent(new ActionEvent(action));
    };
    return html`<td>
      <button
        class=${link}
        data-state=${link}
        data-place=${place.join()}
        tabindex=${this.#isChosen(place) ? 0 : -1}
        aria-pressed=${isCut}
        aria-label=${text.link(
          from,
          to,
          link,
          rules.map(({ id }) => id),
        )}
        @focus=${() => (this.chosen = place)}
        @mouseenter=${() => (this.chosen = place)}
        @click=${toggle}
      >
        ${icon(ICONS[link])}<span aria-hidden="true">${link}</span>
      </button>
    </td>`;
  }

  #isChosen([row, column]: Place): boolean {
    const size = this.nodes.length;
    const [chosenRow, chosenColumn] = this.chosen;
    // Fall back to the first link if the selected one no longer exists because a member has left.
    if (chosenRow >= size || chosenColumn >= size) return row === 0 && column === 1;
    return row === chosenRow && column === chosenColumn;
  }

  #detail(names: readonly string[]): unknown {
    const [from = '', to = ''] = this.chosen.map((position) => names[position]);
    const { rules, state: link } = linkState(this.rules, from, to);
    const counters = this.links.find((candidate) => candidate.from === from && candidate.to === to);
    return text.details(
      from,
      to,
      link,
      rules.map(({ id }) => id),
      counters,
    );
  }

  readonly #onKey = (event: KeyboardEvent): void => {
    const step = STEPS[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const row = this.chosen[0] + step[0];
    const column = this.chosen[1] + step[1];
    // Skips the diagonal, which has no links.
    const place = row === column ? [row + step[0], column + step[1]] : [row, column];
    this.renderRoot.querySelector<HTMLElement>(`[data-place='${place.join()}']`)?.focus();
  };
}
