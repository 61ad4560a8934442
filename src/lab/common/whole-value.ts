import { css, html, nothing } from 'lit';
import { resultText } from '../texts/format.ts';
import * as text from '../texts/common.ts';

/** The value that a read has returned, if it is longer than `room` characters. */
export function longValueOf(outcome: object | undefined, room: number): string | null {
  if (outcome === undefined) return null;
  const value = 'result' in outcome ? resultText(outcome.result) : 'value' in outcome ? outcome.value : null;
  return typeof value === 'string' && value.length > room ? value : null;
}

/** A long value in a box that wraps and scrolls. */
export function wholeValue(value: string | null): unknown {
  if (value === null) return nothing;
  return html`<div
    class="whole mono small"
    role="region"
    aria-label=${text.wholeValue}
    tabindex="0"
    .textContent=${value}
  ></div>`;
}

export const wholeValueStyles = css`
  .whole {
    max-block-size: 6lh;
    overflow-y: auto;
    padding-inline: var(--gap-2);
    border-inline-start: 2px solid var(--line-strong);
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
`;
