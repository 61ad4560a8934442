import type { LitElement, ReactiveController } from 'lit';

/** Tracks whether a component is in the viewport. */
export class VisibilityObserver implements ReactiveController {
  value = false;
  readonly #observer: IntersectionObserver;

  constructor(
    private readonly host: LitElement,
    onChange: (isVisible: boolean) => void,
  ) {
    this.#observer = new IntersectionObserver((entries) => {
      this.value = entries.at(-1)?.isIntersecting === true;
      onChange(this.value);
    });
    host.addController(this);
  }

  hostConnected(): void {
    this.#observer.observe(this.host);
  }

  hostDisconnected(): void {
    this.#observer.disconnect();
    this.value = false;
  }
}

/** The redraw interval for off-screen lists, and for everything in a hidden page. */
export const SELDOM_MS = 10_000;

/** Calls `act` as soon as the page is visible. */
export function whenVisible(act: () => void): void {
  if (!document.hidden) {
    act();
    return;
  }
  const look = (): void => {
    if (document.hidden) return;
    document.removeEventListener('visibilitychange', look);
    act();
  };
  document.addEventListener('visibilitychange', look);
}
