import { css } from 'lit';

/**
 * Shared styles, based on theme.css: native controls that match Web Awesome's, and a few common patterns.
 *
 * Selects, checkboxes, radio buttons, dialogs and disclosures are native, which is smaller and works well on phones.
 */
export const controls = css`
  :host {
    display: block;
  }
  *,
  *::before,
  *::after {
    box-sizing: border-box;
  }
  [hidden] {
    display: none !important;
  }
  h2,
  h3,
  p,
  ul,
  ol,
  dl,
  dd {
    margin: 0;
    padding: 0;
  }
  ul,
  ol {
    list-style: none;
  }

  select {
    font: inherit;
    font-size: 0.9375rem;
    color: inherit;
    inline-size: 100%;
    min-inline-size: 0;
    min-block-size: var(--control);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-small);
    background: var(--surface);
    padding: 0 1.75rem 0 var(--gap-3);
    appearance: none;
    /* Two gradients draw the arrow, which then has the text's colour. */
    background-image:
      linear-gradient(45deg, transparent 50%, currentColor 50%),
      linear-gradient(135deg, currentColor 50%, transparent 50%);
    background-position:
      right 0.875rem center,
      right calc(0.875rem - 4px) center;
    background-size: 4px 4px;
    background-repeat: no-repeat;
  }
  /* Contains the absolutely positioned screen-reader text. */
  wa-button {
    position: relative;
    touch-action: manipulation;
  }
  /* The label has no box, so that accessibility tools can measure its contrast. */
  wa-button::part(label) {
    display: contents;
  }
  wa-button .icon[slot] {
    margin-inline-end: 0.4rem;
  }
  wa-input {
    min-inline-size: 0;
  }
  wa-input::part(label) {
    font-size: 0.8125rem;
    margin-block-end: 0.2rem;
  }
  /* Hides the label visually where the context explains the field. */
  wa-input.unlabelled::part(label) {
    position: absolute;
    inline-size: 1px;
    block-size: 1px;
    overflow: hidden;
    clip-path: inset(50%);
    white-space: nowrap;
  }
  wa-callout {
    overflow-wrap: anywhere;
  }
  /* Avoids clipping the focus rings of the controls inside. */
  wa-callout::part(message) {
    overflow: visible;
    min-inline-size: 0;
  }
  @media (forced-colors: active) {
    select {
      appearance: auto;
    }
  }
  select:disabled {
    cursor: not-allowed;
    opacity: 0.5;
  }
  input[type='checkbox'] {
    inline-size: 1.05rem;
    block-size: 1.05rem;
    margin: 0;
    accent-color: var(--accent);
    flex: none;
  }
  :focus-visible {
    outline: 2px solid var(--focus);
    outline-offset: 2px;
  }
  /* The inner control draws the focus ring. */
  wa-button:focus-visible,
  wa-input:focus-visible {
    outline: none;
  }

  /* A button that looks like a link. */
  .text-button {
    display: inline-flex;
    align-items: center;
    gap: 0.375rem;
    min-block-size: 1.5rem;
    padding: 0;
    border: 0;
    background: none;
    color: var(--ink);
    font: 500 0.875rem var(--font);
    text-decoration: underline var(--line-strong);
    text-underline-offset: 0.25em;
    cursor: pointer;
  }
  .text-button:hover {
    text-decoration-color: currentColor;
  }
  summary {
    cursor: pointer;
  }
  summary::marker {
    font-size: 0.75em;
    color: var(--ink-soft);
  }
  .field {
    display: grid;
    gap: 0.2rem;
    align-content: start;
    min-inline-size: 0;
  }
  .label {
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  .check {
    display: inline-flex;
    align-items: center;
    gap: 0.4rem;
    min-block-size: 1.6rem;
    font-size: 0.8125rem;
    color: var(--ink-soft);
    white-space: nowrap;
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--gap-2);
  }
  .icon {
    inline-size: 1em;
    block-size: 1em;
    flex: none;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.8;
    stroke-linecap: round;
    stroke-linejoin: round;
    vertical-align: -0.125em;
  }
  .mark {
    white-space: nowrap;
  }
  .mark .icon {
    margin-inline-end: 0.3em;
  }
  .good {
    color: var(--good);
  }
  .bad {
    color: var(--bad);
  }
  .doubt {
    color: var(--doubt);
  }
  .calm {
    color: var(--calm);
  }
  .soft {
    color: var(--ink-soft);
  }
  .small {
    font-size: 0.8125rem;
  }
  .mono {
    font-family: var(--mono);
    font-size: 0.92em;
    font-variant-numeric: tabular-nums;
  }
  .number {
    font-variant-numeric: tabular-nums;
  }
  .latest {
    min-block-size: 1.4em;
    margin-block-start: var(--gap-3);
    overflow-wrap: anywhere;
  }
  .latest > * {
    margin-inline-end: var(--gap-2);
  }
  .hidden-text {
    position: absolute;
    inline-size: 1px;
    block-size: 1px;
    overflow: hidden;
    clip-path: inset(50%);
    white-space: nowrap;
  }
  .badge {
    display: inline-grid;
    place-items: center;
    flex: none;
    min-inline-size: 2.1rem;
    block-size: 2.1rem;
    padding: 0 0.35rem;
    border-radius: var(--radius-small);
    font: 700 1rem/1 var(--font);
    background: light-dark(oklch(0.45 0.1 var(--hue)), oklch(0.8 0.1 var(--hue)));
    color: light-dark(#fff, #101318);
  }

  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap-4);
  }
  section > header {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--gap-1) var(--gap-4);
  }
  h2 {
    font-size: 1.125rem;
    font-weight: 650;
    line-height: 1.3;
    letter-spacing: -0.01em;
  }
  h3 {
    font-size: 0.875rem;
    font-weight: 650;
  }
  .scroller {
    overflow: auto;
    overscroll-behavior: contain;
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
    background: var(--ground);
  }

  @media (prefers-reduced-motion: reduce) {
    *,
    *::before,
    *::after {
      animation: none !important;
      transition: none !important;
    }
  }
`;
