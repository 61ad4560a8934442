import { css } from 'lit';

export const topStyles = css`
  .top {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(6.2em, auto);
    align-items: start;
    gap: 0.6em;
  }
  .offers {
    display: flex;
    justify-content: end;
    gap: 0.4em;
  }
  .say strong {
    display: block;
    font-size: 1.45em;
    font-weight: 650;
    letter-spacing: -0.012em;
  }
  .say span {
    display: block;
    margin-block-start: 0.1em;
    font-size: 1.05em;
  }
  .when {
    padding: 0.1em 0.45em;
    border-radius: 0.35em;
    outline: 1px solid transparent;
    background: var(--ink);
    color: var(--surface);
    font-size: max(0.72em, 12px);
    font-variant-numeric: tabular-nums;
    letter-spacing: 0;
    vertical-align: 0.1em;
    white-space: nowrap;
  }
  @container (width < 34rem) {
    .say :is(strong, span) {
      display: inline;
      font-size: 1.12em;
    }
    .top {
      grid-template-columns: minmax(0, 1fr) 5.6em;
      gap: 0.2em;
    }
    .offers {
      flex-direction: column-reverse;
      align-items: end;
      gap: 0.15em;
    }
    .offers .replay {
      padding-inline: 0.3em;
      line-height: 1;
      white-space: normal;
    }
  }
  .tool,
  .remedy button {
    min-block-size: max(24px, 2.1em);
    padding-inline: 0.8em;
    border: 1px solid var(--line-strong);
    border-radius: 0.55em;
    background: var(--surface);
    font-size: 0.93em;
    font-weight: 600;
    white-space: nowrap;
  }
  .tool:hover {
    border-color: var(--ink);
  }
  .tool[aria-pressed='true'],
  .remedy button {
    border-color: var(--ink);
    background: var(--ink);
    color: var(--surface);
  }
`;
