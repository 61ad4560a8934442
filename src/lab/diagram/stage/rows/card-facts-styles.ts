import { css } from 'lit';

export const cardFactsStyles = css`
  .term {
    justify-self: start;
    max-inline-size: 100%;
    overflow: hidden;
    color: var(--ink-soft);
    font-size: var(--stage-small, 0.82em);
    font-variant-numeric: tabular-nums;
    text-overflow: ellipsis;
  }
  .value {
    grid-column: 1 / -1;
    overflow: hidden;
    font: 600 1.1em/1.3 var(--mono);
    text-overflow: ellipsis;
  }
  /* Limits the key's width, so that wide characters cannot hide the value. */
  .value bdi:first-child {
    display: inline-block;
    max-inline-size: calc((var(--key-room) + 0.5) * 1ch);
    overflow: clip visible;
    text-overflow: ellipsis;
  }
  .snug {
    --stage-small: 0.82em;
  }
  /* The longest line of a card also uses its padding. */
  .snug .tally {
    max-inline-size: calc(100% + 0.6em);
    font-size: 0.76em;
  }
  .snug .value {
    font-size: 1em;
  }
  .card .value.none {
    color: var(--ink-soft);
    font: var(--stage-small, 0.9em) / 1.3 var(--font);
  }
  /* Positioned outside the grid's flow, to avoid a layout shift when it appears. */
  .source {
    position: absolute;
    inset: auto 0.2em 0.45em calc(var(--em) * 0.8);
    overflow: hidden;
    font-size: var(--stage-small, 0.82em);
    text-overflow: ellipsis;
  }
  .value:has(+ .source) {
    translate: 0 -0.45em;
  }
  .snug .source {
    inset: auto 0.1em 7% calc(var(--em) * 0.55);
    font-size: 0.78em;
  }
  /* The election timer. */
  .timer {
    position: absolute;
    inset: auto 0.7em 0;
    block-size: 0.22em;
    border-radius: 0.2em;
    background: var(--doubt);
    transform-origin: left;
  }
`;
