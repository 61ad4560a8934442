import type { LitElement, ReactiveController } from 'lit';

/** Tracks which sections intersect the viewport. `margin` is the IntersectionObserver's `rootMargin`. */
export class SectionsWithin implements ReactiveController {
  readonly #known = new Map<string, boolean>();
  #observed = new WeakSet<Element>();
  readonly #observer: IntersectionObserver;

  /** `sections`: a selector for the sections in the host, each with an id. */
  constructor(
    private readonly host: LitElement,
    private readonly sections: string,
    margin: string,
  ) {
    this.#observer = new IntersectionObserver(
      (entries) => {
        for (const { target, isIntersecting } of entries) this.#known.set(target.id, isIntersecting);
        host.requestUpdate();
      },
      { rootMargin: margin },
    );
    host.addController(this);
  }

  /** Whether the section intersects the viewport, or null if that is not known yet. */
  isWithin(id: string): boolean | null {
    return this.#known.get(id) ?? null;
  }

  hostUpdated(): void {
    for (const section of this.host.renderRoot.querySelectorAll(this.sections)) {
      if (this.#observed.has(section)) continue;
      this.#observed.add(section);
      this.#observer.observe(section);
    }
  }

  hostDisconnected(): void {
    this.#observer.disconnect();
    this.#observed = new WeakSet();
    this.#known.clear();
  }
}
