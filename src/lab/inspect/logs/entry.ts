import { html, type TemplateResult } from 'lit';
import type { LabInstruction, LogEntryView } from '../../model/api.ts';
import { formatValue } from '../../texts/format.ts';
import * as text from '../../texts/inspect.ts';

/** Reads an entry from this tab's log. Resolves with null if the log does not contain it. */
export type ReadEntry = (index: number) => Promise<LogEntryView | null>;

/** How many of a transaction's instructions to show. */
const SHOWN_ROWS = 8;
const SHOWN_CHARACTERS = 600;

/** The contents of an entry, in words. */
export function entryContent({ kind, data, changedNothing }: LogEntryView): TemplateResult {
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
