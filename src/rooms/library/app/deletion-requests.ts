import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { CatalogEntry } from '../../../tab/supervisor/platform.ts';
import { listIn, RECORD_NAMES, type AppRecords } from '../common/app-records.ts';
import { checksumOf } from '../common/guest-identities.ts';
import { RequestLog, type Recorded } from '../common/request-log.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

/** A call of `deleteCluster`, or of `deleteAllClusters` if `secret` is null. */
export interface DeletionRequest {
  readonly secret: string | null;
  /** If this names another room than `secret` does, the request is void. */
  readonly roomId?: string | undefined;
  readonly force: boolean;
}

/** `at` is the device's date at the call. Release 2.0.0 did not store it. */
export type RecordedDeletion = Recorded<DeletionRequest & { readonly at?: number }>;

/**
 * The deletions whose rooms are not hidden yet. Tabs of 2.0.0 know only a shared list in `localStorage`, so each request
 * is also copied there, and that list's own requests count too.
 */
export class DeletionRequests {
  readonly #log: RequestLog<DeletionRequest & { readonly at?: number }>;
  readonly #listKey: BrowserKey;
  readonly #epochKey: BrowserKey;

  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
  ) {
    this.#log = new RequestLog(platform, app, 'rooms');
    this.#listKey = STORAGE_KEYS.deletionRequests.key(app);
    this.#epochKey = STORAGE_KEYS.deletionEpoch.key(app);
  }

  /** Records the request in the task of the call, and passes it to `work`. */
  whileRecorded<T>(given: DeletionRequest, work: (request: RecordedDeletion) => Promise<T>): Promise<T> {
    const at = Math.floor(this.platform.clock.deviceNow());
    return this.#log.whileRecorded({ ...given, at }, work, (request) => {
      if (!this.#isListed(request)) this.#storeList([...this.#storedList(), request]);
    });
  }

  pending(records: AppRecords): RecordedDeletion[] {
    return this.#log.pending(records, this.#list());
  }

  /** Ends the requests for good. Resolves with false if the disk is too full for that. */
  async consume(requests: readonly RecordedDeletion[]): Promise<boolean> {
    const consume = (records: AppRecords): void => {
      for (const request of requests) this.#log.consume(records, request);
    };
    const records = await this.platform
      .openAppStore(this.app)
      .update(consume)
      .catch(() => null);
    if (records !== null) this.dropConsumed(records);
    return records !== null;
  }

  dropConsumed(records: AppRecords): void {
    this.#log.dropConsumed(records);
    const consumed = listIn(records, RECORD_NAMES.consumed);
    const isConsumed = this.#list().map(({ id }) => consumed.includes(id));
    if (!isConsumed.includes(true)) return;
    const stored = this.#storedList();
    this.#storeList(stored.filter((_, at) => !isConsumed[at]));
    if (stored.some(({ id }, at) => id === undefined && isConsumed[at]))
      this.platform.browserStorage.setItem(this.#epochKey, this.platform.createSecret());
  }

  /**
   * Whether the room may be the next user's. A tab of 2.0.0 carries out a request before it opens a room, but does not
   * record that. Only the date can tell, although it is wrong if it has been set back.
   */
  spares({ at = Infinity }: RecordedDeletion, { openedAt, checkedAt }: CatalogEntry): boolean {
    return checkedAt !== openedAt && openedAt > at;
  }

  #isListed({ id }: RecordedDeletion): boolean {
    return this.#storedList().some((each) => each.id === id);
  }

  /** A request of 2.0.0 has no id. It gets the same one if a crash brings it back, because the epoch returns with it. */
  #list(): RecordedDeletion[] {
    const { app } = this;
    const epoch = this.platform.browserStorage.getItem(this.#epochKey) ?? '';
    const idOf = (request: DeletionRequest): string => `${epoch}/${checksumOf(JSON.stringify(request))}`;
    return this.#storedList().map((each) => ({ ...each, app, kind: 'rooms', id: each.id ?? idOf(each) }));
  }

  #storedList(): (DeletionRequest & { readonly id?: string })[] {
    return JSON.parse(this.platform.browserStorage.getItem(this.#listKey) ?? '[]') as DeletionRequest[];
  }

  #storeList(requests: readonly DeletionRequest[]): void {
    if (requests.length === 0) this.platform.browserStorage.removeItem(this.#listKey);
    else this.platform.tryToStore(this.#listKey, JSON.stringify(requests));
  }
}
