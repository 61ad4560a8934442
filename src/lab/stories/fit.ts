import type { ReactiveController, ReactiveElement } from 'lit';

/** The diagram is laid out at least this wide, in CSS pixels. A wider room enlarges it, if its height allows that. */
const WIDTH = { least: 340, enlarged: 560 };

/**
 * Scales the host's diagrams to their rooms, so that nobody has to scroll while a story moves. All diagrams get the same
 * scale, so that they are easy to compare.
 */
export class Fit implements ReactiveController {
  /** The style of each diagram. */
  style = '';
  #scale = Infinity;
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
    const window = `${innerWidth} ${innerHeight}`;
    if (window !== this.#window) this.#scale = Infinity;
    this.#window = window;
    let width = 0;
    for (const { parentElement: room, offsetHeight } of this.#watched) {
      width = room?.clientWidth ?? 0;
      if (room === null || width === 0 || offsetHeight === 0) return;
      const widest = Math.max(width / WIDTH.enlarged, Math.min(1, width / WIDTH.least));
      this.#scale = Math.min(this.#scale, widest, room.clientHeight / offsetHeight);
    }
    this.style = `inline-size: ${Math.floor(width / this.#scale)}px; scale: ${this.#scale}`;
    this.host.requestUpdate();
  }
}
