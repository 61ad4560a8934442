import { css } from 'lit';

export const styles = css`
  dialog {
    inline-size: 100%;
    block-size: 100dvh;
    max-inline-size: none;
    max-block-size: none;
    margin: 0;
    padding: var(--gap-2) clamp(0.5rem, 2vw, 2rem);
    border: 0;
    background: var(--ground);
    color: var(--ink);
    font-size: clamp(0.8125rem, 1.3vw, 2rem);
    line-height: 1.25;
  }
  dialog[open] {
    display: flex;
    flex-direction: column;
    gap: 0.4em;
  }
  dialog:focus-visible {
    outline: none;
  }
  header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--gap-2);
  }
  h2,
  h3 {
    font-size: 1em;
  }
  h2 span {
    font-weight: 400;
  }
  .sentence {
    display: grid;
    place-content: center;
    flex: none;
    min-block-size: 2.5em;
    font-size: clamp(0.9375rem, 2vw, 3rem);
    text-align: center;
    text-wrap: balance;
  }
  .sides {
    display: grid;
    flex: 1;
    grid-auto-flow: column;
    grid-auto-columns: minmax(0, 1fr);
    gap: 0.5em;
    min-block-size: 0;
    overflow-y: auto;
  }
  .side {
    display: flex;
    flex-direction: column;
    gap: 0.2em;
    inline-size: min(100%, 150dvh);
    margin-inline: auto;
    padding: 0.4em;
  }
  .on,
  .off {
    padding: 0.5em 0.8em 0;
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }
  .side.off {
    border-color: var(--bad);
  }
  .caption {
    min-block-size: 2.5em;
    font-size: max(1em, 1.5vw);
  }
  .caption h3,
  .caption p {
    display: inline;
  }
  .caption h3 {
    margin-inline-end: 0.4em;
  }
  /* The stage scales with the window, so that a story plays without scrolling. */
  tabraft-stage {
    --stage-em: clamp(11px, min(2.6cqi, 2.3dvh), 28px);
    --stage-ring: 9;
    --stage-row: 2.1;
    flex: 1;
  }
  :is(.on, .off) tabraft-stage {
    --stage-em: clamp(10px, min(2.3cqi, 1.7dvh), 26px);
  }
  .end {
    min-block-size: 2.7em;
    align-content: center;
  }
  .verdict {
    font-weight: 600;
  }
  footer,
  .offers {
    justify-content: center;
  }
  .progress {
    min-inline-size: 3.5em;
    text-align: center;
  }
  ul {
    display: grid;
    gap: var(--gap-2);
    justify-content: center;
    overflow-y: auto;
  }
  a {
    display: block;
    padding: var(--gap-1);
    color: var(--focus);
  }
  @media (max-width: 44rem) and (orientation: portrait) {
    .sides {
      grid-auto-flow: row;
      grid-auto-rows: 1fr;
    }
    .sentence {
      min-block-size: 3.75em;
    }
    tabraft-stage {
      --stage-em: 13px;
    }
    :is(.on, .off) tabraft-stage {
      --stage-em: 10px;
      --stage-row: 1.65;
    }
    .on,
    .off {
      padding: 0.3em 0.4em 0;
    }
    .end {
      min-block-size: 2.5em;
      font-size: 0.85em;
    }
  }
`;
