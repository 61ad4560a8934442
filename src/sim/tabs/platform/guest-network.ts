import {
  ADDRESS_LENGTH,
  type Door,
  type GuestNetwork,
  type Host,
  type HostSearch,
  type Wire,
} from '../../../cluster/extend.ts';
import { toBase64Url } from '../../../runtime/base64url.ts';
import { createRandom, mixSeed, nextInteger } from '../../../core/random.ts';
import type { SimBrowser } from './browser.ts';
import type { Paths, SimPath } from './paths.ts';
import type { Thread } from './thread.ts';
import type { Span, VirtualTime } from './virtual-time.ts';
import { endOf, WirePair, type Party, type WireWorld } from './wire.ts';

const REVIEW_MS = 100;
const DIGEST_BYTES = 16;

interface Listener extends Party {
  readonly id: string;
  readonly door: Door;
  onWire(wire: Wire): void;
}

interface Search extends Party {
  readonly address: string;
  /** What its page knows, which lags behind the world. */
  readonly known: { hosts: readonly Host[]; signaling: HostSearch['signaling'] };
  /** The last news that are on their way to the page. */
  told: string;
  onChange(): void;
}

/** Not a cryptographic hash. `crypto.subtle` would answer in real time, and a run must depend only on its seed. */
function hashOf(text: string, bytes: number): string {
  const byteAt = (at: number): number =>
    nextInteger(createRandom(mixSeed(0, `${bytes} ${at} ${text}`)), 0, 255);
  return toBase64Url(Uint8Array.from({ length: bytes }, (_, at) => byteAt(at)));
}

function addressOf(secret: string): string {
  return hashOf(secret, ADDRESS_LENGTH).slice(0, ADDRESS_LENGTH);
}

export function digestOf(text: string): string {
  return hashOf(text, DIGEST_BYTES);
}

/** The doors, searches and wires of all pages. It draws no number and sets no timer until a page searches. */
export class SimGuestNetwork implements WireWorld {
  onText: WireWorld['onText'] = () => undefined;
  onDoor: (door: Door) => void = () => undefined;
  readonly #listeners = new Map<string, Listener>();
  readonly #open = new Set<Listener>();
  readonly #searches = new Set<Search>();
  readonly #pairs = new Set<WirePair>();
  #isReviewing = false;

  constructor(
    private readonly time: VirtualTime,
    readonly paths: Paths,
    readonly delayOn: (path: SimPath) => Span,
  ) {}

  /** The network as one page sees it. */
  of(page: Thread, browser: SimBrowser): GuestNetwork {
    return {
      digest: (text) => Promise.resolve(digestOf(text)),
      createDoor: () => {
        const secret = this.time.createId();
        const door = { address: addressOf(secret), secret };
        this.onDoor(door);
        return Promise.resolve(door);
      },
      listen: (door, options, onWire) => {
        const listener = { id: `host-${this.#listeners.size}`, page, browser, options, door, onWire };
        this.#listeners.set(listener.id, listener);
        this.#open.add(listener);
        return { close: () => void this.#open.delete(listener) };
      },
      search: (address, options, onChange) => {
        const known = {
          hosts: [],
          signaling: options.signalingUrl === null ? 'none' : 'connecting',
        } as const;
        return this.#search({ page, browser, options, address, known, told: '', onChange });
      },
    };
  }

  /** Closes the wires of a page, or those on one path. */
  reset(page: Thread, only?: SimPath): void {
    for (const pair of this.#pairs) {
      // The end of a wire that was closed in order is on its way already, behind the last texts.
      const isOwn = [pair.guest, pair.member].some(({ party, isClosed }) => party.page === page && !isClosed);
      if (isOwn && pair.path === (only ?? pair.path)) pair.break();
    }
  }

  #search(search: Search): HostSearch {
    let wires: WirePair[] = [];
    this.#searches.add(search);
    this.#tell(search);
    this.#keepReviewing();
    return Object.assign(search.known, {
      dial: ({ id }: Host) => {
        const pair = this.#dial(search, id);
        wires = [...wires.filter(({ guest }) => !guest.isClosed), pair];
        return pair.guest;
      },
      close: () => {
        this.#searches.delete(search);
        for (const { guest } of wires) guest.close();
      },
    });
  }

  #dial(search: Search, id: string): WirePair {
    const listener = this.#listeners.get(id);
    const pair = new WirePair(this, search, listener ?? search, (wire) => {
      if (listener === undefined || !this.#open.has(listener)) return false;
      if (addressOf(listener.door.secret) !== search.address) return false;
      listener.onWire(wire);
      return true;
    });
    this.#pairs.add(pair);
    this.#keepReviewing();
    return pair;
  }

  #keepReviewing(): void {
    if (this.#isReviewing || this.#searches.size + this.#pairs.size === 0) return;
    this.#isReviewing = true;
    this.time.after(REVIEW_MS, () => {
      for (const listener of this.#open) if (!listener.page.isAlive) this.#open.delete(listener);
      for (const search of this.#searches) {
        if (search.page.isAlive) this.#tell(search);
        else this.#searches.delete(search);
      }
      for (const pair of this.#pairs) {
        if (pair.isOver) this.#pairs.delete(pair);
        else pair.review(this.time.now);
      }
      this.#isReviewing = false;
      this.#keepReviewing();
    });
  }

  /** The server also lists a page that is frozen or asleep, or that this guest cannot reach. */
  #tell(search: Search): void {
    const { page, browser, options, address, known } = search;
    const isOnline = (party: Party): boolean => this.paths.reachesServer(endOf(party));
    const hosts = [...this.#open]
      .filter((each) => each.door.address === address && each.options.app === options.app)
      .filter((each) => each.browser === browser || (isOnline(search) && isOnline(each)))
      .map((each) => ({ id: each.id, isLocal: each.browser === browser }));
    const signaling = options.signalingUrl === null ? 'none' : isOnline(search) ? 'connected' : 'lost';
    const news = JSON.stringify([hosts, signaling]);
    if (news === search.told) return;
    search.told = news;
    // A fixed delay keeps the news in order.
    page.after(this.delayOn('server')[1], () => {
      if (!this.#searches.has(search)) return;
      Object.assign(known, { hosts, signaling });
      search.onChange();
    });
  }
}
