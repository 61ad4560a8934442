import { css } from 'lit';

export const styles = css`
  .stage {
    position: relative;
    inline-size: min(100%, 26rem, 56dvh);
    aspect-ratio: 1 / 0.95;
    margin: 3.5rem auto 0;
  }
  .stage > svg,
  canvas {
    position: absolute;
    inset: 0;
    inline-size: 100%;
    block-size: 100%;
  }
  /* In a layer of its own, because mostly nothing else is painted. */
  canvas {
    will-change: transform;
    pointer-events: none;
  }
  line {
    stroke: var(--line-strong);
    stroke-width: 0.5;
  }
  line.absent {
    stroke: var(--line);
    stroke-dasharray: 0.5 2;
  }
  line.cut {
    stroke: var(--bad);
    stroke-dasharray: 0.5 3;
  }
  line.disturbed {
    stroke: var(--doubt);
    stroke-dasharray: 3 1.5;
  }
  .link {
    position: absolute;
    translate: -50% -50%;
    inline-size: max(2rem, var(--control));
    block-size: max(2rem, var(--control));
    border: 0;
    border-radius: 50%;
    background: radial-gradient(var(--line-strong) 3.5px, transparent 4px);
    cursor: pointer;
    touch-action: manipulation;
  }
  .link:hover {
    background-color: color-mix(in oklab, transparent, var(--ink) 9%);
  }
  .link[aria-pressed='true'] {
    background-color: color-mix(in oklab, transparent, var(--ink) 14%);
  }
  /* Around the words of the members, too. */
  .past::before {
    content: '';
    position: absolute;
    inset: -3.6rem 0 0;
    border: 2px dashed var(--line-strong);
    border-radius: var(--radius);
  }
  .node {
    position: absolute;
    border: 0;
    border-radius: var(--radius);
    background: none;
    padding: 0.2rem 0;
    font: inherit;
    color: inherit;
    cursor: pointer;
    touch-action: manipulation;
    /* The badge is centred on the place, not the words. */
    translate: -50% -1.45rem;
    inline-size: 8.5rem;
    display: grid;
    justify-items: center;
    text-align: center;
    line-height: 1.25;
  }
  /* The words of the upper members are above their badges, so that no link crosses them. */
  .node.upper {
    translate: -50% calc(-100% + 1.45rem);
  }
  .upper .timer {
    order: 1;
  }
  /* As large as their circle has room for. It is three times as long as the stage is wide. */
  .small-node {
    translate: -50% -50%;
    inline-size: clamp(0.5rem, calc(280% / var(--learners)), 1.6rem);
    padding: 0;
    border-radius: 50%;
  }
  .small-node .timer {
    inline-size: 100%;
    padding: 0;
  }
  .small-node .badge {
    min-inline-size: 0;
    inline-size: 100%;
    block-size: auto;
    aspect-ratio: 1;
    padding: 0;
    overflow: hidden;
    font-size: min(0.8rem, calc(20rem / var(--learners)));
  }
  .log {
    display: flex;
    gap: 2px;
    margin-block: 2px;
    font: 600 0.6875rem/1.1rem var(--mono);
  }
  .log i {
    inline-size: 1.1rem;
    block-size: 1.1rem;
    border: 1.5px solid var(--line-strong);
    border-radius: 2px;
    font-style: normal;
    line-height: calc(1.1rem - 3px);
    text-align: center;
  }
  .log .applied,
  .log .committed,
  .log .compacted {
    border-color: oklch(0.45 0.09 var(--hue));
    background: oklch(0.45 0.09 var(--hue));
    color: #fff;
  }
  .log .stored,
  .log .volatile {
    border-style: dashed;
  }
  .log .none {
    border-color: var(--line);
  }
  .timer {
    display: grid;
    place-items: center;
    padding: 4px;
    border-radius: 50%;
    background: conic-gradient(var(--ink-soft) calc(var(--elapsed) * 1%), var(--line) 0);
  }
  .timer .badge {
    border-radius: 50%;
  }
  /* Hollow: the member has no running node. */
  .away .timer {
    background: none;
  }
  .away .badge {
    background: var(--surface);
    color: var(--ink-soft);
    outline: 2px dashed var(--line-strong);
  }
  .nobody {
    position: absolute;
    inset: 0;
    display: grid;
    place-items: center;
    text-align: center;
  }
  .below {
    display: flex;
    flex-wrap: wrap;
    align-content: center;
    justify-content: center;
    gap: 0 var(--gap-4);
    min-block-size: 5.2rem;
    margin-block-start: 3.4rem;
    text-align: center;
  }
  .crowd {
    margin-block-end: 1.2rem;
  }
  /* The links between the voters can be reached between their words. */
  .crowd .node:not(.small-node) {
    inline-size: 6.2rem;
  }
  /* Up to three members leave the lowest part of the stage free, and small ones have no words below them. */
  .few ~ .below,
  .crowd ~ .below {
    margin-block-start: 0;
  }
  .hint {
    text-align: center;
  }
  /* A stage of its full size has room for it. */
  @media (min-width: 64rem) and (min-height: 47rem) {
    .few ~ .hint {
      margin-block-start: -1.75rem;
    }
  }
  /* In a box of its own, so that growing numbers move nothing. */
  .counts {
    flex: 0 0 min(100%, 66ch);
    min-block-size: 2lh;
    text-align: start;
  }
  .node:disabled {
    cursor: default;
  }
  .node:hover:not(:disabled) {
    background: color-mix(in oklab, transparent, var(--ink) 5%);
  }
  .node[aria-pressed='true'] {
    background: color-mix(in oklab, transparent, var(--ink) 9%);
  }
  @media (max-width: 40rem) {
    .stage {
      inline-size: min(100%, 26rem, 34dvh);
    }
    /* Three voters have room for their roles among the others. */
    .crowd .number,
    .crowd .log {
      display: none;
    }
    .crowd .node:not(.small-node) {
      inline-size: 4.2rem;
    }
    .below {
      min-block-size: 0;
    }
    /* Where the thumb is, above the views. Nothing moves when it comes. */
    .panel {
      position: fixed;
      inset-inline: 0;
      inset-block-end: calc(var(--control) + var(--gap-3));
      margin: 0;
      padding: var(--gap-3);
      border-block-start: 1px solid var(--line-strong);
      background: var(--surface);
    }
    .kind,
    .counts {
      display: none;
    }
  }
  :host([presenting]) .stage {
    inline-size: 22rem;
    margin-block-end: 3.4rem;
  }
  :host([presenting]) .log {
    font-size: 0.8125rem;
  }
  :host([presenting]) .few {
    margin-block-end: -1.4rem;
  }
  :host([presenting]) .hint,
  :host([presenting]) .legend {
    display: none;
  }
  .node .words {
    padding-inline: var(--gap-1);
    border-radius: var(--radius-small);
    background: color-mix(in srgb, var(--surface) 85%, transparent);
  }
`;
