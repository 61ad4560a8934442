import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import { addToList, listIn, RECORD_NAMES, recordsUnder, type AppRecords } from './app-records.ts';
import type { RoomPlatform } from './room-platform.ts';

export type RequestPlatform = Pick<
  RoomPlatform,
  'clock' | 'createSecret' | 'onPageEvent' | 'browserStorage' | 'storedKeys' | 'tryToStore' | 'openAppStore'
>;

/** Matches the hints that a request may displace. Their loss costs only time or a warning. */
const EXPENDABLE = /^tabraft\/(guest-cache\/.*|[\w-]+\/(leader|last-voters|clock|copy|self))$/;

export type Recorded<R> = R & { readonly id: string; readonly app: string; readonly kind: string };

/**
 * Records the requests to delete an app's rooms or guests, so that any page can carry them out if the calling page closes
 * at once.
 *
 * Only `localStorage` can be written in the task of the call, but it may be full or cleared. A request therefore also
 * starts a write to IndexedDB, which usually outlives the page. Either copy can return after its removal, so only the
 * list of consumed ids in IndexedDB ends a request.
 */
export class RequestLog<R extends object> {
  constructor(
    private readonly platform: RequestPlatform,
    private readonly app: string,
    private readonly kind: 'rooms' | 'guests',
  ) {}

  /** Records the request, and keeps the record in `localStorage` while `work` runs. `onStore` follows each write. */
  async whileRecorded<T>(
    given: R,
    work: (request: Recorded<R>) => Promise<T>,
    onStore?: (request: Recorded<R>) => void,
  ): Promise<T> {
    const { platform, app, kind } = this;
    const request = { ...given, id: platform.createSecret(), app, kind };
    const text = JSON.stringify(request);
    const store = (): void => {
      this.#storeAtAnyCost(STORAGE_KEYS.request.key(request.id), text);
      onStore?.(request);
    };
    store();
    // `work` reports a storage that fails.
    platform
      .openAppStore(app)
      .put(RECORD_NAMES.request(request.id), text)
      .catch(() => undefined);
    // Many apps clear `localStorage` when they sign out. If the call is in a `pagehide` listener, no event follows.
    platform.clock.soon(store);
    const stopListening = platform.onPageEvent((event) => event === 'departing' && store());
    try {
      return await work(request);
    } finally {
      stopListening();
    }
  }

  /** The requests that no page has consumed. `others` are further candidates. */
  pending(records: AppRecords, others: readonly Recorded<R>[] = []): Recorded<R>[] {
    const durable = recordsUnder(records, RECORD_NAMES.request('')).map(([, text]) => text);
    const all = [...this.#parse([...durable, ...this.#hints()]), ...others];
    const consumed = listIn(records, RECORD_NAMES.consumed);
    return [...new Map(all.map((each) => [each.id, each])).values()].filter(
      ({ id }) => !consumed.includes(id),
    );
  }

  /** Ends a request. Call this in a transaction, and then `dropConsumed`. */
  consume(records: AppRecords, { id }: Recorded<R>): void {
    records.delete(RECORD_NAMES.request(id));
    addToList(records, RECORD_NAMES.consumed, [id]);
  }

  /** Removes the consumed requests from `localStorage`. Each has its own key, so this cannot remove a newer one. */
  dropConsumed(records: AppRecords): void {
    const consumed = listIn(records, RECORD_NAMES.consumed);
    for (const { id } of this.#parse(this.#hints()))
      if (consumed.includes(id)) this.platform.browserStorage.removeItem(STORAGE_KEYS.request.key(id));
  }

  #hints(): string[] {
    const { platform } = this;
    const keys = platform.storedKeys().filter((key) => key.startsWith(STORAGE_KEYS.request.key('')));
    return keys.flatMap((key) => platform.browserStorage.getItem(key) ?? []);
  }

  #parse(texts: readonly string[]): Recorded<R>[] {
    const all = texts.map((text) => JSON.parse(text) as Recorded<R>);
    return all.filter(({ app, kind }) => app === this.app && kind === this.kind);
  }

  #storeAtAnyCost(key: BrowserKey, text: string): void {
    const { platform } = this;
    if (platform.tryToStore(key, text)) return;
    for (const other of platform.storedKeys().filter((each) => EXPENDABLE.test(each))) {
      platform.browserStorage.removeItem(other);
      if (platform.tryToStore(key, text)) return;
    }
  }
}
