import { css } from 'lit';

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
