import { css, html, svg } from 'lit';

const SIGNS = {
  pause: svg`<path d="M3.5 2.5h3v11h-3zM9.5 2.5h3v11h-3z" />`,
  play: svg`<path d="M4 2.2 13.6 8 4 13.8z" />`,
};

/** The stage's play or pause button. */
export function timeButton(
  sign: keyof typeof SIGNS,
  name: string,
  onClick: () => void,
  isDisabled = false,
): unknown {
  return html`<button class="toggle" title=${name} ?disabled=${isDisabled} @click=${onClick}>
    <svg viewBox="0 0 16 16" aria-hidden="true">${SIGNS[sign]}</svg><span class="hidden-text">${name}</span>
  </button>`;
}

/** Styles shared by the playback bar (real tabs) and the time bar (simulated cluster). */
export const barStyles = css`
  .bar {
    display: grid;
    gap: var(--gap-1);
  }
  .line {
    display: flex;
    align-items: center;
    gap: var(--gap-2);
    block-size: var(--control);
  }
  .row {
    gap: var(--gap-1) var(--gap-2);
  }
  .toggle {
    display: grid;
    flex: none;
    place-items: center;
    inline-size: var(--control);
    block-size: var(--control);
    padding: 0;
    border: 0;
    border-radius: var(--radius-small);
    background: none;
    color: var(--ink);
    cursor: pointer;
  }
  .toggle:hover {
    background: color-mix(in oklab, var(--ink) 9%, transparent);
  }
  .toggle:disabled {
    cursor: not-allowed;
    opacity: 0.4;
  }
  .toggle svg {
    inline-size: 0.9rem;
    fill: currentColor;
  }
  select {
    inline-size: auto;
    font-size: 0.875rem;
  }
  input[type='range'] {
    flex: 1;
    min-inline-size: 0;
    block-size: 24px;
    margin: 0;
    appearance: none;
    background: linear-gradient(var(--line) 0 0) center / 100% 4px no-repeat;
    cursor: pointer;
  }
  input::-webkit-slider-thumb {
    inline-size: 12px;
    block-size: 12px;
    appearance: none;
    border-radius: 50%;
    background: var(--ink);
  }
  input::-moz-range-thumb {
    inline-size: 12px;
    block-size: 12px;
    border: 0;
    border-radius: 50%;
    background: var(--ink);
  }
  @media (forced-colors: active) {
    input[type='range'],
    input::-webkit-slider-thumb {
      appearance: auto;
    }
  }
`;
