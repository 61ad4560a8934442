import { LitElement, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { LogEntryView } from '../../model/api.ts';
import { controls } from '../../common/look/controls.ts';
import { entryContent, type ReadEntry } from '../logs/entry.ts';
import * as text from '../texts/timeline/event-details.ts';

/** What an entry holds to which an event belongs. Traces have no values, so it is read from the log. */
@customElement('tabraft-event-entry')
export class EventEntry extends LitElement {
  @property({ attribute: false }) index = 0;
  @property({ attribute: false }) term = 0;
  @property({ attribute: false }) read: ReadEntry | null = null;
  @state() private entry: LogEntryView | null = null;

  static override readonly styles = [controls];

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    if (['index', 'term', 'read'].some((name) => changed.has(name))) void this.#load();
  }

  override render(): unknown {
    const { entry, index, term } = this;
    // Another entry may have taken its place.
    if (entry?.index !== index || entry.term !== term) return nothing;
    return html`<div class="small">
      <p>${text.entry(index, term)}</p>
      ${entryContent(entry)}
    </div>`;
  }

  async #load(): Promise<void> {
    // Where it cannot be read, the event says all that there is to say.
    const entry = await this.read?.(this.index).catch(() => null);
    this.entry = entry ?? null;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-event-entry': EventEntry;
  }
}
