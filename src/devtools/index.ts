/** The entry point of `tabraft/devtools`. See docs/devtools.md. */

import type { AnyRoom } from '../library/guest.ts';
import { TabFaults } from './faults/tab-faults.ts';
import { UnthrottledClock } from './faults/unthrottled-clock.ts';
import { Panel } from './panel/panel.ts';
import { targetOf, type Target } from './room/target.ts';

/** The devtools of one room, which has at most one panel at a time. */
class Devtools {
  readonly #clock: UnthrottledClock;
  readonly #faults: TabFaults;
  #panel: Panel | null = null;

  constructor(private readonly target: Target) {
    this.#clock = new UnthrottledClock(target.seam.clock);
    this.#faults = new TabFaults(target, this.#clock, this.#onChange);
  }

  mount(): () => void {
    this.#unmount();
    const panel = new Panel(this.target, this.#faults);
    this.#panel = panel;
    this.target.room.addEventListener('change', this.#onChange);
    this.#onChange();
    return () => {
      if (this.#panel === panel) this.#unmount();
    };
  }

  #unmount(): void {
    if (this.#panel === null) return;
    this.#panel.remove();
    this.#panel = null;
    this.target.room.removeEventListener('change', this.#onChange);
    this.#faults.heal();
    this.#clock.stopWorker();
  }

  readonly #onChange = (): void => {
    if (this.target.room.status.phase === 'closed') this.#unmount();
    else this.#panel?.update();
  };
}

const byRoom = new WeakMap<AnyRoom, Devtools>();

/**
 * Adds an inspector for an open member or guest to the page. Returns a function that removes it and heals its network
 * faults, as closing the room does. A later call for the same room replaces the panel. Without a DOM, as in server-side
 * rendering, it does nothing.
 */
export function mountDevtools(room: AnyRoom): () => void {
  if (typeof document === 'undefined') return () => undefined;
  const devtools = byRoom.get(room) ?? new Devtools(targetOf(room));
  byRoom.set(room, devtools);
  return devtools.mount();
}
