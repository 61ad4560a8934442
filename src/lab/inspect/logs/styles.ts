import { css } from 'lit';

/** Cell styles for the grid and its legend. States differ in border or fill as well as in colour. */
export const cellStyles = css`
  .applied,
  .committed,
  .stored,
  .volatile,
  .compacted,
  .none {
    --tint: light-dark(
      oklch(0.87 0.08 calc(85 - var(--term) * 90)),
      oklch(0.4 0.08 calc(85 - var(--term) * 90))
    );
    --edge: light-dark(
      oklch(0.5 0.12 calc(85 - var(--term) * 90)),
      oklch(0.76 0.1 calc(85 - var(--term) * 90))
    );
    display: grid;
    place-items: center;
    border: 2px solid var(--edge);
    border-radius: var(--radius-small);
    background: var(--surface);
    color: var(--ink);
    font: 600 0.8125rem/1 var(--mono);
    font-variant-numeric: tabular-nums;
    /* The fill conveys state, so forced colours must not replace it. */
    forced-color-adjust: none;
  }
  .applied {
    background: var(--tint);
  }
  .committed {
    background: linear-gradient(to top, var(--tint) 50%, var(--surface) 50%);
  }
  .stored {
    border-style: dashed;
  }
  .volatile {
    border: 2px dotted var(--edge);
    font-weight: 400;
    font-style: italic;
  }
  .compacted {
    border: 1px solid var(--line);
    background: repeating-linear-gradient(45deg, transparent 0 4px, var(--line) 4px 5px);
  }
  .none {
    border: 0;
    background: none;
  }
`;

export const gridStyles = [
  cellStyles,
  css`
    .scroller {
      --cell: 5.6rem;
      position: relative;
      overflow-y: hidden;
      container-type: inline-size;
      padding-block-end: var(--gap-2);
    }
    .unit {
      position: absolute;
      inline-size: var(--cell);
      visibility: hidden;
    }
    /* One more column than there are entries, for the next index. */
    .track {
      inline-size: calc((var(--columns) + 1) * var(--cell));
      min-inline-size: 100%;
    }
    .indexes,
    .cells,
    .marks {
      position: relative;
      contain: strict;
    }
    .indexes,
    .marks {
      block-size: 1.1rem;
      font: 0.6875rem/1.1rem var(--mono);
      color: var(--ink-soft);
    }
    .cells {
      block-size: var(--control);
    }
    .indexes span,
    .marks span,
    .cells > * {
      position: absolute;
      inset-block: 0;
      inset-inline-start: calc(var(--column) * var(--cell));
      inline-size: var(--cell);
    }
    .indexes span,
    .marks span {
      display: grid;
      justify-content: center;
    }
    /* A transform moves the marks with the entries, without affecting the layout. */
    .marks span {
      inset-inline-start: 0;
      translate: calc(var(--column) * var(--cell));
    }
    [role='row'] + [role='row'] {
      margin-block-start: var(--gap-2);
    }
    .about {
      position: sticky;
      inset-inline-start: 0;
      inline-size: 100cqi;
      padding: var(--gap-1) var(--gap-2);
      display: flex;
      align-items: center;
      gap: 0 var(--gap-3);
      white-space: nowrap;
      overflow: hidden;
    }
    .about .badge {
      block-size: 1.35rem;
      min-inline-size: 1.35rem;
      font-size: 0.8125rem;
    }
    [role='gridcell'] {
      margin: 1px;
      inline-size: calc(var(--cell) - 2px);
      cursor: pointer;
      touch-action: manipulation;
    }
    [role='gridcell']:focus-visible {
      outline-offset: -1px;
      z-index: 1;
    }
    [role='gridcell'] {
      align-content: center;
      font-size: 0.6875rem;
    }
    [role='gridcell'] span {
      font-weight: 400;
    }
    /* Reserves a line, so that the term stays in place when the content arrives. */
    bdi {
      min-block-size: 1.2em;
      max-inline-size: 100%;
      overflow: hidden;
      text-overflow: ellipsis;
      white-space: nowrap;
      line-height: 1.2;
      letter-spacing: -0.04em;
    }
    /* Internal entries are muted, so that client writes stand out. */
    .internal {
      border-width: 1px;
      color: var(--ink-soft);
      font-weight: 400;
    }
    .internal:is(.applied, .committed) {
      --tint: light-dark(
        oklch(0.95 0.03 calc(85 - var(--term) * 90)),
        oklch(0.29 0.03 calc(85 - var(--term) * 90))
      );
      border-color: var(--line);
    }
  `,
];
