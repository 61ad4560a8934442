import { css } from 'lit';

export const clientStyles = css`
  .client {
    position: relative;
    display: flex;
    align-items: center;
    gap: 0.4em;
  }
  .algorithms {
    display: flex;
    border-radius: 1.1em;
    background: color-mix(in oklab, var(--ink) 8%, var(--ground));
    font-size: 0.9em;
    font-weight: 600;
  }
  .algorithms button {
    block-size: max(24px, 2.1em);
    padding-inline: 0.75em;
    border: 0;
    border-radius: inherit;
    background: none;
  }
  .algorithms [aria-pressed='true'] {
    background: var(--ink);
    color: var(--surface);
    forced-color-adjust: none;
  }
  .calls {
    flex: 1;
    min-inline-size: 0;
    display: flex;
    align-items: center;
    gap: 0.5em;
    block-size: 100%;
    font-size: 0.9em;
    white-space: nowrap;
  }
  .calls strong,
  .calls li {
    padding: 0 0.7em;
    border-radius: 1.1em;
    line-height: 2.1;
  }
  .calls strong {
    background: color-mix(in oklab, var(--ink) 8%, var(--ground));
    font-weight: 600;
  }
  .calls p {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* Whole calls only: those that do not fit go to a second line, which is cut off. */
  .calls ol {
    display: flex;
    flex: 1;
    flex-flow: row-reverse wrap;
    justify-content: flex-end;
    gap: 1em 0.3em;
    min-inline-size: 0;
    block-size: 2.1em;
    overflow: clip;
  }
  .calls li {
    display: flex;
    gap: 0.3em;
    max-inline-size: 100%;
    color: var(--ink-soft);
  }
  .calls li > * {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* A long call leaves room for its answer. */
  .calls li b {
    flex: none;
    max-inline-size: 33cqi;
  }
  .calls li:first-child {
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
    color: var(--ink);
  }
  .slowed {
    position: absolute;
    inset: 130% 0 auto auto;
    color: var(--ink-soft);
  }
  @container (width < 34rem) {
    .calls {
      gap: 0.25em;
    }
    .calls li {
      padding-inline: 0.4em;
    }
    .client:has(.algorithms) .calls:has(li) strong span {
      display: none;
    }
  }
`;
