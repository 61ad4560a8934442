import type { ReactiveController, ReactiveControllerHost } from 'lit';
import { STORAGE_KEYS } from '../../base/storage-keys.ts';
import { areInputsForgotten } from '../model/forget-inputs.ts';

/** The member's own name is in the same storage, and must always find room. */
const MAX_CHARACTERS = 100_000;

/**
 * Keeps what somebody has typed into a component when the tab is reloaded, or discarded by the browser. After an update,
 * the new page reads what the old one has kept. So a component needs another `name` when the form of its values changes.
 */
export class TabMemory<T extends object> implements ReactiveController {
  /** What `read` returned before the reload. Empty in a new tab. */
  readonly before: Partial<T>;
  readonly #key: string;

  constructor(
    host: ReactiveControllerHost,
    name: string,
    private readonly read: () => T,
  ) {
    this.#key = STORAGE_KEYS.labInputs.key(name);
    this.before = this.#load();
    host.addController(this);
  }

  hostConnected(): void {
    addEventListener('pagehide', this.#save);
    // A hidden tab may be discarded without a further event.
    document.addEventListener('visibilitychange', this.#saveHidden);
  }

  hostDisconnected(): void {
    removeEventListener('pagehide', this.#save);
    document.removeEventListener('visibilitychange', this.#saveHidden);
  }

  readonly #saveHidden = (): void => {
    if (document.visibilityState === 'hidden') this.#save();
  };

  readonly #save = (): void => {
    if (areInputsForgotten()) return;
    const text = JSON.stringify(this.read());
    try {
      sessionStorage.removeItem(this.#key);
      if (text.length <= MAX_CHARACTERS) sessionStorage.setItem(this.#key, text);
    } catch {
      // The browser stores nothing for this page.
    }
  };

  #load(): Partial<T> {
    try {
      return (JSON.parse(sessionStorage.getItem(this.#key) ?? 'null') as T | null) ?? {};
    } catch {
      return {};
    }
  }
}
