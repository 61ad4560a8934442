import { css } from 'lit';
import { AXIS_HEIGHT, LANE_HEIGHT } from './paint.ts';

export const styles = css`
  :host {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap-2);
  }
  .pair {
    display: inline-flex;
    gap: 2px;
  }
  /* Reserves space, so that the first election or error causes no layout shift. */
  .pair.unused {
    visibility: hidden;
  }
  .tools {
    gap: 2px;
  }
  .filters {
    display: flex;
    flex-wrap: wrap;
    align-items: start;
    gap: 0 var(--gap-4);
  }
  .filters summary {
    padding-block: 0;
    color: var(--ink-soft);
    font-size: 0.8125rem;
    line-height: 1.6rem;
  }
  .filters details {
    flex: 1;
  }
  .picture {
    position: relative;
    block-size: calc(${AXIS_HEIGHT}px + var(--lanes) * ${LANE_HEIGHT}px);
    /* A border would shrink the canvas, and blur it. */
    box-shadow: inset 0 0 0 1px var(--line);
    border-radius: var(--radius-small);
    background: var(--sunken);
    overflow: clip;
  }
  canvas {
    display: block;
    inline-size: 100%;
    block-size: 100%;
    cursor: grab;
    /* One finger still scrolls the page up and down. */
    touch-action: pan-y;
  }
  canvas:focus-visible {
    outline-offset: -2px;
  }
  .legend {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--gap-3);
  }
  .legend li::before {
    content: attr(data-glyph) ' ';
  }
  .counts {
    min-block-size: 1lh;
  }
  @media (max-width: 40rem) {
    .counts {
      min-block-size: 2lh;
    }
  }
  /* Reserves three lines, so that selecting an event causes no layout shift. */
  .chosen {
    display: grid;
    gap: var(--gap-1);
    align-content: start;
    min-block-size: 6.75rem;
    overflow-wrap: anywhere;
  }
  summary {
    cursor: pointer;
    inline-size: max-content;
    font-size: 0.875rem;
    padding-block: 0.2rem;
  }
  fieldset {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--gap-4);
    border: 0;
    margin: 0;
    padding: 0;
  }
  legend {
    float: left;
    min-inline-size: 5rem;
    line-height: 1.6rem;
  }
  .format select {
    inline-size: auto;
  }
`;
