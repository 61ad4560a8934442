import { css } from 'lit';

/** The styles of the first paint. They also reserve the room of the details, so that nothing moves when those come. */
export const styles = css`
  .scene {
    container-type: inline-size;
    border-radius: var(--radius);
  }
  .past {
    outline: 2px dashed var(--line-strong);
    outline-offset: -1px;
  }
  .layout {
    --row: 1.5rem;
    display: grid;
    align-items: center;
    column-gap: var(--gap-5);
  }
  .stage {
    position: relative;
    inline-size: var(--size);
    block-size: var(--size);
    margin: 1.3rem auto 0.8rem;
  }
  .many {
    --size: clamp(11.5rem, var(--members) * 1.55rem, 15rem);
  }
  /* The words of the members are above and below the stage. */
  .few {
    --width: min(100cqi, 32rem);
    --height: clamp(10rem, min(30dvh, 52cqi), 18rem);
  }
  .few .stage {
    inline-size: var(--width);
    block-size: var(--height);
    margin-block: calc(5.3rem - var(--height) / 10);
  }
  .rows {
    min-block-size: calc(var(--rows) * var(--row));
  }
  @container (width >= 35rem) {
    .many {
      --size: 15.5rem;
      --row: 2.6rem;
      grid-template-columns: 17.5rem minmax(0, 1fr);
    }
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
  .words {
    position: absolute;
    inset: calc(100% + 3px) auto auto 50%;
    translate: -50%;
    inline-size: calc(var(--width) / 2 - 6px);
    line-height: 1.25;
    white-space: nowrap;
  }
  /* The words of the upper member are above its badge, so that no link crosses them. */
  .upper .words {
    inset-block: auto calc(100% + 3px);
  }
  /* The rows show them. A screen reader finds them here. */
  .many .words {
    inline-size: 1px;
    block-size: 1px;
    overflow: hidden;
    clip-path: inset(50%);
  }
  .pip {
    display: none;
  }
  .below {
    display: grid;
    grid-template-rows: auto 1fr;
    min-block-size: 6.6rem;
    margin-block-start: var(--gap-1);
  }
  @media (max-width: 40rem) {
    .below {
      min-block-size: 2.5rem;
    }
  }
`;
