import { css } from 'lit';

export const rowStyles = css`
  .note {
    overflow: hidden;
    color: var(--ink-soft);
    font-size: 0.86em;
    line-height: 1.4;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .note b {
    margin-inline-end: 0.5em;
    color: var(--ink);
    font-weight: 650;
  }
  .logs {
    display: flex;
    flex-direction: column;
  }
  .logs > .tool {
    align-self: start;
  }
  /* Whole footnotes only: those that do not fit go to a second line, which is cut off. */
  .footnotes {
    display: flex;
    flex-wrap: wrap;
    column-gap: 1.2em;
    block-size: 1lh;
    margin-block-start: auto;
    overflow: clip;
    color: var(--ink-soft);
    font-size: 0.78em;
    line-height: 1.3;
  }
  .remark {
    padding-inline: 0.4em;
    border-radius: 0.3em;
    background: color-mix(in oklab, var(--accent) 16%, var(--surface));
    color: var(--ink);
  }
  .table {
    white-space: nowrap;
  }
  .heading {
    padding-inline-start: calc(var(--head) * var(--em));
    color: var(--ink-soft);
    font-size: 0.76em;
    font-variant-numeric: tabular-nums;
  }
  .track {
    position: relative;
    flex: 1;
    display: flex;
    align-items: center;
    contain: size layout;
  }
  .heading .track {
    block-size: calc(1.2 * var(--em));
  }
  .member {
    display: flex;
    block-size: var(--row);
  }
  .head {
    --badge: 1.9em;
    display: flex;
    align-items: center;
    gap: 0.45em;
    inline-size: calc(var(--head) * var(--em));
  }
  .stage .head .badge {
    font-size: var(--stage-small, min(0.85em, var(--row) / 2.2));
  }
  .facts {
    display: grid;
    line-height: 1.05;
  }
  .facts :is(b, .term) {
    font-size: 0.76em;
  }
  .numbers {
    display: flex;
    margin-inline-start: auto;
    font-variant-numeric: tabular-nums;
    text-align: end;
  }
  .numbers > * {
    inline-size: calc(var(--width) * var(--em));
  }
  .member .numbers {
    font-size: 0.9em;
  }
  .place,
  .memory,
  .unseen,
  .phases {
    position: absolute;
    inset: 0 auto 0 0;
    display: grid;
    align-items: center;
    translate: calc(var(--left) * var(--em));
  }
  .place {
    inline-size: calc(var(--width) * var(--em));
    padding: 0.17em;
    text-align: center;
  }
  .unseen {
    padding-inline-start: 0.3em;
    color: var(--ink-soft);
    font-size: 0.82em;
  }
  .memory {
    padding-inline-start: 0.3em;
    color: var(--doubt);
    font-size: 0.82em;
    font-weight: 600;
  }
  .band {
    inline-size: calc((var(--width) - 0.34) * var(--em));
    margin-inline-start: calc(0.17 * var(--em));
    padding: 0;
    border-block-end: 2px solid var(--edge);
    font-weight: 600;
    text-align: start;
  }
  .phases {
    max-inline-size: calc(100% - var(--left) * var(--em));
    align-content: center;
    padding-inline-start: 0.5em;
    overflow: hidden;
    line-height: 1.15;
  }
  .member .phases {
    font-size: 0.74em;
  }
  .phases .now {
    font-weight: 700;
  }
`;
