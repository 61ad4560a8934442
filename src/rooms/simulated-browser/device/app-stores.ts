import type { AppRecords, AppStore } from '../../library/platform.ts';
import type { Thread } from '../../../sim/threads/thread.ts';

const COMMIT_MS = 1;
/** In Chromium, about one in this many committed transactions is lost if its page closes at once. */
const CLOSES_PER_LOSS = 10;

/** The apps' records in one browser. */
export class SimAppStores {
  /** By app. A change replaces the app's map. */
  records = new Map<string, ReadonlyMap<string, string>>();
  /** Only changes that merely delete succeed. */
  isFull = false;
  readonly #connected = new WeakSet<Thread>();

  open(page: Thread, app: string): AppStore {
    const read = (): AppRecords => new Map(this.records.get(app));
    // A change takes effect at once, because later transactions wait for it.
    const change = (apply: (records: AppRecords) => void): { records: AppRecords; isChanged: boolean } => {
      const stored = read();
      const records = read();
      apply(records);
      const isWritten = [...records].some(([name, value]) => value !== stored.get(name));
      if (isWritten && this.isFull) throw new DOMException('The disk is full.', 'QuotaExceededError');
      if (page.isAlive) this.records.set(app, new Map(records));
      return { records, isChanged: isWritten || records.size < stored.size };
    };
    return {
      read: () => {
        this.#connected.add(page);
        return Promise.resolve(read());
      },
      update: async (apply) => {
        // A transaction that reads first needs its page for another task.
        await page.sleep(0);
        this.#connected.add(page);
        const { records, isChanged } = change(apply);
        if (isChanged) await page.sleep(COMMIT_MS);
        return records;
      },
      put: async (name, value) => {
        const isConnected = this.#connected.has(page);
        change((records) => records.set(name, value));
        let isCommitted = false;
        page.onEnd(() => {
          if (isCommitted || (isConnected && page.time.draw([1, CLOSES_PER_LOSS]) > 1)) return;
          const records = read();
          records.delete(name);
          this.records.set(app, records);
        });
        await page.sleep(COMMIT_MS);
        isCommitted = true;
      },
    };
  }
}
