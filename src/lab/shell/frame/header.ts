import { LitElement, html, nothing, svg, css } from 'lit';
import { customElement, property, query } from 'lit/decorators.js';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/look/controls.ts';
import { icon } from '../../common/look/icons.ts';
import type { PageView } from '../../model/view.ts';
import { GoToEvent } from '../../common/go-to.ts';
import { popoverStyles } from '../../common/look/popover-styles.ts';
import * as text from '../../texts/shell.ts';
import './theme-switch.ts';
import { viewOf, viewsOf } from '../sections/views.ts';

export const styles = css`
  .bar {
    display: flex;
    align-items: center;
    gap: var(--gap-2);
    block-size: var(--header);
    padding-inline: 1.25rem var(--gap-3);
    border-block-end: 1px solid var(--line);
    background: var(--surface);
  }
  h1 {
    display: flex;
    align-items: center;
    gap: var(--gap-2);
    margin: 0 var(--gap-2) 0 0;
    font-size: 1rem;
    letter-spacing: -0.02em;
  }
  h1 svg {
    inline-size: 1.25rem;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.8;
    stroke-linejoin: round;
  }
  button,
  .kinds > * {
    position: relative;
    padding: 0 var(--gap-3);
    border: 0;
    background: none;
    color: var(--ink-soft);
    font: 500 0.875rem var(--font);
    white-space: nowrap;
    transition: color 120ms;
  }
  button {
    cursor: pointer;
  }
  button:hover,
  .bar [aria-current] {
    color: var(--ink);
  }
  nav {
    flex: auto;
    align-self: stretch;
    display: flex;
    overflow-x: auto;
    scrollbar-width: none;
  }
  nav button {
    --side: var(--gap-3);
    padding-inline: var(--side);
    border-radius: var(--radius);
  }
  nav button:focus-visible {
    outline-offset: -4px;
  }
  nav [aria-current]::after {
    content: '';
    position: absolute;
    inset: auto var(--side) 0;
    border-block-end: 2px solid;
  }
  .kinds {
    display: flex;
    padding: 2px;
    border-radius: var(--radius-small);
    background: var(--sunken);
  }
  .kinds > * {
    flex: auto;
    display: grid;
    place-items: center;
    block-size: calc(var(--control) - 0.5rem);
    border-radius: 0.375rem;
  }
  .kinds [aria-current] {
    background: light-dark(var(--surface), var(--line));
    box-shadow: 0 1px 2px #0003;
    outline: 1px solid transparent;
  }
  .more,
  .item {
    flex: none;
    block-size: var(--control);
    border-radius: var(--radius-small);
  }
  .more {
    inline-size: 2.25rem;
    padding: 0;
    font-size: 1.125rem;
  }
  .more .icon {
    stroke-width: 2.2;
  }
  :is(.more, .item):hover {
    background: var(--sunken);
  }
  #menu:popover-open {
    display: grid;
    gap: var(--gap-1);
    min-inline-size: 14rem;
    padding: var(--gap-2);
  }
  #menu .item {
    color: var(--ink);
    text-align: start;
  }
  #menu .kinds {
    display: none;
  }
  @media (max-width: 47.99rem) {
    .bar {
      gap: 0;
      padding-inline: var(--gap-4) var(--gap-1);
    }
    h1 {
      margin-inline-end: 0.375rem;
    }
    h1 svg,
    .bar > .kinds {
      display: none;
    }
    nav button {
      --side: clamp(0.25rem, 1.25vw, 0.75rem);
    }
    #menu .kinds {
      display: flex;
    }
  }
  /* The views must fit into one row. */
  @media (max-width: 29.99rem) {
    h1 {
      font-size: 0;
      margin: 0;
    }
  }
`;

/** The bar at the top of the page: the views, the kind of cluster, and a menu with the rest. */
@customElement('tabraft-header')
export class Header extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  /** The id of the visible section. */
  @property({ attribute: false }) here = '';
  @query('#menu') private readonly menu?: HTMLElement;
  @query('.more') private readonly menuButton?: HTMLElement;

  static override readonly styles = [controls, popoverStyles, styles];

  override render(): unknown {
    const { view } = this;
    return html`<div class="bar">${BRAND} ${view === null ? nothing : this.#controls(view)}</div>`;
  }

  #controls(view: PageView): unknown {
    const isSimulated = view.simulated !== undefined;
    return html`
      ${this.#nav(isSimulated)}
      ${isSimulated ? nothing : html`<tabraft-status-mark .view=${view}></tabraft-status-mark>`}
      ${this.#kinds(isSimulated)}
      <button class="more" popovertarget="menu" aria-label=${text.menu}>${icon('menu')}</button>
      <div id="menu" popover role="group" aria-label=${text.menu}>
        ${this.#kinds(isSimulated)}
        ${isSimulated ? nothing : html`<button class="item" @click=${this.#present}>${text.present}</button>`}
        ${isSimulated ? nothing : html`<button class="item" @click=${this.#startOver}>${text.startOver}</button>`}
        <tabraft-theme-switch></tabraft-theme-switch>
      </div>
    `;
  }

  #nav(isSimulated: boolean): unknown {
    const views = viewsOf(isSimulated);
    const current = viewOf(this.here, isSimulated);
    return html`<nav aria-label=${text.views}>
      ${views.map(
        (view) =>
          html`<button
            aria-current=${view === current ? 'page' : nothing}
            @click=${() => this.dispatchEvent(new GoToEvent(view.sections[0].id))}
          >
            ${view.label}
          </button>`,
      )}
    </nav>`;
  }

  #kinds(isSimulated: boolean): unknown {
    return html`<div class="kinds" role="group" aria-label=${text.kind}>
      ${this.#kind(text.real, 'show-real', !isSimulated)}
      ${this.#kind(text.simulated, 'simulate', isSimulated)}
    </div>`;
  }

  #kind(label: string, kind: 'simulate' | 'show-real', isShown: boolean): unknown {
    if (isShown)
      return html`<span aria-current="true">${label}<span class="hidden-text">${text.shown}</span></span>`;
    const show = (): void => {
      this.#closeMenu();
      this.dispatchEvent(new ActionEvent({ kind }));
    };
    return html`<button @click=${show}>${label}</button>`;
  }

  /** Moves the focus out of the menu first, so that a dialog has a visible element to return it to. */
  #closeMenu(): void {
    if (this.menu?.matches(':focus-within') === true) this.menuButton?.focus();
    this.menu?.hidePopover();
  }

  readonly #startOver = (): void => {
    this.#closeMenu();
    this.dispatchEvent(new ActionEvent({ kind: 'start-over' }));
  };

  readonly #present = (): void => {
    this.#closeMenu();
    this.dispatchEvent(new Event('present'));
  };
}

/** The logo: three tabs tied together. */
const BRAND = html`<h1>
  ${svg`<svg viewBox="0 0 24 24" aria-hidden="true">
    <path d="M2.5 4.5h5v15h-5zM9.5 4.5h5v15h-5zM16.5 4.5h5v15h-5zM1 9h22M1 15h22" />
  </svg>`}
  tabraft
</h1>`;

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-header': Header;
  }
}
