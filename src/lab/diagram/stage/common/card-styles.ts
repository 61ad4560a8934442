import { css } from 'lit';

/** The cards of the members, and the empty places between them. */
export const cardStyles = css`
  .card,
  .seat {
    z-index: 2;
    inline-size: calc(var(--width) * var(--em));
    block-size: calc(var(--height) * var(--em));
    border: 1px solid var(--line);
    border-radius: 0.85em;
    background: var(--surface);
    transition: 150ms;
    transition-property: box-shadow, border-color, background-color;
  }
  .card {
    --rim: 0 0 transparent;
    --halo: 0 0 transparent;
    box-shadow:
      var(--rim),
      var(--halo),
      0 0.3em 1em #10182818;
    text-align: start;
  }
  .card:enabled:hover,
  .card[aria-expanded='true'] {
    --halo: 0 0 0 0.4em color-mix(in oklab, var(--ink) 12%, transparent);
  }
  .leads {
    --rim: 0 0 0 1.5px var(--ink);
    border-color: var(--ink);
  }
  .paused {
    border-color: var(--doubt);
    background: color-mix(in oklab, var(--doubt) 7%, var(--surface));
  }
  .away,
  .seat {
    border: 1.5px dashed var(--line-strong);
    background: var(--ground);
    box-shadow: var(--halo, none);
    color: var(--ink-soft);
  }
  button.seat:hover {
    border-color: var(--ink);
    background: var(--surface);
  }
  .seat span {
    display: inline-flex;
    align-items: center;
    gap: 0.4em;
    color: var(--ink);
    font-weight: 600;
  }
  .face {
    --pad: 0.8em;
    display: grid;
    grid-template: 1.3em 1.1em 1fr / auto minmax(0, 1fr);
    align-items: center;
    column-gap: 0.6em;
    block-size: 100%;
    padding: var(--pad) var(--pad) 0.35em;
    white-space: nowrap;
  }
  .stage .badge {
    inline-size: var(--badge, 2.1em);
    min-inline-size: 0;
    block-size: var(--badge, 2.1em);
    padding: 0;
    border-radius: 28%;
    font: 700 1em/1 var(--font);
  }
  .face .badge {
    grid-row: span 2;
  }
  .stage :is(.away, .off) .badge {
    background: var(--ink-soft);
    color: var(--surface);
  }
  .role {
    display: flex;
    align-items: center;
    gap: 0.3em;
    font-weight: 650;
  }
  .self {
    position: absolute;
    inset: -0.95em 1em auto auto;
    padding: 0.1em 0.6em;
    border: 1px solid var(--line-strong);
    border-radius: 1em;
    background: var(--surface);
    color: var(--ink-soft);
    font-size: 0.76em;
  }
  .snug .face {
    --pad: 0.55em;
    --badge: 1.9em;
    column-gap: 0.45em;
  }
  :is(.compact, .letter, .dot) .face {
    --badge: 1.65em;
    display: flex;
    gap: 0.35em;
    padding: 0 0.3em;
  }
  .compact,
  .letter {
    border-radius: 0.65em;
  }
  .compact .role {
    font-size: 0.85em;
  }
  /* "Candidate" leaves no space for an icon. */
  .compact:not(.leads, .paused) .icon {
    display: none;
  }
  :is(.letter, .dot) .face {
    justify-content: center;
    padding: 0;
  }
  :is(.letter, .dot) :is(.role span, .self) {
    display: none;
  }
  .letter .role:has(.icon) {
    position: absolute;
    inset: -0.6em -0.6em auto auto;
    padding: 0.15em;
    border-radius: 50%;
    background: var(--ink);
    color: var(--surface);
    font-size: 0.85em;
  }
  .dot .face {
    --badge: 1.8em;
    gap: 0;
    font-size: calc(var(--width) * var(--em) / 1.8);
  }
`;
