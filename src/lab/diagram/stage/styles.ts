import { css } from 'lit';

/** The styles of the first paint. They also reserve the room of the other parts, so that nothing moves when those come. */
export const styles = css`
  :host {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    container-type: inline-size;
  }
  /* An element within has its own font size, so lengths count in the stage's: --em. */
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
  .card,
  .seat {
    z-index: 2;
    inline-size: calc(var(--width) * var(--em));
    block-size: calc(var(--height) * var(--em));
    border: 1px solid var(--line);
    border-radius: 0.85em;
    background: var(--surface);
    transition: 150ms;
    transition-property: box-shadow, border-color, background-color;
  }
  .card {
    --rim: 0 0 transparent;
    --halo: 0 0 transparent;
    box-shadow:
      var(--rim),
      var(--halo),
      0 0.3em 1em #10182818;
    text-align: start;
  }
  .card:enabled:hover,
  .card[aria-expanded='true'] {
    --halo: 0 0 0 0.4em color-mix(in oklab, var(--ink) 12%, transparent);
  }
  .leads {
    --rim: 0 0 0 1.5px var(--ink);
    border-color: var(--ink);
  }
  .paused {
    border-color: var(--doubt);
    background: color-mix(in oklab, var(--doubt) 7%, var(--surface));
  }
  .away,
  .seat {
    border: 1.5px dashed var(--line-strong);
    background: var(--ground);
    box-shadow: var(--halo, none);
    color: var(--ink-soft);
  }
  button.seat:hover {
    border-color: var(--ink);
    background: var(--surface);
  }
  .seat span {
    display: inline-flex;
    align-items: center;
    gap: 0.4em;
    color: var(--ink);
    font-weight: 600;
  }
  .face {
    --pad: 0.8em;
    display: grid;
    grid-template: 1.3em 1.1em 1fr / auto minmax(0, 1fr);
    align-items: center;
    column-gap: 0.6em;
    block-size: 100%;
    padding: var(--pad) var(--pad) 0.35em;
    white-space: nowrap;
  }
  .stage .badge {
    inline-size: var(--badge, 2.1em);
    min-inline-size: 0;
    block-size: var(--badge, 2.1em);
    padding: 0;
    border-radius: 28%;
    font: 700 1em/1 var(--font);
  }
  .face .badge {
    grid-row: span 2;
  }
  .stage :is(.away, .off) .badge {
    background: var(--ink-soft);
    color: var(--surface);
  }
  .role {
    display: flex;
    align-items: center;
    gap: 0.3em;
    font-weight: 650;
  }
  .self {
    position: absolute;
    inset: -0.95em 1em auto auto;
    padding: 0.1em 0.6em;
    border: 1px solid var(--line-strong);
    border-radius: 1em;
    background: var(--surface);
    color: var(--ink-soft);
    font-size: 0.76em;
  }
  .snug .face {
    --pad: 0.55em;
    --badge: 1.9em;
    column-gap: 0.45em;
  }
  :is(.compact, .letter, .dot) .face {
    --badge: 1.65em;
    display: flex;
    gap: 0.35em;
    padding: 0 0.3em;
  }
  .compact,
  .letter {
    border-radius: 0.65em;
  }
  .compact .role {
    font-size: 0.85em;
  }
  :is(.letter, .dot) .face {
    justify-content: center;
    padding: 0;
  }
  :is(.letter, .dot) :is(.role span, .self) {
    display: none;
  }
  .letter .role:has(.icon) {
    position: absolute;
    inset: -0.6em -0.6em auto auto;
    padding: 0.15em;
    border-radius: 50%;
    background: var(--ink);
    color: var(--surface);
    font-size: 0.85em;
  }
  .dot .face {
    --badge: 1.8em;
    gap: 0;
    font-size: calc(var(--width) * var(--em) / 1.8);
  }
`;
