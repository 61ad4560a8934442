import { css } from 'lit';

const topStyles = css`
  .top {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 6.2em;
    align-items: start;
    gap: 0.6em;
  }
  .top .tool {
    justify-self: end;
  }
  .top:has(.reload) {
    grid-template-columns: minmax(0, 1fr) 9.6em;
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
  @container (width < 34rem) {
    .say :is(strong, span) {
      display: inline;
      font-size: 1.12em;
    }
    .top {
      grid-template-columns: minmax(0, 1fr) 5.6em;
      gap: 0.2em;
    }
  }
  @container (width < 28rem) {
    .top .reload {
      padding: 0.25em 0.4em;
      white-space: normal;
    }
    .top:has(.reload) {
      grid-template-columns: minmax(0, 1fr) 5.6em;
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

const clientStyles = css`
  .client {
    position: relative;
    display: flex;
    align-items: center;
    gap: 0.4em;
  }
  .algorithms {
    display: flex;
    border-radius: 1.1em;
    background: color-mix(in oklab, var(--ink) 8%, var(--ground));
    font-size: 0.9em;
    font-weight: 600;
  }
  .algorithms button {
    block-size: max(24px, 2.1em);
    padding-inline: 0.75em;
    border: 0;
    border-radius: inherit;
    background: none;
  }
  .algorithms [aria-pressed='true'] {
    background: var(--ink);
    color: var(--surface);
    forced-color-adjust: none;
  }
  .calls {
    flex: 1;
    min-inline-size: 0;
    display: flex;
    align-items: center;
    gap: 0.5em;
    block-size: 100%;
    font-size: 0.9em;
    white-space: nowrap;
  }
  .calls strong,
  .calls li {
    padding: 0 0.7em;
    border-radius: 1.1em;
    line-height: 2.1;
  }
  .calls strong {
    background: color-mix(in oklab, var(--ink) 8%, var(--ground));
    font-weight: 600;
  }
  .calls p {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* Whole calls only: those that do not fit go to a second line, which is cut off. */
  .calls ol {
    display: flex;
    flex: 1;
    flex-flow: row-reverse wrap;
    justify-content: flex-end;
    gap: 1em 0.3em;
    min-inline-size: 0;
    block-size: 2.1em;
    overflow: clip;
  }
  .calls li {
    display: flex;
    gap: 0.3em;
    max-inline-size: 100%;
    color: var(--ink-soft);
  }
  .calls li > * {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* A long call leaves room for its answer. */
  .calls li b {
    flex: none;
    max-inline-size: 33cqi;
  }
  .calls li:first-child {
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
    color: var(--ink);
  }
  .slowed {
    position: absolute;
    inset: 130% 0 auto auto;
    color: var(--ink-soft);
  }
  @container (width < 34rem) {
    .calls {
      gap: 0.25em;
    }
    .calls li {
      padding-inline: 0.4em;
    }
    .client:has(.algorithms) .calls:has(li) strong span {
      display: none;
    }
  }
`;

const cardStyles = css`
  .term {
    justify-self: start;
    max-inline-size: 100%;
    overflow: hidden;
    color: var(--ink-soft);
    font-size: var(--stage-small, 0.82em);
    font-variant-numeric: tabular-nums;
    text-overflow: ellipsis;
  }
  .value {
    grid-column: 1 / -1;
    overflow: hidden;
    font: 600 1.1em/1.3 var(--mono);
    text-overflow: ellipsis;
  }
  /* A long key leaves room for its value. */
  .value bdi:first-child {
    display: inline-block;
    max-inline-size: 55%;
    overflow: clip visible;
    text-overflow: ellipsis;
  }
  .snug .value {
    font-size: 1em;
  }
  .card .value.none {
    color: var(--ink-soft);
    font: var(--stage-small, 0.9em) / 1.3 var(--font);
  }
  /* It takes no room of the grid, so that nothing moves when it comes. */
  .source {
    position: absolute;
    inset: auto 0.2em 0.45em calc(var(--em) * 0.8);
    overflow: hidden;
    font-size: var(--stage-small, 0.82em);
    text-overflow: ellipsis;
  }
  .value:has(+ .source) {
    translate: 0 -0.45em;
  }
  .snug .source {
    inset: auto 0.1em 7% calc(var(--em) * 0.55);
    font-size: 0.78em;
  }
  /* The election timer. */
  .timer {
    position: absolute;
    inset: auto 0.7em 0;
    block-size: 0.22em;
    border-radius: 0.2em;
    background: var(--doubt);
    transform-origin: left;
  }
`;

const handleStyles = css`
  .handle {
    z-index: 1;
    display: flex;
    border: 1px solid var(--line-strong);
    border-radius: 2em;
    background: var(--surface);
    color: var(--ink-soft);
    font-size: 0.84em;
    white-space: nowrap;
  }
  .handle button {
    min-inline-size: 24px;
    min-block-size: 24px;
    padding-inline: 0.65em;
    border: 0;
    border-radius: 2em;
    background: none;
  }
  .handle button:disabled {
    min-block-size: 0;
    padding-block: 0.1em;
  }
  .handle.open {
    border-color: var(--line);
  }
  .handle.open .link {
    padding: 0.45em;
    line-height: 0;
  }
  .handle .icon {
    font-size: 1.15em;
    stroke-width: 1.4;
  }
  .handle.open:is(:hover, :has([aria-expanded='true'])) {
    border-color: var(--ink);
    color: var(--ink);
  }
  .handle.cut,
  .handle.disturbed {
    --tone: var(--doubt);
    z-index: 3;
    border-color: var(--tone);
    background: color-mix(in oklab, var(--tone) 8%, var(--surface));
    color: var(--tone);
    font-weight: 600;
  }
  .handle.cut {
    --tone: var(--bad);
  }
  /* Messages pass beneath a button that mends. */
  .handle:has(button:nth-child(2)) {
    z-index: 5;
  }
  .partition .words {
    display: block;
    padding-inline: 0.65em;
    line-height: 24px;
  }
  .wall {
    pointer-events: none;
  }
  .wall line {
    stroke: var(--bad);
    stroke-width: 3;
  }
  .ring:has(.wall) line.cut {
    opacity: 0.4;
  }
  .words {
    white-space: pre;
  }
  .handle button:nth-child(2) {
    margin: -1px;
    background: var(--ink);
    color: var(--surface);
  }
  .path {
    position: absolute;
    inset: calc(100% + 0.2em) auto auto 50%;
    translate: -50%;
    padding-inline: 0.3em;
    border-radius: 0.3em;
    background: var(--ground);
    color: var(--ink-soft);
    font-weight: 400;
  }
`;

const menuStyles = css`
  .remedy {
    z-index: 5;
  }
  /* It fills the area that was kept free for it. A wide font takes from the space around the word. */
  .remedy button {
    min-inline-size: calc(var(--width) * var(--em));
    padding-inline: 0.25em;
  }
  /* It stays within the ring's width, and grows away from its object. */
  .stage .ring > .menu {
    --left: calc(var(--x) * var(--em));
    /* It is centred, unless wide words would put its first choice far from the object. */
    --before: min(50%, (var(--object-width) / 2 + 7) * var(--em));
    --lift: 0%;
    z-index: 6;
    display: flex;
    flex-direction: column;
    translate: clamp(0px, var(--left) - var(--before), var(--room) * var(--em) - 100%)
      calc(var(--y) * var(--em) - var(--lift));
    padding: 0.25em;
    border: 1px solid var(--surface);
    border-radius: 0.8em;
    background: var(--ink);
    box-shadow: 0 0.4em 1.4em #10182840;
    color: var(--surface);
    white-space: nowrap;
  }
  .stage .ring > .above {
    --lift: 100%;
    flex-direction: column-reverse;
  }
  .choices {
    display: flex;
  }
  .square .choices {
    display: grid;
    grid-template-columns: 1fr 1fr;
  }
  .square .more {
    grid-template-columns: 1fr;
  }
  .more {
    display: grid;
    grid-template-columns: 1fr 1fr;
    margin-block: 0.25em 0;
    padding-block: 0.25em 0;
    border: solid color-mix(in oklab, var(--surface) 30%, var(--ink));
    border-width: 1px 0 0;
  }
  .above .more {
    margin-block: 0 0.25em;
    padding-block: 0 0.25em;
    border-width: 0 0 1px;
  }
  .menu button {
    flex: auto;
    min-block-size: max(2.2em, var(--control));
    padding-inline: 0.8em;
    border: 0;
    border-radius: 0.55em;
    background: none;
    font-weight: 600;
  }
  .more button {
    font-weight: 400;
    text-align: start;
  }
  .menu button:enabled:hover,
  .menu [aria-expanded='true'] {
    background: color-mix(in oklab, var(--surface) 18%, var(--ink));
  }
  .menu button:focus-visible {
    outline-color: var(--surface);
    outline-offset: -2px;
  }
  .menu button:disabled {
    opacity: 0.45;
  }
  .menu .dangerous {
    color: light-dark(#ffb4ae, #a3262a);
  }
`;

/** A term has the same tint as in the grid of all logs. The border of an entry says what its fill says. */
const tintStyles = css`
  .box,
  .band,
  .token {
    --term-hue: calc(85 - var(--term) * 90);
    --tint: light-dark(oklch(0.915 0.05 var(--term-hue)), oklch(0.37 0.055 var(--term-hue)));
    --edge: light-dark(oklch(0.58 0.09 var(--term-hue)), oklch(0.68 0.08 var(--term-hue)));
  }
  .termless {
    --tint: color-mix(in oklab, var(--ink) 8%, var(--surface));
    --edge: var(--line-strong);
  }
`;

const tokenStyles = css`
  /* What moves within a layer does not lay out the stage again. */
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

const rowStyles = css`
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

const boxStyles = css`
  .box {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 0.4em;
    block-size: 100%;
    min-block-size: 0;
    overflow: hidden;
    border: 1.5px dashed var(--edge);
    border-radius: 0.45em;
    font: 600 var(--stage-small, 0.87em) / 1.05 var(--mono);
    transition: background-color 250ms;
    /* Its fill carries the meaning. */
    forced-color-adjust: none;
  }
  .box.write {
    padding-inline: 0.2em;
  }
  .box bdi {
    min-inline-size: 0;
    overflow: clip visible;
    text-overflow: ellipsis;
  }
  .box small {
    flex: none;
    font: 0.85em/1 var(--font);
  }
  .box.committed {
    border: 1.5px solid color-mix(in oklab, var(--edge) 45%, var(--tint));
    background-color: var(--tint);
  }
  .box.internal,
  .box.fold {
    font-weight: 400;
  }
  .box.script {
    font-family: var(--font);
  }
  .box:is(.internal, .fold).committed {
    border-color: transparent;
    background-color: color-mix(in oklab, var(--tint) 60%, var(--surface));
  }
  /* An entry that a crash would lose never looks like a stored one, even if its member counts it as committed. */
  .box.box.volatile {
    border: 1.5px dotted var(--doubt);
    background: repeating-linear-gradient(
      135deg,
      color-mix(in oklab, var(--doubt) 14%, var(--surface)) 0 0.3em,
      var(--surface) 0.3em 0.6em
    );
  }
  .box.none {
    border: 1px solid var(--line);
  }
`;

/** Red marks belong to a violation. Yellow ones are what a sentence names. */
const markStyles = css`
  .stage {
    --glow: light-dark(#ffd95e, #8a6d00);
  }
  .card.named {
    --halo: 0 0 0 0.35em var(--glow);
  }
  .box.named:not(.marked),
  .calls .named {
    box-shadow: 0 0 0 0.22em var(--glow);
  }
  .term.named,
  .indexes .named {
    border-radius: 0.3em;
    background: var(--glow);
    color: var(--ink);
  }
  .card.marked,
  .badge.marked,
  .box.marked {
    outline: 2px solid var(--bad);
    outline-offset: 1px;
  }
  .card.marked:not(:focus-visible) {
    outline-width: 3px;
    outline-offset: 3px;
  }
  mark.term {
    border-radius: 0.3em;
    background: var(--bad);
    color: var(--surface);
  }
  /* The stage shows another moment than the present. */
  .past .logs {
    border-style: dashed;
    border-color: var(--line-strong);
  }
`;

const belowStyles = css`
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
  /* A panel takes its own room, so that it covers nothing. */
  .panel {
    padding: var(--gap-3);
    border: 1px solid var(--line);
    border-radius: 0.8em;
    background: var(--surface);
    font-size: 1rem;
  }
`;

/** The stage adds these to its own styles. They take no room that it has not reserved. */
export const styles = [
  topStyles,
  clientStyles,
  cardStyles,
  handleStyles,
  menuStyles,
  tintStyles,
  tokenStyles,
  rowStyles,
  boxStyles,
  markStyles,
  belowStyles,
];
