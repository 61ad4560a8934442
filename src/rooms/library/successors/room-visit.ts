import { WITHOUT_NODE } from '../../../tab/mesh/remote/remote-context.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { PageMesh, Platform } from '../../../tab/supervisor/platform.ts';
import { parseDeparture, tell, type DepartureMessage } from '../common/departure-messages.ts';
import type { PageNetworkOptions } from '../../../tab/supervisor/connections.ts';

/**
 * How long a visit stays connected to a page after sending its greeting. Members disconnect as soon as they receive the
 * goodbye, so this matters only for other visitors. It must be long enough for both sides'
 * greetings to arrive on the slowest network.
 */
export const HANG_UP_MS = 20_000;

const NOTHING = (): void => undefined;

export interface VisitDeps {
  readonly platform: Platform;
  readonly network: PageNetworkOptions;
  readonly app: string | null;
}

interface RoomVisitor {
  /** Returns the message to send to a page before disconnecting from it. If omitted, the visit only listens. */
  greeting?(room: ClusterKeys, page: string): Promise<DepartureMessage | null>;
  onMessage(page: string, message: DepartureMessage): void;
  /** Called when a page joins or leaves. */
  onChange?(): void;
}

/**
 * Enters the signaling room of another cluster and connects to its pages, without running a node there. Clusters that
 * are related through `startAnew()` find each other this way: a visit either announces its own cluster, or listens for
 * one with a quorum.
 */
export class RoomVisit {
  #mesh: PageMesh | null = null;
  readonly #heard = new Set<string>();
  #hasPageList = false;
  #isClosed = false;

  constructor(
    private readonly deps: VisitDeps,
    secret: string,
    private readonly visitor: RoomVisitor,
  ) {
    void deps.platform.deriveKeys(secret, deps.app).then((keys) => this.#open(keys));
  }

  /**
   * Whether more pages may still connect, so that a search should keep waiting. If the signaling server is reachable
   * (`hasServer`), this is also true until the server has sent its list of pages.
   */
  isConnecting(hasServer: boolean): boolean {
    if (this.#mesh === null || (hasServer && !this.#hasPageList)) return true;
    return this.#mesh.peers().some(({ state }) => state === 'connecting');
  }

  /** Whether a connected page has sent nothing yet. Valid only for a visit without a `greeting`. */
  get awaitsMessage(): boolean {
    return this.#mesh?.connectedPages().some((page) => !this.#heard.has(page)) === true;
  }

  /** Whether the page is currently in the signaling room, even if this visit has disconnected from it. */
  isPresent(page: string): boolean {
    return !this.#isClosed && this.#mesh?.isPresent(page) === true;
  }

  close(): void {
    this.#isClosed = true;
    this.#mesh?.close();
  }

  /**
   * Joins the signaling room under a throwaway member id, and opens a mesh to its pages. The mesh carries no Raft
   * traffic (`WITHOUT_NODE`), and `renewer` refreshes its ICE servers before they expire.
   */
  #open(keys: ClusterKeys): void {
    if (this.#isClosed) return;
    const { visitor } = this;
    const { platform, network } = this.deps;
    const { signalingUrl, reconnectMs, iceServers, relay } = network;
    const memberId = platform.createSecret();
    // Called both when the connection opens and when the page's first message arrives. `tell` sends nothing until both
    // have happened.
    const greet = async (page: string): Promise<void> => {
      const greeting = await visitor.greeting?.(keys, page);
      if (!greeting || this.#isClosed) return;
      tell(mesh, page, greeting);
      // Send a goodbye so that the member disconnects. The visit stays in the signaling room, to show that its cluster
      // is still open. `lease` is null, because a visit holds no locks.
      tell(mesh, page, { type: 'goodbye', page: mesh.self, member: memberId, lease: null });
      platform.clock.after(HANG_UP_MS, () => mesh.dismiss(page));
    };
    const mesh: PageMesh = platform.openMesh(
      { keys, memberId, signalingUrl, reconnectMs, relay, iceServers: iceServers.list, renewer: iceServers },
      WITHOUT_NODE,
      {
        onChange: () => visitor.onChange?.(),
        onSignaling: ({ state }) => (this.#hasPageList = state === 'connected'),
        onRejected: NOTHING,
        onConnected: (page) => void greet(page),
        onGreeted: (page) => void greet(page),
        onMessage: (page, value) => {
          if (visitor.greeting === undefined) this.#heard.add(page);
          const message = parseDeparture(value);
          // Ignore unknown and damaged messages, for which `parseDeparture` returns a string.
          if (typeof message === 'object') visitor.onMessage(page, message);
          // Mark every message as handled, so that the mesh does not report unknown message types.
          return true;
        },
      },
    );
    this.#mesh = mesh;
  }
}
