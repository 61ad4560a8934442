import { css } from 'lit';

export const handleStyles = css`
  .handle {
    z-index: 1;
    display: flex;
    border: 1px solid var(--line-strong);
    border-radius: 2em;
    background: var(--surface);
    color: var(--ink-soft);
    font-size: 0.84em;
    white-space: nowrap;
  }
  .handle button {
    min-inline-size: 24px;
    min-block-size: 24px;
    padding-inline: 0.65em;
    border: 0;
    border-radius: 2em;
    background: none;
  }
  .handle button:disabled {
    min-block-size: 0;
    padding-block: 0.1em;
  }
  .handle.open {
    border-color: var(--line);
  }
  .handle.open .link {
    padding: 0.45em;
    line-height: 0;
  }
  .handle .icon {
    font-size: 1.15em;
    stroke-width: 1.4;
  }
  .handle.open:is(:hover, :has([aria-expanded='true'])) {
    border-color: var(--ink);
    color: var(--ink);
  }
  .handle.cut,
  .handle.disturbed {
    --tone: var(--doubt);
    z-index: 3;
    border-color: var(--tone);
    background: color-mix(in oklab, var(--tone) 8%, var(--surface));
    color: var(--tone);
    font-weight: 600;
  }
  .handle.cut {
    --tone: var(--bad);
  }
  /* Messages pass beneath the button that heals a link. */
  .handle:has(button:nth-child(2)) {
    z-index: 5;
  }
  .partition .words {
    display: block;
    padding-inline: 0.65em;
    line-height: 24px;
  }
  .wall {
    pointer-events: none;
  }
  .wall line {
    stroke: var(--bad);
    stroke-width: 3;
  }
  .ring:has(.wall) line.cut {
    opacity: 0.4;
  }
  .words {
    white-space: pre;
  }
  .handle button:nth-child(2) {
    margin: -1px;
    background: var(--ink);
    color: var(--surface);
  }
  .path {
    position: absolute;
    inset: calc(100% + 0.2em) auto auto 50%;
    translate: -50%;
    padding-inline: 0.3em;
    border-radius: 0.3em;
    background: var(--ground);
    color: var(--ink-soft);
    font-weight: 400;
  }
`;
