import { css } from 'lit';

export const belowStyles = css`
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.4em;
  }
  .legend,
  .legend > * {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.1em 0.35em;
  }
  .legend {
    flex: 1 1 20em;
    column-gap: 1em;
    font-size: 0.82em;
  }
  .legend .box {
    --term: 2;
    inline-size: 1.6em;
    block-size: 1.2em;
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
