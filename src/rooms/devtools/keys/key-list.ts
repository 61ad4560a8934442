import { boundsOfPrefix, type Bounds, type ItemView } from '../../library/addon.ts';
import { Poll } from '../room/poll.ts';
import { scan } from '../room/scan.ts';
import type { Target } from '../room/target.ts';

export const PAGE_KEYS = 100;
/** The extra key shows whether another page follows, and where it starts. */
const READ_KEYS = PAGE_KEYS + 1;

interface Feed {
  refresh?(): void;
  close(): void;
}

/**
 * One page of the keys under a prefix. Without a query, the page is a live window. A search scans the keys until it has
 * filled the page, and is repeated periodically. Neither keeps the room's other keys in memory.
 */
export class KeyList {
  /** Null if the tab may not read any key, or does not know its rights yet. */
  prefix: string | null = null;
  query = '';
  isLoading = false;
  error: string | null = null;
  #found: readonly ItemView[] = [];
  /** The first key of each page from the second to the current one. */
  #pageStarts: string[] = [];
  #feed: Feed | null = null;

  constructor(
    private readonly target: Target,
    private readonly onChange: () => void,
  ) {}

  get readablePrefixes(): string[] {
    const { target } = this;
    if (target.kind === 'member') return [''];
    if (target.data.permit === null || target.data.failure !== null) return [];
    const { scopes, folders } = target.data.permit.readable;
    return [...new Set([...scopes.map((scope) => ('key' in scope ? scope.key : scope.prefix)), ...folders])];
  }

  /** Whether this one of `readablePrefixes` stands for a single key, because a guest may not read longer ones. */
  isSingleKey(prefix: string): boolean {
    return this.target.kind === 'guest' && this.target.data.permit?.allows({ prefix }) === false;
  }

  get items(): readonly ItemView[] {
    return this.#found.slice(0, PAGE_KEYS);
  }

  /** The current page's number, from 1. */
  get page(): number {
    return this.#pageStarts.length + 1;
  }

  get hasNext(): boolean {
    return !this.isLoading && this.#found.length > PAGE_KEYS;
  }

  /** Starts or resumes the updates. Call it again after each status change, because a guest's rights can change. */
  open(): void {
    const readable = this.readablePrefixes;
    const prefix = readable.find((each) => each === this.prefix) ?? readable[0] ?? null;
    if (prefix !== this.prefix) this.setPrefix(prefix);
    else if (this.#feed === null && prefix !== null) this.#load();
  }

  close(): void {
    this.#feed?.close();
    this.#feed = null;
  }

  setPrefix(prefix: string | null): void {
    this.prefix = prefix;
    this.#found = [];
    this.search(this.query);
  }

  /** Lists the keys whose name or value contains `query`, ignoring case. */
  search(query: string): void {
    this.query = query;
    this.#pageStarts = [];
    this.#load();
  }

  next(): void {
    const first = this.#found[PAGE_KEYS];
    if (first === undefined || this.isLoading) return;
    this.#pageStarts.push(first.key);
    this.#load();
  }

  previous(): void {
    if (this.#pageStarts.pop() !== undefined) this.#load();
  }

  /** Repeats a search now. */
  refresh(): void {
    this.#feed?.refresh?.();
  }

  #load(): void {
    const { prefix, target } = this;
    this.close();
    this.error = null;
    this.isLoading = prefix !== null;
    if (prefix !== null) {
      const bounds = { ...boundsOfPrefix(prefix), from: this.#pageStarts.at(-1) ?? prefix };
      // A guest may watch a presence or a single key as a whole, but may not read ranges of it.
      const isWhole = target.kind === 'guest' && target.data.permit?.allows({ range: bounds }) === false;
      this.#feed = isWhole || this.query === '' ? this.#watch(prefix, bounds, !isWhole) : this.#scan(bounds);
    }
    this.onChange();
  }

  #watch(prefix: string, bounds: Bounds, hasWindow: boolean): Feed {
    const range = { ...bounds, limit: hasWindow ? READ_KEYS : Number.MAX_SAFE_INTEGER, isReversed: false };
    const scope = this.isSingleKey(prefix) ? { key: prefix } : { prefix };
    const feed = { close: () => void mirror.watch.return() };
    const mirror = this.target.seam.mirror(
      { ...scope, ...(hasWindow && { window: range }), standing: 'early', takesState: true },
      {
        onMessage: (): undefined => {
          if (feed === this.#feed) this.#show(this.#matching(mirror.range(range)), null);
        },
        onEnd: (error) => {
          // The mirror of a stopped room ends before this method returns.
          this.target.seam.clock.soon(() => {
            if (feed === this.#feed) this.#show([], error?.message ?? 'The room is closed.');
          });
        },
      },
    );
    return feed;
  }

  #scan(bounds: Bounds): Feed {
    const { seam } = this.target;
    const find = async (signal: AbortSignal): Promise<ItemView[]> => {
      const found: ItemView[] = [];
      for await (const items of scan(seam, bounds, signal)) {
        found.push(...this.#matching(items));
        if (found.length >= READ_KEYS) break;
      }
      return found;
    };
    const poll = new Poll<ItemView[]>(seam.clock, find, (): void => this.#show(poll.value ?? [], poll.error));
    return poll;
  }

  #matching(items: readonly ItemView[]): ItemView[] {
    const query = this.query.toLowerCase();
    const contains = (text: string): boolean => text.toLowerCase().includes(query);
    // Bytes are stored as base64, in which a match would mean nothing.
    const searchesValues = this.target.codec !== 'bytes';
    return items.filter(({ key, value }) => contains(key) || (searchesValues && contains(value)));
  }

  #show(found: readonly ItemView[], error: string | null): void {
    this.#found = found.slice(0, READ_KEYS);
    this.error = error;
    this.isLoading = false;
    if (found.length === 0 && error === null) this.previous();
    this.onChange();
  }
}
