import { css } from 'lit';

/** The styles of the first paint. They also reserve the room of the details, so that nothing moves when those come. */
export const styles = css`
  .scene {
    container-type: inline-size;
    border-radius: var(--radius);
  }
  .past {
    outline: 2px dashed var(--line-strong);
    outline-offset: 3px;
  }
  .layout {
    --row: 2.25rem;
    --size: clamp(6.5rem, min(24cqi, 20dvh), 10rem);
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-items: center;
    gap: var(--gap-1) var(--gap-5);
  }
  .many {
    --size: clamp(11.5rem, var(--members) * 1.55rem, 15rem);
  }
  /* Without handles, the ring needs less room. */
  .many.fixed {
    --size: clamp(var(--members) * 1.3rem, min(26cqi, 22dvh), 15rem);
  }
  .top {
    display: flex;
    flex-wrap: wrap-reverse;
    align-items: center;
    justify-content: center;
    gap: 0 var(--gap-2);
  }
  .client {
    flex: 1 1 7rem;
    max-inline-size: 15rem;
    block-size: 7rem;
  }
  .stage {
    position: relative;
    flex: 1 0 max(var(--size), 9.5rem);
    max-inline-size: calc(var(--size) * 2.2);
    block-size: var(--size);
    margin: 0.6rem 0.25rem;
  }
  .rows {
    min-block-size: calc(var(--rows) * var(--row) + 1.2rem);
  }
  @container (width >= 56rem) {
    .layout {
      grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    }
  }
  .stage > svg {
    overflow: visible;
  }
  .stage > svg,
  canvas,
  .nobody {
    position: absolute;
    inset: 0;
    inline-size: 100%;
    block-size: 100%;
    align-content: center;
    text-align: center;
  }
  /* In a layer of its own, because mostly nothing else is painted. */
  canvas {
    will-change: transform;
    pointer-events: none;
  }
  line {
    stroke: var(--line-strong);
    stroke-width: 1.5;
    vector-effect: non-scaling-stroke;
  }
  .many line {
    stroke-width: 1;
  }
  line.indirect {
    stroke: var(--accent);
  }
  line.absent {
    stroke: var(--line);
    stroke-dasharray: 2 6;
  }
  line.cut {
    stroke: var(--bad);
    stroke-dasharray: 3 7;
  }
  line.disturbed {
    stroke: var(--doubt);
    stroke-dasharray: 10 5;
  }
  .stage button {
    position: absolute;
    inset: calc(var(--y) * 1%) auto auto calc(var(--x) * 1%);
    translate: -50% -50%;
  }
  button {
    padding: 0;
    font: inherit;
    color: inherit;
    touch-action: manipulation;
  }
  button:enabled {
    cursor: pointer;
  }
  /* Its rim is the election timer. */
  .node {
    display: grid;
    padding: 4px;
    border: 0;
    border-radius: 50%;
    background: conic-gradient(var(--ink-soft) calc(var(--elapsed) * 1%), var(--line) 0);
  }
  .node:enabled:hover,
  .node[aria-pressed='true'] {
    box-shadow: 0 0 0 3px var(--accent);
  }
  .node .badge {
    inline-size: var(--badge, 2.1rem);
    min-inline-size: 0;
    block-size: var(--badge, 2.1rem);
    padding: 0;
    border-radius: 50%;
    font-size: calc(var(--badge, 2.1rem) / 2);
  }
  .many .node {
    --badge: 1.7rem;
    padding: 3px;
  }
  /* As large as their circle has room for. It is three times as long as the stage is wide. */
  .many .small-node {
    --badge: clamp(0.4rem, var(--size) * 2.8 / var(--members), 1.6rem);
    padding: 0;
  }
  /* Hollow: the member has no running node. */
  .away {
    background: none;
  }
  .away .badge {
    background: var(--surface);
    color: var(--ink-soft);
    outline: 2px dashed var(--line-strong);
  }
  .pip {
    position: absolute;
    inset: -0.55rem auto auto calc(100% - 0.6rem);
    display: flex;
    align-items: center;
    gap: 2px;
    padding: 2px;
    border: 1px solid var(--line-strong);
    border-radius: 1rem;
    background: var(--surface);
    font-size: 0.75rem;
    font-weight: 650;
    line-height: 1;
  }
  .pip.left {
    inset-inline: auto calc(100% - 0.6rem);
  }
  /* Room for the panel of a member, so that nothing moves when it opens. A phone has none to spare. */
  .below:not(.fixed) {
    min-block-size: 7.625rem;
    margin-block-start: var(--gap-1);
  }
  @media (max-width: 40rem) {
    .below:not(.fixed) {
      min-block-size: 3rem;
    }
  }
`;
