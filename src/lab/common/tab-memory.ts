import type { ReactiveController, ReactiveControllerHost } from 'lit';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';

let isForgotten = false;

/** Clears the saved form inputs, so that the tab reloads with the defaults. Call this right before the reload. */
export function forgetInputs(): void {
  isForgotten = true;
  const prefix = STORAGE_KEYS.labInputs.key('');
  for (const key of Object.keys(sessionStorage)) if (key.startsWith(prefix)) sessionStorage.removeItem(key);
}

/** True after `forgetInputs`. Components must then not save their inputs when the page unloads. */
function areInputsForgotten(): boolean {
  return isForgotten;
}

/** Limits the size of a saved value, to leave space in `sessionStorage` for the member's identity. */
const MAX_CHARACTERS = 100_000;

/**
 * Preserves a component's input when the tab is reloaded or discarded. A new release reads the values that the old one
 * saved, so change `name` whenever their format changes.
 */
export class TabMemory<T extends object> implements ReactiveController {
  /** The state that was saved before the reload. Empty in a new tab. */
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
    // Also save when the tab is hidden, because the browser may then discard it without firing `pagehide`.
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
      // Storage is unavailable.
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
