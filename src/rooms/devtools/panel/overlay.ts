import { createStyleSheet } from './styles.ts';
import { topModal } from './top-modal.ts';

const HOST_TAG = 'tabraft-devtools';
const SPACER_TAG = 'tabraft-devtools-spacer';
/** The placement is polled, because no event reports dialogs that open or disappear in an app's shadow roots. */
const PLACEMENT_INTERVAL_MS = 200;

/**
 * Input in the panel must not trigger the app's shortcuts, or close its dialog.
 */
const PRIVATE_EVENTS: readonly string[] = [
  'keydown keyup keypress',
  'beforeinput input compositionstart compositionupdate compositionend',
  'copy cut paste dragstart dragenter dragover dragleave drop',
  'pointerdown mousedown touchstart click auxclick dblclick contextmenu wheel',
  'focusin focusout',
].flatMap((group) => group.split(' '));
/** These are private only if the press began in the panel, so that a drag in the app can end over it. */
const RELEASE_EVENTS: readonly string[] = ['pointerup', 'mouseup', 'touchend'];

/**
 * Keeps the panel above the app's page, isolated from its styles and event handlers. It uses shadow roots, but defines
 * no custom element, which could be defined only once per page.
 *
 * A modal dialog makes everything outside it inert, so the overlay moves into that dialog. There it opens as a popover,
 * which the dialog cannot clip or transform.
 */
export class Overlay {
  /** The position of this room's launcher among those of other rooms, from 0. */
  readonly slot: number = freeSlot();
  readonly container: HTMLElement = document.createElement('div');
  readonly #host = document.createElement(HOST_TAG);
  readonly #spacer = document.createElement(SPACER_TAG);
  readonly root: ShadowRoot = this.#host.attachShadow({ mode: 'open' });
  readonly #interval = setInterval(() => this.#place(), PLACEMENT_INTERVAL_MS);
  /** The control that last got the focus, or null if the user has turned to the app since. */
  #lastFocused: Element | null = null;
  #isPressInside = false;

  constructor() {
    const sheet = createStyleSheet();
    this.root.adoptedStyleSheets = [sheet];
    this.#spacer.attachShadow({ mode: 'open' }).adoptedStyleSheets = [sheet];
    this.container.popover = 'manual';
    this.root.append(this.container);
    this.#setProperty('--slot', String(this.slot));
    for (const type of PRIVATE_EVENTS)
      this.#host.addEventListener(type, (event) => event.stopPropagation(), { passive: true });
    for (const type of RELEASE_EVENTS)
      this.#host.addEventListener(type, (event) => {
        if (this.#isPressInside) event.stopPropagation();
      });
    document.addEventListener('pointerdown', this.#onPress, true);
    for (const scope of [document, this.root]) scope.addEventListener('focusin', this.#onFocus, true);
    // Stay outside the body, whose children an app may replace.
    document.documentElement.append(this.#spacer);
    this.#place();
  }

  setHeight(percent: number): void {
    this.#setProperty('--height', `${percent}dvh`);
  }

  remove(): void {
    clearInterval(this.#interval);
    document.removeEventListener('focusin', this.#onFocus, true);
    document.removeEventListener('pointerdown', this.#onPress, true);
    this.#host.remove();
    this.#spacer.remove();
  }

  #setProperty(name: string, value: string): void {
    for (const { style } of [this.#host, this.#spacer]) style.setProperty(name, value);
  }

  #place(): void {
    const modal = topModal(this.#host.parentElement);
    const parent = modal ?? document.documentElement;
    if (this.#host.parentElement === parent && (modal === null || !this.#isCoveredBy(modal))) return;
    // Moving the host closes the popover and drops the focus.
    parent.append(this.#host);
    if (modal !== null && 'showPopover' in this.container) this.container.showPopover();
    if (document.activeElement === document.body && this.#lastFocused instanceof HTMLElement)
      this.#lastFocused.focus();
  }

  /** A dialog that was closed and reopened since the last check lies above the popover. */
  #isCoveredBy(modal: Element): boolean {
    const box = this.container.firstElementChild?.getBoundingClientRect();
    if (box === undefined) return false;
    const stack = this.root.elementsFromPoint(box.x + box.width / 2, box.y + box.height / 2);
    return stack.find((element) => element === modal || this.container.contains(element)) === modal;
  }

  readonly #onPress = (event: Event): void => {
    this.#isPressInside = event.composedPath().includes(this.#host);
    if (!this.#isPressInside) this.#lastFocused = null;
  };

  readonly #onFocus = (): void => {
    this.#lastFocused = this.root.activeElement;
  };
}

/** Returns the lowest position that no other room's launcher has. */
function freeSlot(): number {
  const taken = [...document.querySelectorAll<HTMLElement>(SPACER_TAG)].map(({ style }) =>
    Number(style.getPropertyValue('--slot')),
  );
  let slot = 0;
  while (taken.includes(slot)) slot += 1;
  return slot;
}
