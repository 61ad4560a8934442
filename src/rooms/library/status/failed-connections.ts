import type { Clock } from '../../../shared/base/clock.ts';
import type { PeerView } from '../../../tab/mesh/mesh.ts';

const GRACE_MS = 10_000;

const ADVICE =
  'The signaling server shows a peer, but neither WebRTC nor the relay connects to it. The relay is off with ' +
  'relay: false or --no-relay. For WebRTC, check the option iceServers, and links[].ice in diagnose().';

/** Counts the pages that the signaling server lists, but that this tab has not connected to within `GRACE_MS`. */
export class FailedConnections {
  /** Maps each unconnected page to the function that cancels its grace timer, or to null once the timer has fired. */
  readonly #pages = new Map<string, (() => void) | null>();
  #hasAdvised = false;

  constructor(
    private readonly clock: Clock,
    private readonly onFailure: (advice: string | null) => void,
  ) {}

  get count(): number {
    return [...this.#pages.values()].filter((cancel) => cancel === null).length;
  }

  /**
   * Starts a grace timer for each remote page that has never connected. A page with a known `memberId` was connected
   * before and is ignored, because its problem is a network partition, which no ICE server can fix.
   */
  update(peers: readonly PeerView[]): void {
    const pages = peers
      .filter((peer) => peer.memberId === null && !peer.isLocal && !peer.isTooOld)
      .map(({ page }) => page);
    for (const [page, cancel] of this.#pages) {
      if (pages.includes(page)) continue;
      cancel?.();
      this.#pages.delete(page);
    }
    for (const page of pages)
      if (!this.#pages.has(page))
        this.#pages.set(
          page,
          this.clock.after(GRACE_MS, () => this.#fail(page)),
        );
  }

  #fail(page: string): void {
    this.#pages.set(page, null);
    this.onFailure(this.#hasAdvised ? null : ADVICE);
    this.#hasAdvised = true;
  }
}
