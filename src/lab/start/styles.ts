import { css } from 'lit';

/** Styles shared by the components of the Start view. */
export const startStyles = css`
  section {
    gap: var(--gap-2);
  }
  h2 {
    font-size: 0.8125rem;
    font-weight: 600;
    letter-spacing: 0;
    color: var(--ink-soft);
  }
  .hint {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
`;
