import { css } from 'lit';

export const styles = css`
  .bar {
    display: flex;
    align-items: center;
    gap: var(--gap-2);
    block-size: var(--header);
    padding-inline: 1.25rem var(--gap-3);
    border-block-end: 1px solid var(--line);
    background: var(--surface);
  }
  h1 {
    display: flex;
    align-items: center;
    gap: var(--gap-2);
    margin: 0 var(--gap-2) 0 0;
    font-size: 1rem;
    letter-spacing: -0.02em;
  }
  h1 svg {
    inline-size: 1.25rem;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.8;
    stroke-linejoin: round;
  }
  button,
  .kinds > * {
    position: relative;
    padding: 0 var(--gap-3);
    border: 0;
    background: none;
    color: var(--ink-soft);
    font: 500 0.875rem var(--font);
    white-space: nowrap;
    transition: color 120ms;
  }
  button {
    cursor: pointer;
  }
  button:hover,
  .bar [aria-current] {
    color: var(--ink);
  }
  nav {
    flex: auto;
    align-self: stretch;
    display: flex;
    overflow-x: auto;
    scrollbar-width: none;
  }
  nav button {
    --side: var(--gap-3);
    padding-inline: var(--side);
    border-radius: var(--radius);
  }
  nav button:focus-visible {
    outline-offset: -4px;
  }
  nav [aria-current]::after {
    content: '';
    position: absolute;
    inset: auto var(--side) 0;
    border-block-end: 2px solid;
  }
  .kinds {
    display: flex;
    padding: 2px;
    border-radius: var(--radius-small);
    background: var(--sunken);
  }
  .kinds > * {
    flex: auto;
    display: grid;
    place-items: center;
    block-size: calc(var(--control) - 0.5rem);
    border-radius: 0.375rem;
  }
  .kinds [aria-current] {
    background: light-dark(var(--surface), var(--line));
    box-shadow: 0 1px 2px #0003;
    outline: 1px solid transparent;
  }
  .more,
  .item {
    flex: none;
    block-size: var(--control);
    border-radius: var(--radius-small);
  }
  .more {
    inline-size: 2.25rem;
    padding: 0;
    font-size: 1.125rem;
  }
  .more .icon {
    stroke-width: 2.2;
  }
  :is(.more, .item):hover {
    background: var(--sunken);
  }
  #menu:popover-open {
    display: grid;
    gap: var(--gap-1);
    min-inline-size: 14rem;
    padding: var(--gap-2);
  }
  #menu .item {
    color: var(--ink);
    text-align: start;
  }
  #menu .kinds {
    display: none;
  }
  @media (max-width: 47.99rem) {
    .bar {
      gap: 0;
      padding-inline: var(--gap-4) var(--gap-1);
    }
    h1 {
      margin-inline-end: 0.375rem;
    }
    h1 svg,
    .bar > .kinds {
      display: none;
    }
    nav button {
      --side: clamp(0.25rem, 1.25vw, 0.75rem);
    }
    #menu .kinds {
      display: flex;
    }
  }
  /* The views must fit into one row. */
  @media (max-width: 29.99rem) {
    h1 {
      font-size: 0;
      margin: 0;
    }
  }
`;
