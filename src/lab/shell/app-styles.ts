import { css } from 'lit';

/** The layout of the page. */
export const styles = css`
  :host {
    --accent: light-dark(oklch(0.45 var(--chroma) var(--hue)), oklch(0.8 var(--chroma) var(--hue)));
    --on-accent: light-dark(#fff, #131618);
    display: block;
    min-block-size: 100vh;
    outline: none;
    border-block-start: 4px solid var(--accent);
  }
  :host([hidden]) {
    display: none;
  }
  .page {
    max-inline-size: 88rem;
    margin-inline: auto;
    padding: var(--gap-4) clamp(1rem, 3vw, 2rem) 0;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap-5);
  }
  /* It is loaded after the page has appeared. */
  tabraft-banner-list:not(:defined) {
    display: none;
  }
  /* Visible wherever the reader is. It is the last element of the page, so that nothing moves when it appears. */
  .notes {
    order: 1;
    position: sticky;
    inset-block-end: 0;
    z-index: 2;
    pointer-events: none;
  }
  tabraft-banner-list {
    margin-block-end: var(--gap-3);
    pointer-events: auto;
  }
  .skip {
    position: fixed;
    inset-block-start: var(--gap-3);
    z-index: 4;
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
  .place {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap-4);
    align-content: start;
  }
  [hidden] {
    display: none !important;
  }
  /* The picture is always in sight. */
  tabraft-cluster {
    position: sticky;
    inset-block-start: 0;
    z-index: 1;
    align-self: start;
    max-block-size: 100dvh;
    overflow: auto;
  }
  /* Each section is painted by itself. Otherwise a change in one repaints the whole page. */
  .place > *,
  tabraft-cluster {
    isolation: isolate;
  }
  /* Room for sections that are still loading, so that nothing moves when they appear. */
  .columns :not(:defined) {
    display: block;
    min-block-size: 24rem;
  }
  .columns tabraft-search:not(:defined) {
    min-block-size: var(--control);
  }
  /* There, the picture would leave no room for anything else. */
  @media (max-height: 37.99rem) {
    tabraft-cluster {
      position: static;
      max-block-size: none;
    }
  }
  tabraft-cluster[unfolded] {
    position: static;
    max-block-size: none;
  }
  /* The picture is beside what is told. So it is on a projector at 200 %, and on a phone that lies on its side. */
  @media (min-width: 64rem), (min-width: 40rem) and (orientation: landscape) {
    .columns {
      grid-template-columns: minmax(0, 7fr) minmax(0, 6fr);
    }
    /* What is inspected is wide. */
    [data-view='inspect'] {
      grid-template-columns: minmax(0, 5fr) minmax(0, 8fr);
    }
    tabraft-cluster,
    tabraft-cluster[unfolded] {
      position: sticky;
      max-block-size: 100dvh;
    }
  }
  @media (max-width: 40rem) {
    .page {
      /* The views are at the bottom. */
      padding-block-end: calc(var(--control) + var(--gap-4));
    }
    .notes {
      inset-block-end: calc(var(--control) + var(--gap-2));
    }
  }
`;
