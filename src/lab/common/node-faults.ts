import { LitElement, html } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { NodeAction } from '../model/api.ts';
import { ActionEvent, type Action } from './action.ts';
import { controls } from './look/controls.ts';
import { label } from './look/label.ts';
import type { ShownNodeState, PageView } from '../model/view.ts';
import * as actions from '../texts/actions.ts';
import * as text from '../texts/common.ts';

export const NODE_ACTION_LABELS: Record<NodeAction, string> = {
  pause: actions.pause,
  resume: actions.resume,
  crash: actions.crash,
  restart: actions.restart,
  campaign: actions.forceElection,
  wipe: actions.wipe,
};

const ACTIONS = Object.keys(NODE_ACTION_LABELS) as NodeAction[];

/** The actions that make sense for a node in each state. */
const POSSIBLE: Record<ShownNodeState, readonly NodeAction[]> = {
  running: ['pause', 'crash', 'restart', 'campaign', 'wipe'],
  paused: ['resume', 'crash', 'restart', 'wipe'],
  stopped: ['restart'],
  asleep: [],
  gone: [],
};

export function isPossible(action: NodeAction, now: ShownNodeState): boolean {
  return POSSIBLE[now].includes(action);
}

/** Controls for injecting faults into any tab's node. */
@customElement('tabraft-node-faults')
export class NodeFaults extends LitElement {
  @property({ attribute: false }) nodes: PageView['nodes'] = [];
  @state() private chosen = '';

  static override readonly styles = [controls];

  override render(): unknown {
    const node = this.nodes.find(({ name }) => name === this.chosen) ?? this.nodes[0];
    if (node === undefined) return null;
    return html`
      <div class="row">
        <label class="check" for="node">${text.node}</label>
        <select
          id="node"
          style="inline-size: auto"
          @change=${(event: Event) => (this.chosen = (event.currentTarget as HTMLSelectElement).value)}
        >
          ${this.nodes.map(
            ({ name, state: now }) =>
              html`<option value=${name} ?selected=${name === node.name}>
                ${name}${now === 'running' ? '' : ` (${now})`}
              </option>`,
          )}
        </select>
        ${nodeButtons(node, (action) => this.dispatchEvent(new ActionEvent(action)))}
      </div>
    `;
  }
}

function nodeButtons(
  { name, state: now }: PageView['nodes'][number],
  ask: (action: Action) => void,
): unknown {
  return ACTIONS.map(
    (kind) =>
      html`<wa-button
        variant=${kind === 'wipe' ? 'danger' : 'neutral'}
        appearance="outlined"
        size="s"
        ?disabled=${!isPossible(kind, now)}
        @click=${() => ask({ kind, name })}
        >${label(NODE_ACTION_LABELS[kind], text.actOn(NODE_ACTION_LABELS[kind], name))}</wa-button
      >`,
  );
}
