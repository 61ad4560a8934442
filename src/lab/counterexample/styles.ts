import { css } from 'lit';

export const styles = css`
  main {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) clamp(18rem, 30vw, 36rem);
    gap: var(--gap-2) var(--gap-5);
    block-size: 100dvh;
    padding: var(--gap-3) clamp(0.75rem, 2vw, 2rem);
    overflow-wrap: anywhere;
  }
  header {
    display: flex;
    grid-column: 1 / -1;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--gap-4);
  }
  h1 {
    margin: 0;
    font-size: 1rem;
  }
  h2 {
    font-size: 0.875rem;
  }
  a {
    flex: none;
    color: inherit;
    font-size: 0.875rem;
  }
  .picture,
  .panel {
    display: flex;
    flex-direction: column;
    gap: var(--gap-3);
    min-block-size: 0;
  }
  .picture {
    position: relative;
    overflow: hidden auto;
  }
  /* Hidden copies reserve space for the mistake and the violation, so that the stage stays in place. */
  .narration {
    display: grid;
    flex: none;
    min-block-size: 4lh;
    font-size: clamp(0.9375rem, 1.4vw, 1.75rem);
    line-height: 1.3;
  }
  .narration > div {
    grid-area: 1 / 1;
  }
  .spacer {
    visibility: hidden;
  }
  .mistake {
    margin-block: var(--gap-1);
    padding-inline-start: var(--gap-2);
    border-inline-start: 3px solid currentColor;
    color: var(--doubt);
  }
  .narration .bad {
    font-weight: 650;
  }
  tabraft-stage {
    --stage-ring: 14;
    flex: 1 0 auto;
    padding-inline: var(--gap-2);
  }
  .controls {
    position: sticky;
    inset-block-end: 0;
    z-index: 10;
    padding: var(--gap-1);
    background: var(--ground);
  }
  .text-button {
    margin-inline-start: auto;
  }
  section {
    gap: var(--gap-1);
    font-size: 0.8125rem;
    line-height: 1.4;
  }
  .steps {
    flex: 1;
    grid-template-rows: auto minmax(0, 1fr);
    min-block-size: 6rem;
  }
  ol {
    position: relative;
  }
  ol button {
    display: grid;
    grid-template-columns: minmax(2ch, auto) minmax(0, 1fr);
    gap: var(--gap-2);
    inline-size: 100%;
    padding: var(--gap-1) var(--gap-2);
    border: 0;
    border-inline-start: 3px solid transparent;
    background: none;
    font: inherit;
    text-align: start;
    cursor: pointer;
  }
  ol b {
    white-space: nowrap;
  }
  ol button:not(.bad) {
    color: inherit;
  }
  ol button:focus-visible {
    outline-offset: -2px;
  }
  ol button:is(:hover, [aria-current]) {
    background: var(--surface);
  }
  ol button[aria-current] {
    border-color: currentColor;
  }
  .messages ul {
    block-size: 6lh;
    overflow-y: auto;
  }
  @media (width < 52rem) {
    main {
      grid-template: none / minmax(0, 1fr);
      block-size: auto;
    }
    .picture {
      overflow: visible;
    }
    .narration {
      min-block-size: 6lh;
    }
    tabraft-stage {
      --stage-ring: 18.6;
      padding-inline: 0;
    }
    .steps {
      flex: none;
      order: 1;
      max-block-size: 70dvh;
    }
  }
`;
