import type { LitElement, ReactiveController } from 'lit';

/** Calls `onChange` initially and whenever the component is resized. */
export class Resized implements ReactiveController {
  readonly #observer: ResizeObserver;

  constructor(
    private readonly host: LitElement,
    onChange: () => void,
  ) {
    this.#observer = new ResizeObserver(onChange);
    host.addController(this);
  }

  hostConnected(): void {
    this.#observer.observe(this.host);
  }

  hostDisconnected(): void {
    this.#observer.disconnect();
  }
}
