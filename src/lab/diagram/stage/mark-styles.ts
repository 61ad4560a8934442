import { css } from 'lit';

/** Red highlights show a violation. Yellow ones show what the current sentence mentions. */
export const markStyles = css`
  .stage {
    --glow: light-dark(#ffd95e, #8a6d00);
  }
  .card.named {
    --halo: 0 0 0 0.35em var(--glow);
  }
  .box.named:not(.marked),
  .calls .named {
    box-shadow: 0 0 0 0.22em var(--glow);
  }
  .term.named,
  .indexes .named {
    border-radius: 0.3em;
    background: var(--glow);
    color: var(--ink);
  }
  .card.marked,
  .badge.marked,
  .box.marked {
    outline: 2px solid var(--bad);
    outline-offset: 1px;
  }
  .card.marked:not(:focus-visible) {
    outline-width: 3px;
    outline-offset: 3px;
  }
  mark.term {
    border-radius: 0.3em;
    background: var(--bad);
    color: var(--surface);
  }
  .mistake {
    position: absolute;
    inset: -1em auto auto 0.6em;
    padding: 0.1em 0.6em;
    border-radius: 1em;
    outline: 1px solid transparent;
    background: var(--doubt);
    color: var(--surface);
    font-size: 0.9em;
    white-space: nowrap;
  }
  /* The stage shows a past moment. */
  .past .logs {
    border-style: dashed;
    border-color: var(--line-strong);
  }
`;

/** Each term has a tint. An entry's border conveys the same state as its fill. */
export const tintStyles = css`
  .box,
  .band,
  .token {
    --term-hue: calc(85 - var(--term) * 90);
    --tint: light-dark(oklch(0.915 0.05 var(--term-hue)), oklch(0.37 0.055 var(--term-hue)));
    --edge: light-dark(oklch(0.58 0.09 var(--term-hue)), oklch(0.68 0.08 var(--term-hue)));
  }
  .termless {
    --tint: color-mix(in oklab, var(--ink) 8%, var(--surface));
    --edge: var(--line-strong);
  }
`;
