import { LitElement, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { LogEntryView } from '../../model/api.ts';
import { controls } from '../../common/look/controls.ts';
import { entryContent, type ReadEntry } from './entry.ts';
import * as text from '../../texts/timeline.ts';

/** Shows the log entry that an event refers to. Traces contain no values, so the entry is read from the log. */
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
    // Show nothing if the log now has a different entry at this index.
    if (entry?.index !== index || entry.term !== term) return nothing;
    return html`<div class="small">
      <p>${text.entry(index, term)}</p>
      ${entryContent(entry)}
    </div>`;
  }

  async #load(): Promise<void> {
    // Ignore read errors, because the event's description is still shown without the entry.
    const entry = await this.read?.(this.index).catch(() => null);
    this.entry = entry ?? null;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-event-entry': EventEntry;
  }
}
