import type { PersistenceView } from '../model/view.ts';
import { describeDevice } from './tabs/device.ts';

/** Asks the browser to keep the data of this page when space runs short. */
export class StoragePersistence {
  view: PersistenceView = { state: 'unknown', isDeletedUnused: isDeletedUnused() };

  constructor(private readonly onChange: () => void) {}

  /**
   * Firefox asks the person, who would not know why when a page opens. The others decide by themselves, and may agree
   * at a later visit.
   */
  async look(): Promise<void> {
    const isSilent = describeDevice(navigator).browser !== 'Firefox';
    try {
      const isKept = await (isSilent ? navigator.storage.persist() : navigator.storage.persisted());
      this.#set(isKept ? 'kept' : 'evictable');
    } catch {
      // Without an answer there is nothing to show, and nothing to ask for.
    }
  }

  /** The person wants it. */
  async ask(): Promise<void> {
    this.#set((await navigator.storage.persist()) ? 'kept' : 'refused');
  }

  #set(state: PersistenceView['state']): void {
    this.view = { ...this.view, state };
    this.onChange();
  }
}

/** On iPhones and iPads, every browser is Safari within. */
function isDeletedUnused(): boolean {
  const { browser, system } = describeDevice(navigator);
  const isSafari = browser === 'Safari' || ['iPhone', 'iPad'].includes(system);
  return isSafari && !matchMedia('(display-mode: standalone)').matches;
}
