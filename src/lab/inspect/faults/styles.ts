import { css } from 'lit';

/** Styles for the panel's rows and collapsible sections. */
export const styles = css`
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--gap-3);
    min-block-size: 3.5rem;
    padding-block: var(--gap-1);
    border-block-start: 1px solid var(--line);
    font-size: 0.875rem;
    overflow-wrap: anywhere;
  }
  summary {
    padding-block: var(--gap-2);
    border-radius: var(--radius-small);
    color: var(--ink-soft);
    font-size: 0.875rem;
    font-weight: 650;
  }
  details[open] {
    padding-block-end: var(--gap-4);
  }
`;
