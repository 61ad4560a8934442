import type { Clock } from '../runtime/clock.ts';

/**
 * How much room this browser has left for this site. `low`: more than four fifths of what it allows are used. `short`:
 * it takes hardly anything more, so the node refuses writes that need room.
 */
export type QuotaState = 'ample' | 'low' | 'short';

/** The site's reserve of space (`storage/reserve.ts`). */
export interface Reserve {
  /** It was given up, and has not fitted since. */
  isSpent(): Promise<boolean>;
  /** Its size. 0: there is none. */
  bytes(): Promise<number>;
  /** False: there is no room for it. */
  fill(bytes: number): Promise<boolean>;
  release(): Promise<void>;
}

export interface SpaceDeps {
  readonly clock: Pick<Clock, 'after'>;
  readonly reserve: Reserve;
  /** What the browser says. It may be wrong. */
  estimate(): Promise<StorageEstimate>;
  /** The size of the node's state. */
  stateBytes(): number;
  /** Tells the other tabs of this browser that there is no room left. */
  tellOthers(): void;
  /** Called after each look while the room is short, and whenever the room has changed. */
  onRoom(room: QuotaState): void;
}

/** A short run needs no reserve, and most of them are tests. */
const FIRST_LOOK_MS = 10_000;
const PERIOD_MS = 30_000;
const SHORT_PERIOD_MS = 10_000;
const LOW_SHARE = 0.8;
const MIN_RESERVE_BYTES = 4 * 1024 * 1024;
const MAX_RESERVE_BYTES = 64 * 1024 * 1024;

/** Keeps the reserve, and gives it up when a write finds no room. */
export class Space {
  room: QuotaState = 'ample';
  #cancel: () => void;
  /** There was room for this part of the reserve only. */
  #part = 1;
  #isClosed = false;

  constructor(private readonly deps: SpaceDeps) {
    this.#cancel = this.#lookIn(FIRST_LOOK_MS);
    void deps.reserve.isSpent().then(
      (isSpent) => {
        if (isSpent) this.onShort();
      },
      () => undefined, // the first look tells
    );
  }

  /** A write has found no room. When this resolves, the reserve's room is free. */
  async onFull(): Promise<void> {
    this.deps.tellOthers();
    await this.deps.reserve.release().catch(() => undefined); // the write that is tried again shows whether it helped
    this.onShort();
  }

  /** This tab or another one of this browser has found no room. */
  onShort(): void {
    if (this.#isClosed) return;
    this.#set('short');
    this.#cancel();
    this.#cancel = this.#lookIn(SHORT_PERIOD_MS);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel();
  }

  #lookIn(ms: number): () => void {
    return this.deps.clock.after(ms, () => void this.#look());
  }

  async #look(): Promise<void> {
    const room = await this.#measure().catch(() => this.room); // a browser that cannot tell is asked again later
    if (this.#isClosed) return;
    this.#set(room);
    this.#cancel = this.#lookIn(room === 'short' ? SHORT_PERIOD_MS : PERIOD_MS);
  }

  async #measure(): Promise<QuotaState> {
    const { reserve } = this.deps;
    if (!(await this.#hasReserve(await reserve.bytes()))) return 'short';
    const { usage = 0, quota = Number.POSITIVE_INFINITY } = await this.deps.estimate();
    return this.#part > 1 || usage >= LOW_SHARE * quota ? 'low' : 'ample';
  }

  /**
   * Fills the reserve if there is none, or if the state has outgrown it. Some browsers allow a site very little, and a
   * small reserve helps there, too. One that was given up must fit again as a whole.
   */
  async #hasReserve(held: number): Promise<boolean> {
    const { reserve } = this.deps;
    // The reserve must have room for a snapshot.
    const bytes = Math.min(MAX_RESERVE_BYTES, MIN_RESERVE_BYTES + this.deps.stateBytes());
    if (2 * held >= bytes / this.#part) return true;
    for (const part of this.room === 'short' ? [this.#part] : [1, 8, 64]) {
      if (bytes / part <= held) break;
      if (!(await reserve.fill(Math.ceil(bytes / part)))) continue;
      this.#part = part;
      return true;
    }
    return held > 0;
  }

  #set(room: QuotaState): void {
    const isNews = room !== this.room;
    this.room = room;
    if (isNews || room === 'short') this.deps.onRoom(room);
  }
}
