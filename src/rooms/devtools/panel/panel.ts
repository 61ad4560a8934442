import { html, nothing, render, type TemplateResult } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { icon } from '../../../lab/common/look/icons.ts';
import { hintStorage } from '../../library/inspect.ts';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import type { TabFaults } from '../faults/tab-faults.ts';
import type { FailedCalls } from '../room/failed-calls.ts';
import type { Target } from '../room/target.ts';
import { KeysSection } from './keys-section.ts';
import { describeFaults, networkSection } from './network-section.ts';
import { Overlay } from './overlay.ts';
import { mark, moveFocus, notice, type Section } from './parts.ts';
import { ResetSection } from './reset-section.ts';
import { DEFAULT_HEIGHT, resizeHandle } from './resize-handle.ts';
import {
  failedCallsSection,
  guestSection,
  locksSection,
  peersSection,
  timersSection,
} from './room-sections.ts';

const SELECTED_TAB = '[role="tab"][aria-selected="true"]';

/** The launcher button and the panel. */
export class Panel {
  readonly #overlay = new Overlay();
  readonly #storage = hintStorage('sessionStorage', () => undefined);
  readonly #keys: KeysSection;
  readonly #errors: Section;
  readonly #sections: readonly Section[];
  #section: Section;
  #isOpen: boolean;
  #height = DEFAULT_HEIGHT;
  #isScheduled = false;
  #isRemoved = false;
  /** A selector for the element to focus after the next render. */
  #nextFocus: string | null = null;

  constructor(
    private readonly target: Target,
    private readonly faults: TabFaults,
    private readonly failed: FailedCalls,
  ) {
    const { update } = this;
    this.#keys = new KeysSection(target, update);
    this.#errors = failedCallsSection(failed);
    const common = [this.#errors, networkSection(faults)];
    this.#sections =
      target.kind === 'guest'
        ? [this.#keys, guestSection(target), ...common]
        : [
            this.#keys,
            peersSection(target, update),
            locksSection(target, update),
            timersSection(target, update),
            ...common,
            new ResetSection(target, update),
          ];
    const title = this.#storage.getItem(STORAGE_KEYS.devtoolsSection.key());
    this.#section = this.#sections.find((section) => section.title === title) ?? this.#keys;
    this.#isOpen = title !== null && this.#overlay.slot === 0;
    update();
  }

  /** Renders in the next frame, and then focuses the element that matches `focus`. */
  readonly update = (focus?: string): void => {
    this.#nextFocus = focus ?? this.#nextFocus;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    requestAnimationFrame(() => {
      this.#isScheduled = false;
      if (!this.#isRemoved) this.#render();
    });
  };

  remove(): void {
    this.#isRemoved = true;
    this.#section.pause?.();
    this.#keys.close();
    this.#overlay.remove();
  }

  #render(): void {
    const { root, container } = this.#overlay;
    const focused = root.activeElement;
    const find = (selector: string): HTMLElement | null => root.querySelector(selector);
    this.#overlay.setHeight(this.#isOpen ? this.#height : 0);
    render(this.#isOpen ? this.#panel() : this.#launcher(), container);
    if (this.#nextFocus !== null || focused?.isConnected === false)
      (find(this.#nextFocus ?? '[data-takes-focus]') ?? find('[role="tabpanel"]'))?.focus();
    this.#nextFocus = null;
  }

  #show(section: Section, isOpen: boolean, focus: string): void {
    const key = STORAGE_KEYS.devtoolsSection.key();
    this.#section.pause?.();
    this.#section = section;
    this.#isOpen = isOpen;
    if (isOpen) this.#storage.setItem(key, section.title);
    else this.#storage.removeItem(key);
    this.update(focus);
  }

  #launcher(): TemplateResult {
    return html`<button
      type="button"
      class="launcher"
      title="Open the tabraft devtools"
      aria-expanded="false"
      @click=${() => this.#show(this.#section, true, SELECTED_TAB)}
    >
      ${this.#status()} ${this.#errorCount()}
    </button>`;
  }

  #status(): TemplateResult {
    const { target } = this;
    const { phase } = target.room.status;
    const faults = describeFaults(this.faults.conditions);
    return html`<strong>tabraft</strong>
      <span class="soft">${target.kind === 'guest' ? 'guest' : target.room.status.name}</span>
      ${phase === 'ready' ? mark('ok', phase, 'good') : mark('warning', phase, 'doubt')}
      ${faults === '' ? nothing : html`<span class="chip doubt">${faults}</span>`}`;
  }

  #errorCount(): unknown {
    const { length } = this.failed.calls;
    return length === 0
      ? nothing
      : html`<span class="chip bad">${length}<span class="hidden-text"> failed</span></span>`;
  }

  #panel(): TemplateResult {
    const section = this.#section;
    const { message } = this.target.room.status;
    const resize = (height: number): void => {
      this.#height = height;
      this.update();
    };
    return html`<aside lang="en" aria-label="tabraft devtools" @keydown=${this.#onKey}>
      ${resizeHandle(this.#height, resize)}
      <header>
        <div
          role="tablist"
          aria-label="Sections"
          @keydown=${(event: KeyboardEvent) => moveFocus(event, 'ArrowLeft', 'ArrowRight')?.click()}
        >
          ${this.#sections.map((each) => this.#tab(each))}
        </div>
        <div class="row status">${this.#status()}</div>
        <button type="button" class="close" aria-label="Close the devtools" @click=${this.#close}>
          ${icon('failed')}
        </button>
      </header>
      ${keyed(section, html`<div role="tabpanel" tabindex="0" aria-label=${section.title}>${section.render()}</div>`)}
      ${message === null ? nothing : notice('doubt', message)}
    </aside>`;
  }

  #tab(section: Section): TemplateResult {
    const isSelected = section === this.#section;
    return html`<button
      type="button"
      role="tab"
      aria-selected=${isSelected}
      tabindex=${isSelected ? 0 : -1}
      @click=${() => this.#show(section, true, SELECTED_TAB)}
    >
      ${section.title} ${section === this.#errors ? this.#errorCount() : nothing}
    </button>`;
  }

  readonly #close = (): void => this.#show(this.#section, false, '.launcher');

  readonly #onKey = (event: KeyboardEvent): void => {
    const { key, isComposing, target } = event;
    const clearsSearch =
      target instanceof HTMLInputElement && target.type === 'search' && target.value !== '';
    if (key !== 'Escape' || isComposing || clearsSearch) return;
    // The browser would also close the app's dialog.
    event.preventDefault();
    if (this.#section.dismiss?.() !== true) this.#close();
  };
}
