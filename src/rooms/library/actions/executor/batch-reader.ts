import {
  boundsOfPrefix,
  byKey,
  inRangeOrder,
  isInside,
  isWithin,
  RESERVED,
  type Bounds,
  type ItemView,
  type KeyRange,
  type MemberSeam,
  type Source,
} from '../../addon.ts';

/** A batch starts prefetching once it has waited this long for reads. On an idle page, single reads are cheaper. */
const SLOW_MS = 5;
/** The maximum number of prefixes that a batch prefetches for later actions, and the maximum size of each prefetch. */
const MAX_PREFIXES = 8;
const MAX_CHARS = 256 * 1024;
/** How many of an action's reads are recorded to predict the next action's reads. */
const MAX_NOTED_READS = 32;
/**
 * An action that has made `LOOP_TRIPS` round trips to the worker is probably reading in a loop, so its later reads also
 * prefetch nearby keys. This stops after `MAX_LOOP_TRIPS` round trips.
 */
const LOOP_TRIPS = 4;
const MAX_LOOP_TRIPS = 64;

/** A prefetched key range. A key within `bounds` that is missing from `items` did not exist at the time of the read. */
interface Region {
  readonly bounds: Bounds;
  readonly items: ReadonlyMap<string, ItemView>;
}

interface KeysRequest {
  readonly keys: string[];
  readonly found: Promise<ReadonlyMap<string, ItemView>>;
}

/**
 * Reads the tab's replica for one batch. It minimizes round trips to the worker, because each takes a whole animation
 * frame on a busy page. Keys that are requested together share a round trip. If two actions read `players/a` and
 * `players/b`, the reader prefetches `players/` for later actions. It also prefetches for an action that reads in a
 * loop.
 *
 * The results may be stale, in which case the conditions of the batch's commit fail.
 *
 * Finding the keys by a dry run would double the CPU cost, and mirroring all keys would double the memory.
 */
export class BatchReader implements Source {
  trips = 0;
  /** The total time in which the batch has waited for reads. */
  waitedMs = 0;
  hasFailed = false;
  #openTrips = 0;
  #waitingSince = 0;
  readonly #items = new Map<string, Promise<ItemView | undefined>>();
  /** The keys to fetch in the next trip to the worker, if any. */
  #nextRequest: KeysRequest | null = null;
  readonly #regions: Region[] = [];
  readonly #prefixes = new Set<string>();
  /** The cache misses of the running action. `#earlierMisses` holds those of the last earlier action that had any. */
  #misses: string[] = [];
  #earlierMisses: string[] = [];
  /** The first key that the running action requested in each round trip to the worker. Used to detect loops. */
  #tripKeys: string[] = [];

  constructor(
    private readonly seam: Pick<MemberSeam, 'read' | 'clock' | 'limits'>,
    /** Called when `isReading` changes. */
    private readonly onReading?: (isReading: boolean) => void,
  ) {}

  get isReading(): boolean {
    return this.#openTrips > 0;
  }

  /** Resets the per-action read history. Call this before each action runs. */
  beginAction(): void {
    if (this.#misses.length > 0) this.#earlierMisses = this.#misses;
    this.#misses = [];
    this.#tripKeys = [];
  }

  hasRead(key: string): boolean {
    return this.#items.has(key);
  }

  item(key: string): Promise<ItemView | undefined> {
    const reading = this.#items.get(key) ?? this.#readItem(key);
    this.#items.set(key, reading);
    return reading;
  }

  async range(range: KeyRange): Promise<readonly ItemView[]> {
    const region = this.#regions.find(({ bounds }) => isInside(range, bounds));
    if (region === undefined) {
      this.#onMiss(range.from);
      return this.#trip(range);
    }
    const items = [...region.items.values()].filter(({ key }) => isWithin(range, key));
    return inRangeOrder(items, range);
  }

  async #readItem(key: string): Promise<ItemView | undefined> {
    const region = this.#regions.find(({ bounds }) => isWithin(bounds, key));
    if (region !== undefined) return region.items.get(key);
    this.#onMiss(key);
    this.#nextRequest ??= this.#planRequest();
    const { keys, found } = this.#nextRequest;
    keys.push(key);
    return (await found).get(key);
  }

  #planRequest(): KeysRequest {
    const keys: string[] = [];
    const found = Promise.resolve().then(async () => {
      this.#nextRequest = null;
      return byKey(await this.#trip(keys));
    });
    return { keys, found };
  }

  #onMiss(key: string): void {
    if (key.startsWith(RESERVED)) return;
    if (this.#nextRequest === null && !this.isReading) this.#followLoop(key);
    this.#followEarlierAction(key);
  }

  #followLoop(key: string): void {
    const earlier = this.#tripKeys;
    if (earlier.length >= MAX_LOOP_TRIPS) return;
    this.#tripKeys = [...earlier, key];
    if (earlier.length < LOOP_TRIPS || this.waitedMs < SLOW_MS) return;
    const prefix = longestCommonPrefix(earlier, key);
    if (!this.#prefixes.has(prefix)) {
      this.#readPrefixAhead(prefix);
      return;
    }
    // The prefix did not fit into one read, so continue in the direction of the loop.
    const { from, to } = boundsOfPrefix(prefix);
    const isReversed = key < (earlier.findLast((each) => each.startsWith(prefix)) ?? '');
    void this.#readAhead(isReversed ? { from, to: key } : { from: key, to }, isReversed);
  }

  #followEarlierAction(key: string): void {
    if (this.#misses.length >= MAX_NOTED_READS) return;
    this.#misses.push(key);
    if (this.waitedMs < SLOW_MS || this.#prefixes.size >= MAX_PREFIXES) return;
    const prefix = longestCommonPrefix(this.#earlierMisses, key);
    if (prefix !== '' && !this.#prefixes.has(prefix)) this.#readPrefixAhead(prefix);
  }

  #readPrefixAhead(prefix: string): void {
    this.#prefixes.add(prefix);
    void this.#readAhead(boundsOfPrefix(prefix), false);
  }

  async #readAhead(wanted: Bounds, isReversed: boolean): Promise<void> {
    const limit = this.seam.limits.keysReadAhead;
    let items: readonly ItemView[];
    try {
      items = await this.#trip({ ...wanted, limit, maxChars: MAX_CHARS, isReversed });
    } catch {
      // `#trip` has already recorded the error in `hasFailed`.
      return;
    }
    const chars = items.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    const isComplete = items.length < limit && chars < MAX_CHARS;
    const last = items.at(-1)?.key ?? wanted.from;
    const part = isReversed ? { ...wanted, from: last } : { ...wanted, to: last };
    this.#regions.push({ bounds: isComplete ? wanted : part, items: byKey(items) });
  }

  async #trip(of: readonly string[] | KeyRange): Promise<readonly ItemView[]> {
    const { clock } = this.seam;
    if (this.#openTrips === 0) {
      this.#waitingSince = clock.now();
      this.trips += 1;
      this.onReading?.(true);
    }
    this.#openTrips += 1;
    try {
      return await this.seam.read(of, { consistency: 'local' });
    } catch (error) {
      this.hasFailed = true;
      throw error;
    } finally {
      this.#openTrips -= 1;
      if (this.#openTrips === 0) {
        this.waitedMs += clock.now() - this.#waitingSince;
        this.onReading?.(false);
      }
    }
  }
}

function longestCommonPrefix(others: readonly string[], key: string): string {
  const shared = others.map((other) => commonPrefix(other, key));
  return shared.sort((one, other) => other.length - one.length)[0] ?? '';
}

function commonPrefix(one: string, other: string): string {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return one.slice(0, length);
}
