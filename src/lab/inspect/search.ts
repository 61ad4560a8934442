import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html, nothing, type PropertyValues } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { describeTraceEvent, Names } from '../../instruments/trace/events/describe.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { timeLabel } from '../common/time-labels.ts';
import * as text from './texts/search.ts';
import { controls } from '../common/look/controls.ts';
import type { Playback } from '../playback/playback.ts';
import { RevealEvent } from '../common/reveal.ts';

const MAX_FOUND = 12;

interface Found {
  readonly event: TraceEvent;
  readonly said: string;
}

/** Searches all nodes' events by word, key or number. Selecting a result moves playback to that moment. */
@customElement('tabraft-search')
export class Search extends LitElement {
  /** The events to search, sorted by time. */
  @property({ attribute: false }) events: readonly TraceEvent[] = [];
  @property({ attribute: false }) playback: Playback | null = null;
  /** A query supplied by another component. */
  @property({ attribute: false }) wanted = '';
  @state() private found: readonly Found[] | null = null;

  static override readonly styles = [
    controls,
    css`
      li button {
        inline-size: 100%;
        min-block-size: 1.75rem;
        border: 0;
        background: none;
        color: inherit;
        font: inherit;
        text-align: start;
        overflow-wrap: anywhere;
        cursor: pointer;
      }
      li button:hover {
        background: color-mix(in oklab, transparent, var(--ink) 7%);
      }
      ul {
        margin-block-start: var(--gap-2);
      }
    `,
  ];

  override willUpdate(changed: PropertyValues<this>): void {
    if (changed.has('wanted') && this.wanted !== '') this.#search(this.wanted);
  }

  override updated(changed: PropertyValues<this>): void {
    // Focus the search field, because the control that requested the search is in a panel that is now hidden.
    if (changed.has('wanted') && this.wanted !== '') this.renderRoot.querySelector('wa-input')?.focus();
  }

  override render(): unknown {
    const { found } = this;
    return html`
      <wa-input
        class="unlabelled"
        type="search"
        label=${text.search}
        placeholder=${text.examples}
        autocomplete="off"
        .value=${this.wanted}
        @input=${({ currentTarget }: Event) => this.#search((currentTarget as WaInput).value ?? '')}
      ></wa-input>
      <p class="hidden-text" role="status">${found === null ? '' : text.counted(found.length)}</p>
      ${
        found === null
          ? nothing
          : found.length === 0
            ? html`<p class="small soft">${text.nothing}</p>`
            : html`<ul class="small scroller" aria-label=${text.found}>
                ${found.map(
                  ({ event, said }) =>
                    html`<li>
                      <button @click=${() => this.#show(event)}>
                        <span class="soft number">${timeLabel(event.time, 1)}</span> ${event.name ?? ''}
                        ${said}
                      </button>
                    </li>`,
                )}
              </ul>`
      }
    `;
  }

  /** Finds the newest events that match every word. */
  #search(wanted: string): void {
    const words = wanted.toLowerCase().split(/\s+/).filter(Boolean);
    if (words.length === 0) {
      this.found = null;
      return;
    }
    const names = new Names();
    for (const event of this.events) names.add(event);
    const found: Found[] = [];
    for (let at = this.events.length - 1; at >= 0 && found.length < MAX_FOUND; at -= 1) {
      const event = this.events[at];
      if (event === undefined) continue;
      const said = describeTraceEvent(event, names.of);
      const whole = `${event.name ?? ''} ${said}`.toLowerCase();
      if (words.every((word) => whole.includes(word))) found.push({ event, said });
    }
    this.found = found;
  }

  #show(event: TraceEvent): void {
    this.playback?.seek(event.time);
    this.dispatchEvent(new RevealEvent(event));
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-search': Search;
  }
}
