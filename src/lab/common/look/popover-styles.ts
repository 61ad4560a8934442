import { css } from 'lit';

/** A popover that opens below the right end of the header. */
export const popoverStyles = css`
  [popover] {
    position: absolute;
    inset: calc(var(--header) - var(--gap-1)) var(--gap-3) auto auto;
    max-inline-size: min(24rem, 100vw - 1.5rem);
    margin: 0;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--surface);
    color: inherit;
    box-shadow: var(--shadow);
    animation: drop 120ms ease-out;
  }
  @keyframes drop {
    from {
      translate: 0 -0.25rem;
    }
  }
`;
