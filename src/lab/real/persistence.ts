import type { PersistenceView } from '../model/view.ts';
import { describeDevice } from './tabs/device.ts';

/** Asks the browser to keep the data of this page when space runs short. */
export class StoragePersistence {
  view: PersistenceView = { state: 'unknown', isDeletedUnused: isDeletedUnused() };

  constructor(private readonly onChange: () => void) {}

  /**
   * Requests persistent storage at startup, except in Firefox, whose permission prompt would surprise the user. Other
   * browsers decide silently, and may grant it on a later visit.
   */
  async look(): Promise<void> {
    const isSilent = describeDevice(navigator).browser !== 'Firefox';
    try {
      const isKept = await (isSilent ? navigator.storage.persist() : navigator.storage.persisted());
      this.#set(isKept ? 'kept' : 'evictable');
    } catch {
      // The state stays `unknown`, so the page shows nothing about it.
    }
  }

  /** Requests persistent storage at the user's request. The browser may show a prompt. */
  async ask(): Promise<void> {
    this.#set((await navigator.storage.persist()) ? 'kept' : 'refused');
  }

  #set(state: PersistenceView['state']): void {
    this.view = { ...this.view, state };
    this.onChange();
  }
}

/** Safari deletes the data of unused sites unless they are installed. All iPhone and iPad browsers use its engine. */
function isDeletedUnused(): boolean {
  const { browser, system } = describeDevice(navigator);
  const isSafari = browser === 'Safari' || ['iPhone', 'iPad'].includes(system);
  return isSafari && !matchMedia('(display-mode: standalone)').matches;
}
