import type { LitElement, ReactiveController } from 'lit';

/** The picture of the cluster stays at the top of such a window, and the rest scrolls beneath it. */
const IS_ABOVE = matchMedia(
  '((width < 40rem) or ((width < 64rem) and (orientation: portrait))) and (height >= 38rem)',
);

/** Keeps whatever gets the focus, or is scrolled to, from lying beneath the picture. */
export class CoveredTop implements ReactiveController {
  #picture: HTMLElement | null = null;
  readonly #observer = new ResizeObserver(() => this.#apply());

  constructor(
    private readonly host: LitElement,
    /** Selects the picture in the host. */
    private readonly selector: string,
  ) {
    host.addController(this);
  }

  hostConnected(): void {
    IS_ABOVE.addEventListener('change', this.#apply);
  }

  hostUpdated(): void {
    const picture = this.host.renderRoot.querySelector<HTMLElement>(this.selector);
    if (picture === this.#picture) return;
    this.#picture = picture;
    this.#observer.disconnect();
    if (picture !== null) this.#observer.observe(picture);
  }

  hostDisconnected(): void {
    IS_ABOVE.removeEventListener('change', this.#apply);
    this.#observer.disconnect();
    this.#picture = null;
    document.documentElement.style.scrollPaddingBlockStart = '';
  }

  readonly #apply = (): void => {
    const isHeld = IS_ABOVE.matches && this.#picture?.hasAttribute('unfolded') === false;
    const covered = isHeld ? (this.#picture?.offsetHeight ?? 0) : 0;
    document.documentElement.style.scrollPaddingBlockStart = `${covered}px`;
  };
}
