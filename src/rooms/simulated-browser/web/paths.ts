import type { SimBrowser } from '../device/browser.ts';
import type { DurationRange, VirtualTime } from '../../../sim/threads/virtual-time.ts';

/** A slow network does not delay the messages within one browser. */
const LOCAL_MS: DurationRange = [2, 20];
/** The one-way delay between the devices of one site. */
const SITE_MS: DurationRange = [1, 6];

interface Block {
  readonly one: SimBrowser;
  /** The other end of the blocked path, or undefined for all other browsers. */
  readonly other: SimBrowser | undefined;
}

/** Decides which messages the network delivers between browsers, and with what delay. */
export class Paths {
  /** No page reaches the signaling server. Its circuits end, and direct links stay. */
  isServerDown = false;
  /** No page learns that the server's end of its socket has closed. With `isServerDown`, new sockets hang. */
  isServerSilent = false;
  readonly #blocks = new Set<Block>();

  /** The delays of each uneven link, by its two ends. */
  readonly #ownDelays = new Map<SimBrowser, Map<SimBrowser | 'server', DurationRange>>();

  /**
   * `delayMs`: one way between two browsers, or between a browser and the server. `areUneven`: each link keeps to a narrow
   * part of that range.
   */
  constructor(
    private readonly time: VirtualTime,
    private readonly delayMs: DurationRange,
    private readonly areUneven = false,
  ) {}

  /**
   * Drops the WebRTC packets between two browsers, as a firewall does. No page is told. Without `other`, it applies to all
   * browsers of other sites. Returns the function that ends it.
   */
  blockDirect(one: SimBrowser, other?: SimBrowser): () => void {
    const block = { one, other };
    this.#blocks.add(block);
    return () => void this.#blocks.delete(block);
  }

  /** Ends each block of `blockDirect`. */
  unblockDirect(): void {
    this.#blocks.clear();
  }

  reachesServer({ isOffline }: SimBrowser): boolean {
    return !isOffline && !this.isServerDown;
  }

  /** Whether the server passes the signals and the circuits of two browsers on. */
  carriesRelayed(one: SimBrowser, other: SimBrowser): boolean {
    return !one.blocked.has(other) && !other.blocked.has(one);
  }

  carriesDirect(one: SimBrowser, other: SimBrowser): boolean {
    if (one === other) return true;
    if (one.isAsleep || other.isAsleep || one.isOffline || other.isOffline) return false;
    return this.carriesRelayed(one, other) && (one.sharesSiteWith(other) || !this.#isBlocked(one, other));
  }

  /** The arrival time of a message sent now between two browsers. The larger `extraDelayMs` applies. */
  arrivalBetween(one: SimBrowser, other: SimBrowser): number {
    const { time, delayMs } = this;
    if (one === other) return time.now + time.draw(delayMs[0] > LOCAL_MS[1] ? LOCAL_MS : delayMs);
    const leavesAt = Math.max(time.now, one.stalledUntil, other.stalledUntil);
    const linkMs = one.linkDelaysMs.get(other) ?? other.linkDelaysMs.get(one) ?? 0;
    return (
      leavesAt +
      Math.max(one.extraDelayMs, other.extraDelayMs) +
      linkMs +
      time.draw(one.sharesSiteWith(other) ? SITE_MS : this.#delaysOf(one, other))
    );
  }

  /** The arrival time of a message sent now between a browser and the server. Half of `extraDelayMs` applies. */
  arrivalAtServer(browser: SimBrowser): number {
    const { time } = this;
    const { stalledUntil, extraDelayMs, linkDelaysMs } = browser;
    const linkMs = linkDelaysMs.get('server') ?? 0;
    return (
      Math.max(time.now, stalledUntil) +
      extraDelayMs / 2 +
      linkMs +
      time.draw(this.#delaysOf(browser, 'server'))
    );
  }

  #delaysOf(one: SimBrowser, other: SimBrowser | 'server'): DurationRange {
    if (!this.areUneven) return this.delayMs;
    const reverse = other === 'server' ? undefined : this.#ownDelays.get(other)?.get(one);
    const links = this.#ownDelays.get(one) ?? new Map<SimBrowser | 'server', DurationRange>();
    const delays = reverse ?? links.get(other) ?? this.#drawDelays();
    this.#ownDelays.set(one, links.set(other, delays));
    return delays;
  }

  /** Draws a link's delay range: a narrow band at the bottom, middle or top of `delayMs`. */
  #drawDelays(): DurationRange {
    const [min, max] = this.delayMs;
    const jitterMs = Math.floor((max - min) / 10);
    const fastestMs = min + Math.floor(((max - min - jitterMs) * this.time.draw([0, 2])) / 2);
    return [fastestMs, fastestMs + jitterMs];
  }

  #isBlocked(...ends: SimBrowser[]): boolean {
    for (const { one, other } of this.#blocks)
      if (ends.includes(one) && (other === undefined || ends.includes(other))) return true;
    return false;
  }
}
