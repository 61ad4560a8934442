import { html, LitElement, nothing, type TemplateResult } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { LabInstruction, LogEntryView } from '../../model/api.ts';
import { formatValue } from '../../texts/format.ts';
import * as text from '../../texts/inspect.ts';
import { controls } from '../../common/look/controls.ts';
import * as timelineText from '../../texts/timeline.ts';

/** Reads an entry from this tab's log. Resolves with null if the log does not contain it. */
export type ReadEntry = (index: number) => Promise<LogEntryView | null>;

/** How many of a transaction's instructions to show. */
const SHOWN_ROWS = 8;
const SHOWN_CHARACTERS = 600;

/** The contents of an entry, in words. */
function entryContent({ kind, data, changedNothing }: LogEntryView): TemplateResult {
  if (kind === 'noop') return html`<p>${text.noop}</p>`;
  if (kind === 'transaction' && Array.isArray(data))
    return html`${transaction(data as LabInstruction[])}${changedNothing && html`<p>${text.changedNothing}</p>`}`;
  const json = JSON.stringify(data);
  const shown = json.length > SHOWN_CHARACTERS ? `${json.slice(0, SHOWN_CHARACTERS)}…` : json;
  return html`<p>${kind} <span class="mono">${shown}</span></p>`;
}

function transaction(rows: readonly LabInstruction[]): TemplateResult {
  return html`
    ${rows
      .slice(0, SHOWN_ROWS)
      .map(({ op, key, val }) => html`<p class="mono">${op} ${formatValue(key)} ${formatValue(val)}</p>`)}
    ${rows.length > SHOWN_ROWS ? html`<p class="soft">${text.moreRows(rows.length - SHOWN_ROWS)}</p>` : null}
  `;
}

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
      <p>${timelineText.entry(index, term)}</p>
      ${entryContent(entry)}
    </div>`;
  }

  async #load(): Promise<void> {
    // Ignore read errors, because the event's description is still shown without the entry.
    const entry = await this.read?.(this.index).catch(() => null);
    this.entry = entry ?? null;
  }
}
