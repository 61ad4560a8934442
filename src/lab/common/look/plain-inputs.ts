import { css } from 'lit';

/** Native text fields for keys and values. */
export const plainInputs = css`
  input {
    min-inline-size: 0;
    padding: 0 0.625rem;
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-small);
    background: var(--surface);
    color: inherit;
    font: 0.875rem var(--mono);
  }
  input::placeholder {
    color: var(--ink-soft);
  }
  /* Phones zoom in on a focused field if its font is smaller than this. */
  @media (pointer: coarse) {
    input {
      font-size: 1rem;
    }
  }
`;
