import { html, LitElement, css } from 'lit';
import '@awesome.me/webawesome/dist/components/input/input.js';
import { customElement, property, state } from 'lit/decorators.js';
import { ActionEvent, isolationRules } from '../common/action.ts';
import { label } from '../common/look/label.ts';
import type { Steer } from '../model/simulation.ts';
import { isolation } from '../../instruments/proxy/presets.ts';
import type { Act } from '../../sim/steered/script.ts';
import { stateOf, type PageView } from '../model/view.ts';
import { controls } from '../common/look/controls.ts';
import * as text from '../texts/simulated.ts';

export function steer(from: EventTarget | null, what: Steer): void {
  from?.dispatchEvent(new ActionEvent({ kind: 'steer', steer: what }));
}

/** Renders a simulation control. `spoken` is its accessible name, which distinguishes buttons with the same label. */
export function steerButton(shown: string, what: Steer, spoken = shown, isDisabled = false): unknown {
  return html`<wa-button
    appearance="outlined"
    size="s"
    ?disabled=${isDisabled}
    @click=${({ target }: Event) => steer(target, what)}
    >${spoken === shown ? shown : label(shown, spoken)}</wa-button
  >`;
}

export function valueOf({ target }: Event): string {
  return (target as HTMLInputElement).value;
}

export const KEY = 'x';
/** The extra time of a slow disk's write: longer than a round trip, but short enough to win an election. */
export const SLOW_DISK_MS = 500;
/** The client's timeout, which allows a commit on slow disks without making the user wait long for a failure. */
const TIMEOUT_MS = 2000;

export type Move = 'write' | 'read' | 'elect' | 'crash' | 'restart' | 'cutOff' | 'heal';

/** Each write gets a unique value, so that a read shows which write it saw. */
export function nextValue({ simulated }: PageView): string {
  return String((simulated?.grade?.writes ?? 0) + 1);
}

/** The actions currently available for this node, in button order. */
export function movesAt(view: PageView, name: string): (readonly [Move, Act])[] {
  const cuts = isolationRules(view.rules, name);
  return [
    ['write', ['write', name, [{ op: 'SET', key: KEY, val: nextValue(view) }], TIMEOUT_MS]],
    ['read', ['read', name, [KEY], TIMEOUT_MS]],
    ['elect', ['campaign', name]],
    stateOf(view.nodes, name) === 'stopped' ? ['restart', ['restart', name]] : ['crash', ['crash', name]],
    cuts.length > 0 ? ['heal', ['clear-rules', cuts]] : ['cutOff', ['set-rules', isolation(name)]],
  ];
}

/** Offers a link to the simulation's current state. */
@customElement('tabraft-share-link')
export class ShareLink extends LitElement {
  /** The link to share, or null unless the simulation is paused. */
  @property({ attribute: false }) link: string | null = null;
  /** The result of the last attempt to copy the link. */
  @state() private copied: { readonly link: string; readonly text: string } | null = null;

  static override readonly styles = [
    controls,
    css`
      .link wa-input {
        flex: 1 1 12rem;
      }
    `,
  ];

  override render(): unknown {
    const { link } = this;
    if (link === null) return html`<div class="row">${steerButton(text.pauseToShare, { do: 'pause' })}</div>`;
    const copy = async (): Promise<void> => {
      try {
        await navigator.clipboard.writeText(link);
        this.copied = { link, text: text.copied };
      } catch {
        // The browser refused, or the page is not secure and has no clipboard.
        this.copied = { link, text: text.notCopied };
      }
    };
    return html`<div class="row link">
      <wa-input class="unlabelled" size="s" readonly label=${text.link} .value=${link}></wa-input>
      <wa-button appearance="outlined" size="s" @click=${copy}>${text.copy}</wa-button>
      <span class="small soft" role="status">${this.copied?.link === link ? this.copied.text : ''}</span>
    </div>`;
  }
}
