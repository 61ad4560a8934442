import { css } from 'lit';
import { GAP_WIDTH } from './columns.ts';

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

const clientStyles = css`
  .calls {
    display: grid;
    grid-template-rows: auto minmax(0, 1fr);
    block-size: 100%;
    padding: var(--gap-1) var(--gap-2);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-small);
    font-size: 0.75rem;
    line-height: 1.35;
  }
  /* Whole lines only: the oldest calls leave at the top. */
  .calls ol {
    display: flex;
    flex-direction: column;
    justify-content: flex-end;
    align-self: start;
    max-block-size: 5lh;
    overflow: clip;
  }
  .calls li {
    overflow-wrap: anywhere;
  }
  .calls b {
    white-space: nowrap;
  }
  line.call {
    stroke-width: 1;
    stroke-dasharray: 1 3;
  }
  line.call.open {
    stroke: var(--focus);
    stroke-width: 2;
  }
`;

const rowStyles = css`
  .table {
    font-size: 11px;
    line-height: 1.2;
    white-space: nowrap;
  }
  .heading,
  .member {
    display: flex;
    align-items: start;
  }
  .heading {
    block-size: 1.2rem;
    color: var(--ink-soft);
  }
  .member {
    block-size: var(--row);
  }
  .head {
    flex: none;
    inline-size: var(--head);
  }
  .heading .head {
    padding-inline-end: var(--gap-2);
    text-align: end;
  }
  .member .head {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    column-gap: 5px;
    block-size: 28px;
    padding-inline: 2px;
  }
  .head .badge {
    grid-row: span 2;
    inline-size: 1.25rem;
    min-inline-size: 0;
    block-size: 1.25rem;
    padding: 0;
    font-size: 0.75rem;
  }
  .off .badge {
    background: none;
    color: var(--ink-soft);
    border: 1.5px dashed var(--line-strong);
  }
  .role,
  .vote,
  .phases > *,
  .heading .place {
    overflow: hidden;
    text-overflow: ellipsis;
    font-variant-numeric: tabular-nums;
  }
  .vote {
    justify-self: start;
    max-inline-size: 100%;
  }
  .numbers {
    display: flex;
    margin-inline-start: auto;
    text-align: end;
  }
  .numbers > * {
    inline-size: var(--width);
  }
  .member .numbers,
  .behind {
    font-size: 13px;
    line-height: 28px;
    font-variant-numeric: tabular-nums;
  }
  .phases {
    display: grid;
    padding-inline-start: var(--gap-1);
  }
  .role:last-child {
    grid-row: span 2;
  }
  .phases .now {
    font-weight: 700;
  }
  .observers {
    margin-block: var(--gap-1);
  }
`;

/** A term has the same hue as in the grid of all logs. The number says it too, and the border says what the fill says. */
const boxStyles = css`
  .place {
    position: relative;
    flex: none;
    inline-size: var(--width);
    padding-inline: 1.5px;
    text-align: center;
  }
  .after-gap {
    margin-inline-start: ${GAP_WIDTH}px;
  }
  .heading .after-gap {
    overflow: visible;
  }
  .heading .after-gap::before {
    content: '…';
    position: absolute;
    inset-inline-end: 100%;
  }
  .box {
    --strong: light-dark(
      oklch(0.46 0.11 calc(var(--term) * 137.5)),
      oklch(0.8 0.1 calc(var(--term) * 137.5))
    );
    display: grid;
    align-content: center;
    block-size: 28px;
    border: 1.5px dashed var(--strong);
    border-radius: 3px;
    background: var(--surface);
    color: var(--strong);
    font: 600 11px / 12px var(--mono);
    /* Its fill carries the meaning. */
    forced-color-adjust: none;
  }
  .box b {
    font-weight: 400;
  }
  .box bdi {
    /* The term stays in its place while the label is not known. */
    block-size: 12px;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .box.internal bdi {
    font-size: 9px;
    font-weight: 400;
  }
  .box.committed {
    border-style: solid;
    background: var(--strong);
    color: var(--surface);
  }
  .box.internal.committed {
    background: color-mix(in oklab, var(--strong) 24%, var(--surface));
    color: var(--ink);
  }
  .box.volatile {
    border: 1.5px dotted var(--line-strong);
    background: var(--sunken);
    color: var(--ink-soft);
  }
  .box.none,
  .box.compacted {
    border: 1px solid var(--line);
    color: var(--ink-soft);
  }
  .box.compacted {
    background: repeating-linear-gradient(45deg, transparent 0 3px, var(--line) 3px 4px);
  }
  /* The commit index is a bar after its entry. The match index is a dot below, and the next index an arrow. */
  .commit::before,
  .match::after,
  .next::after {
    content: '';
    position: absolute;
    inset: 29px auto auto calc(50% - 3px);
    inline-size: 6px;
    block-size: 6px;
    background: var(--ink);
    forced-color-adjust: none;
  }
  .commit::before {
    inset: -2px -1px auto auto;
    inline-size: 2px;
    block-size: 32px;
  }
  .match::after {
    border-radius: 50%;
  }
  .next::after {
    inline-size: 8px;
    clip-path: polygon(50% 0, 100% 100%, 0 100%);
  }
`;

/** Red marks belong to a violation. Yellow ones are what a sentence names. */
const markStyles = css`
  .named:not(.marked) {
    --glow: light-dark(#ffd23f, #8a6d00);
    border-radius: 3px;
    box-shadow: 0 0 0 3px var(--glow);
  }
  .node.named {
    border-radius: 50%;
    box-shadow: 0 0 0 5px var(--glow);
  }
  .vote.named,
  .heading .named {
    background: var(--glow);
    box-shadow: none;
    color: var(--ink);
  }
  .node.marked > .badge,
  .badge.marked,
  .box.marked {
    outline: 2px solid var(--bad);
    outline-offset: 1px;
  }
  .node.marked > .badge {
    outline-width: 3px;
    outline-offset: 3px;
  }
  mark.vote {
    border-radius: 3px;
    background: var(--bad);
    color: var(--surface);
  }
`;

const belowStyles = css`
  .tools {
    display: flex;
    align-items: center;
    gap: var(--gap-2);
  }
  .hint {
    flex: 1;
    line-height: 1.15;
  }
  .tool {
    min-block-size: 1.75rem;
    padding-inline: var(--gap-2);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-small);
    background: none;
    font-size: 0.8125rem;
    white-space: nowrap;
  }
  .tool[aria-pressed='true'] {
    background: var(--ink);
    color: var(--surface);
  }
  .legend,
  .legend > * {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 var(--gap-1);
  }
  .legend {
    column-gap: var(--gap-3);
    margin-block-start: var(--gap-1);
    font-size: 0.75rem;
  }
  .legend .box {
    --term: 2;
    inline-size: 14px;
    block-size: 12px;
  }
  .sign {
    display: flex;
  }
  .sign::before,
  .sign::after {
    position: static;
  }
  .sign.commit::before {
    block-size: 12px;
  }
  .flight-vote,
  .flight-query {
    color: var(--doubt);
  }
  .flight-append,
  .flight-store {
    color: var(--calm);
  }
  .flight-snapshot {
    color: var(--good);
  }
  /* A panel takes its own room, so that it covers nothing. */
  .panel {
    margin-block-start: var(--gap-2);
    padding-block-start: var(--gap-2);
    border-block-start: 1px solid var(--line);
    text-align: center;
    /* A phone has the views at the bottom. */
    scroll-margin-block-end: calc(var(--control) + var(--gap-4));
  }
  @media (max-width: 40rem) {
    .legend .wide,
    .fixed .legend {
      display: none;
    }
    .hint {
      font-size: 0.75rem;
    }
  }
`;

/** `presenting`: for a projector. `simple`: for people who do not know the indexes of Raft yet. */
const hostStyles = css`
  :host([simple]) :is(.legend, .numbers),
  :host([simple]) .place::before,
  :host([simple]) .place::after {
    display: none;
  }
  :host([presenting]) .scene {
    inline-size: 38rem;
  }
  :host([presenting]) .few {
    --size: 10rem;
  }
  :host([presenting]) .below:not(:has(.panel)) {
    display: none;
  }
`;

/** The ring adds these to its own styles. They take no room that it has not reserved. */
export const styles = [handleStyles, clientStyles, rowStyles, boxStyles, markStyles, belowStyles, hostStyles];
