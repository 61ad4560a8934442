import { css } from 'lit';

/** The layout of the page: the header, the stage, and the panel below or beside it. */
export const styles = css`
  :host {
    display: block;
    outline: none;
  }
  :host([hidden]),
  [hidden] {
    display: none !important;
  }
  .page {
    display: flex;
    flex-direction: column;
    min-block-size: 100dvh;
  }
  .starting,
  tabraft-fatal-error {
    margin: var(--gap-5);
  }
  .starting {
    color: var(--ink-soft);
  }
  .skip {
    position: fixed;
    inset: var(--gap-1) auto auto var(--gap-1);
    z-index: 6;
    padding: var(--gap-3);
    font: inherit;
  }
  .skip:not(:focus) {
    inline-size: 1px;
    padding: 0;
    border: 0;
    clip-path: inset(50%);
  }
  .columns,
  .panel,
  .scroller {
    flex: auto;
    display: flex;
    flex-direction: column;
    min-block-size: 0;
  }
  .panel {
    --inset: var(--gap-4);
    border-block-start: 1px solid var(--line);
    background: var(--surface);
  }
  .place {
    flex: 1 0 auto;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap-4);
    align-content: start;
    padding: var(--gap-4) var(--inset);
  }
  tabraft-footer {
    padding-inline: var(--inset);
  }
  /* Banners stay in the normal flow, so that they cover nothing. */
  tabraft-banner-list {
    order: -1;
    flex: none;
    padding: var(--gap-3) var(--inset) 0;
  }
  /* The banner list loads after the first paint. */
  tabraft-banner-list:not(:defined) {
    display: none;
  }
  tabraft-report-bar {
    position: fixed;
    inset: auto var(--inset) 0;
    z-index: 3;
    pointer-events: none;
  }
  /* Isolates each section, so that a change in one does not repaint the whole page. */
  .place > *,
  tabraft-cluster {
    isolation: isolate;
  }
  /* Reserves space for sections that are still loading, to avoid a layout shift. */
  .place > :not(:defined) {
    display: block;
    min-block-size: 36rem;
  }
  /* On a phone, a lesson or a challenge shares the window with the stage, and each scrolls by itself. */
  @media (width < 40rem) and (height >= 30rem),
    (width < 64rem) and (orientation: portrait) and (height >= 30rem) {
    .page[data-task] {
      block-size: 100dvh;
    }
    [data-task] .columns {
      display: grid;
      grid-template: minmax(0, auto) minmax(min(18rem, 45%), 1fr) / minmax(0, 1fr);
    }
    [data-task] :is(tabraft-cluster, .scroller) {
      position: relative;
      overflow: auto;
      scrollbar-gutter: stable;
    }
    [data-task] tabraft-cluster {
      --stage-ring: 14;
      --stage-row: 2;
    }
    [data-task] .place {
      align-content: stretch;
      padding-block: var(--gap-2) 0;
    }
    [data-task] tabraft-footer {
      display: none;
    }
  }
  /* Puts the panel next to the stage, even on a projector at 200 % zoom or a phone in landscape. */
  @media (min-width: 64rem), (min-width: 40rem) and (orientation: landscape) {
    .page {
      block-size: 100dvh;
    }
    .columns {
      display: grid;
      grid-template: minmax(0, 1fr) / minmax(0, 1fr) clamp(min(24rem, 46vw), 24vw, 29rem);
    }
    /* The Inspect view needs a wider panel. */
    [data-view='faults'],
    [data-view='inspect'] {
      grid-template-columns: minmax(0, 3fr) minmax(0, 4fr);
    }
    tabraft-cluster {
      position: relative;
      block-size: 100%;
      overflow: auto;
      /* The stage's size follows its width. Without a fixed gutter, each layout would compute all its styles twice. */
      scrollbar-gutter: stable;
      scrollbar-width: thin;
    }
    .panel {
      --inset: var(--gap-5);
      border-block-start: 0;
      border-inline-start: 1px solid var(--line);
    }
    .scroller {
      /* Contains the screen-reader text, which would otherwise lengthen the page. */
      position: relative;
      overflow-y: auto;
      scrollbar-width: thin;
      scroll-padding-block: var(--gap-4);
    }
    .place {
      padding-block-start: 1.25rem;
    }
    tabraft-banner-list {
      order: 0;
      max-block-size: 50%;
      overflow-y: auto;
      padding: var(--gap-3);
      border-block-start: 1px solid var(--line);
    }
    tabraft-report-bar {
      position: static;
      padding-inline: var(--gap-3);
    }
  }
`;
