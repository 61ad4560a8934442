import { css } from 'lit';

export const belowStyles = css`
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.4em;
  }
  /* The panel stays in the normal flow, so that it covers nothing. */
  .panel {
    padding: var(--gap-3);
    border: 1px solid var(--line);
    border-radius: 0.8em;
    background: var(--surface);
    font-size: 1rem;
  }
`;
