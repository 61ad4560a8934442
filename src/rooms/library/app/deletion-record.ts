import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';

/** A call of `deleteCluster`, or of `deleteAllClusters` if `secret` is null. */
export interface DeletionRequest {
  readonly secret: string | null;
  /** If this names another room than `secret` does, the request is void. */
  readonly roomId?: string | undefined;
  readonly force: boolean;
}

/**
 * How far a hidden room's deletion has come.
 *
 * - `requested`: its replicas must hand over first.
 * - `forced`: its replicas try to hand over, and are erased in any case.
 * - `spare`: no other browser needs its replicas, so they may be erased.
 * - `kept`: the handover has failed. Only another request repeats it.
 */
export type DeletionState = 'requested' | 'forced' | 'spare' | 'kept';

/** The deletions in progress, in `localStorage`. Any page can finish them from this record. */
export class DeletionRecord {
  readonly #key: BrowserKey;

  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    app: string,
  ) {
    this.#key = STORAGE_KEYS.deletionRequests.key(app);
  }

  /** The requests whose rooms are not hidden yet. */
  get requests(): DeletionRequest[] {
    return JSON.parse(this.storage.getItem(this.#key) ?? '[]') as DeletionRequest[];
  }

  add(request: DeletionRequest): void {
    this.storage.setItem(this.#key, JSON.stringify([...this.requests, request]));
  }

  remove(request: DeletionRequest): void {
    const others = this.requests.filter((each) => JSON.stringify(each) !== JSON.stringify(request));
    if (others.length === 0) this.storage.removeItem(this.#key);
    else this.storage.setItem(this.#key, JSON.stringify(others));
  }

  stateOf(clusterId: string): DeletionState | null {
    return this.storage.getItem(STORAGE_KEYS.deletionState.key(clusterId)) as DeletionState | null;
  }

  setState(clusterId: string, state: DeletionState | null): void {
    const key = STORAGE_KEYS.deletionState.key(clusterId);
    if (state === null) this.storage.removeItem(key);
    else this.storage.setItem(key, state);
  }

  /** Records the result of a handover. */
  settle(clusterId: string, verdict: 'spare' | 'kept'): void {
    this.setState(clusterId, this.mayErase(clusterId) ? 'spare' : verdict);
  }

  mayErase(clusterId: string): boolean {
    const state = this.stateOf(clusterId);
    return state === 'forced' || state === 'spare';
  }
}
