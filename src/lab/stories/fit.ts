import type { ReactiveController, ReactiveElement } from 'lit';

/** The diagram is laid out at least this wide, in CSS pixels. A wider room enlarges it, if its height allows that. */
const WIDTH = { least: 340, enlarged: 440 };

/**
 * Scales the host's diagrams to their rooms, so that nobody has to scroll while a story moves. All diagrams get the same
 * scale, so that they are easy to compare.
 */
export class Fit implements ReactiveController {
  /** The style of each diagram. */
  style = '';
  #scale = 1;
  #window = '';
  readonly #watched = new Set<HTMLElement>();
  // A change of the layout inside the callback would be reported as a loop.
  readonly #resized = new ResizeObserver(() => requestAnimationFrame(() => this.#measure()));

  constructor(private readonly host: ReactiveElement) {
    host.addController(this);
  }

  hostUpdated(): void {
    for (const ring of this.host.renderRoot.querySelectorAll('tabraft-ring')) {
      if (this.#watched.has(ring)) continue;
      this.#watched.add(ring);
      this.#resized.observe(ring);
      this.#resized.observe(ring.parentElement ?? ring);
    }
  }

  hostDisconnected(): void {
    this.#resized.disconnect();
  }

  /** Within one size of the window, the scale only falls. Otherwise it would follow each line that comes and goes. */
  #measure(): void {
    const rings = [...this.#watched];
    const width = rings[0]?.parentElement?.clientWidth ?? 0;
    if (width === 0) return;
    const window = `${innerWidth} ${innerHeight}`;
    if (window === this.#window) {
      for (const { parentElement: room, offsetHeight } of rings)
        this.#scale = Math.min(this.#scale, (room?.clientHeight ?? Infinity) / offsetHeight);
    } else {
      // The heights belong to another width, so they count only from the next frame on.
      this.#window = window;
      this.#scale = Math.max(width / WIDTH.enlarged, Math.min(1, width / WIDTH.least));
      requestAnimationFrame(() => this.#measure());
    }
    this.style = `inline-size: ${Math.floor(width / this.#scale)}px; scale: ${this.#scale}`;
    this.host.requestUpdate();
  }
}
