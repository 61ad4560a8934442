import { css } from 'lit';

const handleStyles = css`
  .link {
    display: grid;
    place-items: center;
    inline-size: 24px;
    block-size: 24px;
    border: 1.5px solid var(--ink-soft);
    border-radius: 50%;
    background: var(--surface);
    box-shadow: 0 1px 3px #0005;
    font-size: 14px;
  }
  .few .link {
    inline-size: 30px;
    block-size: 30px;
    font-size: 17px;
  }
  /* Room for a finger. */
  .few .link::before {
    content: '';
    position: absolute;
    inset: calc(50% - var(--control) / 2);
  }
  .link .path {
    position: absolute;
    inset-block-start: calc(100% + 3px);
    padding-inline: 3px;
    border-radius: 3px;
    background: var(--surface);
    color: var(--ink-soft);
    font-size: 0.7rem;
    line-height: 1.2;
    white-space: nowrap;
  }
  .link .icon {
    stroke-width: 1.5;
  }
  .link:hover {
    border-color: var(--bad);
    color: var(--bad);
  }
  .link.cut,
  .link.disturbed {
    border-color: transparent;
    background: var(--bad);
    color: var(--surface);
  }
  .link.disturbed {
    background: var(--doubt);
  }
  .link[aria-pressed='true'] {
    box-shadow: 0 0 0 3px var(--accent);
  }
`;

/** A term has the same hue as in the grid of all logs. The number says it too, and the border says what the fill says. */
const logStyles = css`
  /* The newest entry comes first. Older ones that do not fit wrap out of sight. */
  .log {
    display: flex;
    flex-flow: row-reverse wrap;
    justify-content: center;
    align-items: center;
    gap: 1rem 2px;
    block-size: 1.5rem;
    padding: 0.15rem 3px;
    overflow: hidden;
  }
  .box,
  .later {
    flex: none;
    block-size: 1.2rem;
    font: 600 var(--box-font, 0.75rem) / 1 var(--mono);
    white-space: nowrap;
  }
  .later {
    inline-size: calc(var(--width) * 1ch + 3px);
    color: var(--ink-soft);
    line-height: 1.2rem;
    text-align: end;
  }
  .box {
    --strong: light-dark(
      oklch(0.46 0.11 calc(var(--term) * 137.5)),
      oklch(0.8 0.1 calc(var(--term) * 137.5))
    );
    display: inline-flex;
    align-items: center;
    padding-inline: 2.5px;
    gap: 0.4ch;
    inline-size: calc(var(--width) * 1ch + 8px);
    max-inline-size: 75%;
    border: 1.5px dashed var(--strong);
    border-radius: 3px;
    background: var(--surface);
    color: var(--strong);
    /* Its fill carries the meaning. */
    forced-color-adjust: none;
  }
  .box b {
    font-weight: 400;
  }
  .box.write b {
    padding-inline-end: 0.4ch;
    border-inline-end: 1px solid color-mix(in srgb, currentColor 50%, transparent);
  }
  .box bdi {
    overflow: hidden;
    text-overflow: ellipsis;
    line-height: 1.3;
  }
  .box.committed {
    border-style: solid;
    background: var(--strong);
    color: var(--surface);
  }
  .box.internal:not(.marked) {
    border-width: 1px;
    scale: 1 0.85;
  }
  .box.internal.committed {
    border-color: transparent;
    background: color-mix(in oklab, var(--strong) 24%, var(--surface));
    color: var(--ink);
  }
  .box.thin {
    inline-size: 6px;
    padding: 0;
  }
  .box.none,
  .box.compacted {
    border: 1px solid var(--line);
    color: var(--ink);
  }
  .box.compacted:not(.marked) {
    background: repeating-linear-gradient(45deg, transparent 0 3px, var(--line) 3px 4px);
  }
  .vote {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
    font-variant-numeric: tabular-nums;
  }
`;

const rowStyles = css`
  .member {
    display: grid;
    grid-template-columns: auto 9.6rem minmax(0, 1fr);
    align-items: center;
    column-gap: var(--gap-1);
    block-size: var(--row);
    white-space: nowrap;
  }
  .member .badge {
    inline-size: 1.25rem;
    min-inline-size: 0;
    block-size: 1.25rem;
    padding: 0;
    font-size: 0.75rem;
  }
  .about {
    display: flex;
    column-gap: 0.4em;
    line-height: 1.25;
  }
  .member .log {
    justify-content: flex-end;
  }
  .pip {
    position: absolute;
    /* Outside the ring, where no link is. */
    --angle: atan2(var(--y) - 50, var(--x) - 50);
    inset: calc(50% + sin(var(--angle)) * 1.6rem) auto auto calc(50% + cos(var(--angle)) * 1.6rem);
    translate: -50% -50%;
    font-size: 0.9rem;
    line-height: 0;
  }
  .many .node:not(.follower, .learner, .small-node) .pip {
    display: block;
  }
  /* One line: the icon stands for the role. */
  @container (width < 35rem) {
    .member:not(.silent) .mark span {
      display: none;
    }
    .member:not(.silent) .mark .icon {
      margin: 0;
    }
    .rows:not(:has(mark)) .member {
      grid-template-columns: auto 8.6rem minmax(0, 1fr);
    }
  }
  @container (width >= 35rem) {
    .member {
      grid-template-columns: auto minmax(0, 1fr);
      align-content: center;
      column-gap: var(--gap-2);
    }
    .member .badge {
      grid-row: span 2;
      inline-size: 1.6rem;
      block-size: 1.6rem;
      font-size: 0.875rem;
    }
    .about {
      column-gap: var(--gap-3);
      padding-inline-start: 3px;
    }
  }
`;

const markStyles = css`
  .marked > .badge {
    outline: 3px solid var(--bad);
    outline-offset: 3px;
  }
  .member.marked > .badge {
    outline-width: 2px;
    outline-offset: 1px;
  }
  .box.marked {
    margin-inline: 2px;
    outline: 2px solid var(--bad);
    outline-offset: 0.5px;
  }
  mark.vote {
    inline-size: fit-content;
    max-inline-size: 100%;
    padding-inline: 2px;
    border-radius: 3px;
    background: var(--bad);
    color: var(--surface);
  }
  .words mark {
    margin-inline: auto;
  }
`;

const belowStyles = css`
  .hint {
    text-align: center;
  }
  .legend,
  .panel {
    grid-area: 2 / 1;
    align-self: center;
    text-align: center;
  }
  .legend p,
  .legend span {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: center;
    gap: 0 var(--gap-3);
  }
  .legend p + p {
    margin-block-start: var(--gap-1);
  }
  .legend span {
    gap: var(--gap-1);
  }
  .legend .box {
    --term: 2;
    --width: 5;
  }
  .flight-vote {
    color: var(--doubt);
  }
  .flight-append {
    color: var(--calm);
  }
  .flight-snapshot {
    color: var(--good);
  }
  /* The panel takes the room of the legend, so that nothing moves. */
  @media (width > 40rem) {
    .legend:has(+ .panel) {
      visibility: hidden;
    }
  }
  @media (max-width: 40rem) {
    /* Where the thumb is, above the views. Nothing moves when it comes. */
    .panel {
      position: fixed;
      inset-inline: 0;
      inset-block-end: calc(var(--control) + var(--gap-3));
      padding: var(--gap-3);
      border-block-start: 1px solid var(--line-strong);
      background: var(--surface);
    }
    .legend .wide {
      display: none;
    }
  }
`;

const presentingStyles = css`
  :host([presenting]) .scene {
    --box-font: 0.8125rem;
    inline-size: 37rem;
  }
  :host([presenting]) .few {
    --height: 15.5rem;
  }
  :host([presenting]) .scene:has(.few) {
    inline-size: 31rem;
  }
  :host([presenting]) .below:not(:has(.panel)) {
    display: none;
  }
`;

/** The ring adds these to its own styles. They take no room that it has not reserved. */
export const styles = [handleStyles, logStyles, rowStyles, markStyles, belowStyles, presentingStyles];
