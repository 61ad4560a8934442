import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { repeat } from '../../common/look/repeat.ts';
import { ActionEvent } from '../../common/action.ts';
import type { PageCommand } from '../../model/commands.ts';
import { controls } from '../../common/look/controls.ts';
import { label } from '../../common/look/label.ts';
import type { PageView } from '../../model/view.ts';
import { styles } from './fault-form.ts';
import * as text from '../../texts/faults.ts';
import { isHeldByLesson, isOfLesson } from '../../model/script-rules.ts';
import { countsOf, networkFaults } from './network-faults.ts';
import * as actions from '../../texts/actions.ts';

/** An active fault. */
interface FaultRow {
  readonly id: string;
  readonly sentence: string;
  readonly detail: string;
  /** The button that heals the fault, or null if the running lesson will heal it. */
  readonly remedy: { readonly name: string; readonly commands: readonly PageCommand[] } | null;
}

const NODE_FAULTS = {
  stopped: { say: text.isDown, detail: text.downDetail, action: actions.restart, kind: 'restart' },
  paused: { say: text.isPaused, detail: text.pausedDetail, action: actions.resume, kind: 'resume' },
} as const;

/** Lists the stopped and paused members, followed by the network faults. */
export function faultRows(view: Pick<PageView, 'nodes' | 'rules' | 'links' | 'simulated'>): FaultRow[] {
  const isInLesson = isHeldByLesson(view);
  const ofNodes = view.nodes.flatMap(({ name, state }): FaultRow[] => {
    if (state !== 'stopped' && state !== 'paused') return [];
    const { say, detail, action, kind } = NODE_FAULTS[state];
    const remedy = isInLesson ? null : { name: action, commands: [{ kind, name }] };
    return [{ id: `node ${name}`, sentence: say(name), detail, remedy }];
  });
  const ofNetwork = networkFaults(view.rules).map((fault): FaultRow => {
    const commands = fault.rules.map(({ id }): PageCommand => ({ kind: 'clear-rule', id }));
    return {
      id: `rules ${fault.id}`,
      sentence: text.networkFault(fault.parts),
      detail: text.counted(countsOf(fault, view.links)),
      remedy: isInLesson && isOfLesson(fault) ? null : { name: actions.heal, commands },
    };
  });
  return [...ofNodes, ...ofNetwork];
}

/** Lists the active faults, with buttons to heal them. */
@customElement('tabraft-active-faults')
export class ActiveFaults extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;

  static override readonly styles = [
    controls,
    styles,
    css`
      header.row {
        justify-content: space-between;
        min-block-size: var(--control);
        margin-block-end: var(--gap-2);
      }
      strong {
        font-weight: 650;
      }
    `,
  ];

  override render(): unknown {
    if (this.view === null) return nothing;
    const rows = faultRows(this.view);
    const unheard = this.view.nodes.filter(({ state }) => state === 'gone' || state === 'asleep');
    return html`
      <header class="row">
        <h2 tabindex="-1">${text.faultsOn(rows.length)}</h2>
        ${
          rows.some(({ remedy }) => remedy !== null)
            ? html`<wa-button
                appearance="outlined"
                size="s"
                @click=${() => this.#ask([{ kind: 'clear-all-rules' }])}
                >${label(text.healAll, text.healAllFaults)}</wa-button
              >`
            : nothing
        }
      </header>
      <ul>
        ${rows.length === 0 ? html`<li class="soft">${text.invitation}</li>` : nothing}
        ${repeat(
          rows,
          ({ id }) => id,
          (row) => this.#renderRow(row),
        )}
        ${unheard.length === 0 ? nothing : html`<li class="soft">${text.unheard(unheard.map(({ name }) => name))}</li>`}
      </ul>
    `;
  }

  #renderRow({ sentence, detail, remedy }: FaultRow): unknown {
    return html`<li>
      <div>
        <strong>${sentence}</strong>
        <p class="small soft number">${detail}</p>
      </div>
      ${
        remedy === null
          ? html`<span class="small soft">${text.ofLesson}</span>`
          : html`<wa-button variant="brand" size="s" @click=${() => this.#ask(remedy.commands)}
              >${label(remedy.name, text.remedyFor(remedy.name, sentence))}</wa-button
            >`
      }
    </li>`;
  }

  #ask(commands: readonly PageCommand[]): void {
    // The button disappears with its fault, so move focus to the panel's heading.
    this.renderRoot.querySelector('h2')?.focus({ preventScroll: true });
    for (const command of commands) this.dispatchEvent(new ActionEvent(command));
  }
}
