import { sleep, type Clock } from '../../../../shared/base/clock.ts';

const RETRY_MS = 1000;

/** Stores a tab's own presence entry, through its node or, for a guest, through the serving member. */
export interface EntryStore {
  /** Stores the newest value. */
  write(): Promise<void>;
  /**
   * Decides how to handle a failed write: `isReported` rejects the waiting calls, and `isRepeated` retries the write.
   */
  judgeFailure(error: unknown): { readonly isReported: boolean; readonly isRepeated: boolean };
  /** Whether this tab has set an entry that is missing from the view. */
  isMissing(): boolean;
  /** Whether the store has stopped accepting writes. */
  isStopped(): boolean;
  /** Called when nothing is left to write. */
  onIdle(): void;
}

interface WaitingCall {
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** Keeps a tab's presence entry stored. At most one write is in flight, and each uses the newest value. */
export class EntryWriter {
  /** The calls whose value has not been sent yet, oldest first. */
  readonly #waiting: WaitingCall[] = [];
  /** True if another write is needed after the one in flight, if any. */
  #isDirty = false;
  #isWriting = false;

  constructor(
    private readonly clock: Clock,
    private readonly store: EntryStore,
    /** The minimum time between the starts of two writes. */
    private readonly intervalMs = 0,
  ) {}

  get isWriting(): boolean {
    return this.#isWriting;
  }

  /** Resolves once the current value or a later one is stored, or once the store has stopped. */
  write(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      this.markDirty();
    });
  }

  /** Like `write`, without waiting for the result. */
  markDirty(): void {
    this.#isDirty = true;
    if (!this.#isWriting) void this.#writeUntilClean();
  }

  /**
   * Starts a write if the entry is missing or has an unwritten change. Does nothing during a write, because the write
   * loop makes the same check.
   */
  resume(): void {
    if (!this.#isWriting && (this.#isDirty || this.store.isMissing())) this.markDirty();
  }

  async #writeUntilClean(): Promise<void> {
    const { store } = this;
    this.#isWriting = true;
    while (this.#isDirty && !store.isStopped()) {
      this.#isDirty = false;
      const calls = this.#waiting.splice(0);
      const interval = this.intervalMs > 0 ? sleep(this.clock, this.intervalMs) : null;
      try {
        await store.write();
        for (const call of calls) call.resolve();
        if (interval !== null) await interval;
        if (store.isMissing()) this.#isDirty = true;
      } catch (error) {
        await this.#onFailure(error, calls);
      }
    }
    this.#isWriting = false;
    for (const call of this.#waiting.splice(0)) call.resolve();
    store.onIdle();
  }

  async #onFailure(error: unknown, calls: readonly WaitingCall[]): Promise<void> {
    const { isReported, isRepeated } = this.store.judgeFailure(error);
    if (isReported) for (const call of calls) call.reject(error);
    else this.#waiting.unshift(...calls);
    if (!isRepeated) return;
    this.#isDirty = true;
    await sleep(this.clock, RETRY_MS);
  }
}
