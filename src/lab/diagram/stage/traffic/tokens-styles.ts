import { css } from 'lit';

export const tokenStyles = css`
  /* Movement within a layer does not trigger a layout of the stage. */
  .layer {
    position: absolute;
    inset: 0;
    contain: size layout;
    pointer-events: none;
  }
  .raised {
    z-index: 4;
  }
  .token {
    will-change: translate;
    pointer-events: none;
  }
  .choosable {
    cursor: pointer;
    pointer-events: auto;
  }
  .pill {
    z-index: 4;
    padding: 0.2em 0.7em;
    border: 1px solid var(--line-strong);
    border-radius: 1em;
    background: var(--surface);
    font-size: 0.84em;
    font-weight: 600;
    white-space: nowrap;
  }
  .pill.write {
    max-inline-size: 40cqi;
    overflow: hidden;
    text-overflow: ellipsis;
    border: 1.5px solid var(--edge);
    background: var(--tint);
    box-shadow: 0 0.2em 0.6em #10182830;
    font: 600 0.95em/1.25 var(--mono);
  }
  .pill.ok {
    border-color: var(--good);
    background: var(--good);
    color: var(--surface);
  }
  .pill.dropped,
  .pill.held {
    border-color: var(--bad);
    color: var(--bad);
  }
  .pill.dropped {
    text-decoration: line-through;
  }
  /* Shapes pass beneath the cards and the handles. Their padding makes them easy to hit. */
  .shape {
    display: grid;
    place-items: center;
    inline-size: 2em;
    block-size: 2em;
    border-radius: 50%;
  }
  .shape::before {
    content: '';
    inline-size: 0.65em;
    block-size: 0.65em;
    background: currentColor;
    forced-color-adjust: none;
  }
  .shape.heartbeat::before,
  .shape.plain::before,
  .shape.custom::before,
  .shape.other::before {
    border-radius: 50%;
    scale: 0.7;
  }
  .shape.append::before {
    clip-path: polygon(50% 0, 100% 100%, 0 100%);
    scale: 1.2;
  }
  .shape.snapshot::before {
    rotate: 45deg;
  }
  .shape.query::before {
    border: 2px solid;
    border-radius: 50%;
    background: none;
  }
  .shape.other::before,
  .shape.dropped::before {
    border-radius: 0;
    clip-path: polygon(
      40% 0,
      60% 0,
      60% 40%,
      100% 40%,
      100% 60%,
      60% 60%,
      60% 100%,
      40% 100%,
      40% 60%,
      0 60%,
      0 40%,
      40% 40%
    );
    scale: 1.1;
  }
  .shape.dropped::before {
    rotate: 45deg;
    scale: 1.5;
  }
  .shape.held::before {
    border-inline: 0.22em solid;
    background: none;
  }
  .shape {
    color: var(--ink-soft);
  }
  .shape:is(.dropped, .held) {
    color: var(--bad);
  }
  .shape:is(.vote, .query),
  .flight-vote,
  .flight-query {
    color: var(--doubt);
  }
  .shape:is(.append, .store),
  .flight-append,
  .flight-store {
    color: var(--calm);
  }
  .shape.snapshot,
  .flight-snapshot {
    color: var(--good);
  }
  .chosen {
    outline: 2px solid var(--focus);
  }
  .request {
    pointer-events: none;
    opacity: 0;
    animation: request 450ms ease-in-out;
  }
  @keyframes request {
    from {
      translate: calc(var(--from-x) * var(--em) - 50%) calc(var(--from-y) * var(--em) - 50%);
    }
    0%,
    90% {
      opacity: 1;
    }
  }
  .pulse {
    inline-size: 3.5em;
    block-size: 4px;
    border-radius: 2px;
    background: linear-gradient(to right, transparent, var(--line-strong));
    opacity: 0;
  }
`;
