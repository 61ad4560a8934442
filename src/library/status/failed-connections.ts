import type { Clock } from '../../shared/base/clock.ts';
import type { PeerView } from '../../tab/mesh/mesh.ts';

const GRACE_MS = 10_000;

const ADVICE =
  'The signaling server shows a peer, but neither WebRTC nor the relay connects to it. The relay needs tabraft 0.3 in the ' +
  'server and both pages, without relay: false or --no-relay. For WebRTC, check the option iceServers, and links[].ice in diagnose().';

/** Counts the pages that the signaling server shows, and to which no connection has ever opened. */
export class FailedConnections {
  /** The function that cancels the wait for each page. Null: the wait is over. */
  readonly #pages = new Map<string, (() => void) | null>();
  #hasAdvised = false;

  constructor(
    private readonly clock: Clock,
    private readonly onFailure: (advice: string | null) => void,
  ) {}

  get count(): number {
    return [...this.#pages.values()].filter((cancel) => cancel === null).length;
  }

  /** Ignores pages that have greeted before: they are merely partitioned, which no ICE server can fix. */
  update(peers: readonly PeerView[]): void {
    const pages = peers.filter((peer) => peer.memberId === null && !peer.isLocal).map(({ page }) => page);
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
