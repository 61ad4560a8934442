import { css } from 'lit';

/** Styles for the first paint. They reserve space for the lazily loaded parts, to prevent layout shifts. */
export const styles = css`
  :host {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    container-type: inline-size;
  }
  /* Descendants have their own font sizes, so lengths use --em, the stage's font size. */
  .stage {
    --em: var(--stage-em, clamp(13px, min(1.75cqi, 1.9dvh), 22px));
    --row: calc(var(--em) * var(--stage-row, 2.35));
    display: flex;
    flex-direction: column;
    gap: 0.5em;
    font-size: var(--em);
    line-height: 1.25;
  }
  .many {
    --stage-ring: 15;
    --row: calc(var(--em) * 1.7);
  }
  .crowd {
    --stage-ring: 20;
  }
  .top {
    min-block-size: 3.65em;
  }
  :host([told]) .top {
    display: none;
  }
  .client {
    block-size: 1.9em;
  }
  .ring {
    position: relative;
    flex: 1 0 calc(var(--em) * var(--stage-ring, 17));
    margin: 0.2em 1px 0.9em;
  }
  .logs {
    min-block-size: calc(var(--rows) * var(--row) + 5.6em);
    padding: 0.45em 0.8em 0.3em;
    border: 1px solid var(--line);
    border-radius: 0.8em;
    background: var(--surface);
  }
  @container (width < 34rem) {
    .top {
      min-block-size: 4.3em;
    }
  }
  @media (width < 30rem) {
    .ring {
      flex-basis: calc(var(--em) * var(--stage-ring, 18.6));
    }
  }
  .ring > svg {
    position: absolute;
    inline-size: 100%;
    block-size: 100%;
    overflow: visible;
  }
  line {
    stroke: color-mix(in oklab, var(--line-strong) 70%, var(--ground));
    stroke-width: 2;
    stroke-linecap: round;
    vector-effect: non-scaling-stroke;
  }
  .many line {
    stroke-width: 1;
  }
  line.absent {
    stroke-dasharray: 0 8;
  }
  line.cut {
    stroke: var(--bad);
    stroke-dasharray: 1 8;
  }
  line.disturbed {
    stroke: var(--doubt);
    stroke-dasharray: 8 7;
  }
  button {
    padding: 0;
    font: inherit;
    color: inherit;
    touch-action: manipulation;
  }
  button:enabled {
    cursor: pointer;
  }
  .ring > :not(svg, .layer),
  .layer > * {
    position: absolute;
    inset: 0 auto auto 0;
    translate: calc(var(--x) * var(--em) - 50%) calc(var(--y) * var(--em) - 50%);
  }
  /* Borders and letters are sharp only on whole pixels. */
  @supports (translate: round(1px, 1px)) {
    .ring > :not(svg, .layer) {
      translate: round(var(--x) * var(--em) - 50%, 1px) round(var(--y) * var(--em) - 50%, 1px);
    }
  }
`;
