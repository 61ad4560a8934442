import { css } from 'lit';

export const menuStyles = css`
  .remedy {
    z-index: 5;
  }
  /* The button fills its reserved area. The small padding leaves space for a wide font. */
  .remedy button {
    min-inline-size: calc(var(--width) * var(--em));
    padding-inline: 0.25em;
  }
  /* The menu stays within the ring's width, and grows away from its target. */
  .stage .ring > .menu {
    --left: calc(var(--x) * var(--em));
    /* Centres the menu, unless wide labels would put its first item far from the target. */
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
