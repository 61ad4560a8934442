import { css } from 'lit';

/** What the parts of the view Start share. */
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
