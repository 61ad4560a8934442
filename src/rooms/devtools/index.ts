/** The entry point of `tabraft/devtools`. See docs/devtools.md. */

import type { AnyRoom } from '../library/guest.ts';
import { TabFaults } from './faults/tab-faults.ts';
import { UnthrottledClock } from './faults/unthrottled-clock.ts';
import type { Panel } from './panel/panel.ts';
import { FailedCalls } from './room/failed-calls.ts';
import { targetOf, type Target } from './room/target.ts';

const LOAD_ADVICE =
  "tabraft: the devtools could not load. If your Content Security Policy has a trusted-types directive, add lit-html 'allow-duplicates' to it during development.";

let loadingPanel: Promise<typeof Panel | null> | null = null;

/**
 * Lit creates a Trusted Types policy when its module is evaluated, and throws if the page forbids that. With a static
 * import, this would stop the app. The build keeps the panel in the same file, so nothing is fetched.
 */
async function loadPanel(): Promise<typeof Panel | null> {
  try {
    return (await import('./panel/panel.ts')).Panel;
  } catch (error) {
    // oxlint-disable-next-line no-console -- there is no panel to show the error
    console.error(LOAD_ADVICE, error);
    return null;
  }
}

interface Mount {
  readonly failed: FailedCalls;
  /** Null until the panel's module has loaded. */
  panel: Panel | null;
}

/** The devtools of one room, which has at most one panel at a time. */
class Devtools {
  readonly #clock: UnthrottledClock;
  readonly #faults: TabFaults;
  #mount: Mount | null = null;

  constructor(private readonly target: Target) {
    this.#clock = new UnthrottledClock(target.seam.clock);
    this.#faults = new TabFaults(target, this.#clock, this.#onChange);
  }

  mount(): () => void {
    this.#unmount();
    const mount: Mount = { failed: new FailedCalls(this.target, () => mount.panel?.update()), panel: null };
    this.#mount = mount;
    void this.#addPanel(mount);
    this.target.room.addEventListener('change', this.#onChange);
    this.#onChange();
    return () => {
      if (this.#mount === mount) this.#unmount();
    };
  }

  async #addPanel(mount: Mount): Promise<void> {
    loadingPanel ??= loadPanel();
    const LoadedPanel = await loadingPanel;
    if (this.#mount !== mount) return;
    if (LoadedPanel === null) this.#unmount();
    else mount.panel = new LoadedPanel(this.target, this.#faults, mount.failed);
  }

  #unmount(): void {
    if (this.#mount === null) return;
    this.#mount.panel?.remove();
    this.#mount.failed.close();
    this.#mount = null;
    this.target.room.removeEventListener('change', this.#onChange);
    this.#faults.heal();
    this.#clock.stopWorker();
  }

  readonly #onChange = (): void => {
    if (this.target.room.status.phase === 'closed') this.#unmount();
    else this.#mount?.panel?.update();
  };
}

const byRoom = new WeakMap<AnyRoom, Devtools>();

/**
 * Adds an inspector for an open member or guest to the page. Returns a function that removes it and heals its network
 * faults, as closing the room does. A later call for the same room replaces the panel. Without a DOM, as in server-side
 * rendering, it does nothing.
 *
 * - Keys are shown 100 per page, as text, JSON or hexadecimal bytes, and edits must pass your codec and schemas. Search
 *   matches keys and values. If a key changes while you edit it, you can revert or overwrite. Very large or deeply
 *   nested JSON is not indented.
 * - In the executor, Errors also lists guests' failed actions with the guest's ID, including calls whose arguments
 *   `args` rejects.
 * - Faults apply in both directions, even between tabs of one browser. The signaling server stays connected, so an
 *   offline tab reports that the others do not respond. A guest's dropped messages are retransmitted, so they arrive
 *   late.
 * - A reset is atomic, needs a majority, and fails during a fork. Offline devices follow when they return. Members, the
 *   member link, locks and backups stay. Open tabs restore their presence and their actions' version, and their pending
 *   writes can still commit. Repeat an interrupted reset.
 * - The panel moves into the topmost modal `<dialog>` as its last child, but cannot enter a closed shadow root. If your
 *   app replaces all children of the dialog, the panel disappears for up to 200 ms, so render into a wrapper element.
 * - Typing, clicks and clipboard events in the panel do not bubble to your app. Capturing listeners still receive them.
 * - If your Content Security Policy has a `trusted-types` directive, add `lit-html 'allow-duplicates'` to it during
 *   development, or the app runs without the panel. `'allow-duplicates'` is needed only if your app uses Lit.
 */
export function mountDevtools(room: AnyRoom): () => void {
  if (typeof document === 'undefined') return () => undefined;
  const devtools = byRoom.get(room) ?? new Devtools(targetOf(room));
  byRoom.set(room, devtools);
  return devtools.mount();
}
