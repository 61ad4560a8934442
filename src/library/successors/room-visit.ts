import { WITHOUT_NODE } from '../../tab/mesh/remote/remote-context.ts';
import type { ClusterKeys } from '../../tab/net/secret.ts';
import type { PageMesh, Platform } from '../../tab/supervisor/platform.ts';
import { parseDeparture, tell, type DepartureMessage } from '../common/departure-messages.ts';
import type { PageNetworkOptions } from '../../tab/supervisor/connections.ts';

/**
 * The delay between greeting a page and disconnecting from it. Members disconnect on the goodbye, but other visitors
 * and earlier releases do not. It must allow both greetings to arrive on the slowest network.
 */
export const HANG_UP_MS = 20_000;

const NOTHING = (): void => undefined;

export interface VisitDeps {
  readonly platform: Platform;
  readonly network: PageNetworkOptions;
  readonly app: string | null;
}

interface RoomVisitor {
  /** The message for each page in the room. The visit then hangs up. Absent: it only listens. */
  greeting?(room: ClusterKeys, page: string): Promise<DepartureMessage | null>;
  onMessage(page: string, message: DepartureMessage, mesh: PageMesh): void;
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
   * Whether more pages may yet connect. With `hasServer` (the signaling server is reachable), that includes waiting for
   * its list of pages. A tab that looks for a related cluster keeps listening while this is true.
   */
  isConnecting(hasServer: boolean): boolean {
    if (this.#mesh === null || (hasServer && !this.#hasPageList)) return true;
    return this.#mesh.peers().some(({ state }) => state === 'connecting');
  }

  /** Whether a connected page has sent nothing yet. Valid only for a visit without a `greeting`. */
  get awaitsMessage(): boolean {
    return this.#mesh?.connectedPages().some((page) => !this.#heard.has(page)) === true;
  }

  /** Whether the page is in the signaling room now, even if the visit has hung up on it. */
  isPresent(page: string): boolean {
    return !this.#isClosed && this.#mesh?.isPresent(page) === true;
  }

  close(): void {
    this.#isClosed = true;
    this.#mesh?.close();
  }

  /**
   * Enters the signaling room under a throwaway member id, once the keys are derived. The mesh holds the connections to
   * its pages. `WITHOUT_NODE` gives it no Raft traffic, and `renewer` renews the ICE servers before they expire.
   */
  #open(keys: ClusterKeys): void {
    if (this.#isClosed) return;
    const { visitor } = this;
    const { platform, network } = this.deps;
    const { signalingUrl, reconnectMs, iceServers, relay } = network;
    const memberId = platform.createSecret();
    // This runs when the channel opens, and again on the page's first message (`onGreeted`). `tell` sends nothing until
    // the page is both connected and known to read such messages.
    const greet = async (page: string): Promise<void> => {
      const greeting = await visitor.greeting?.(keys, page);
      if (!greeting || this.#isClosed) return;
      tell(mesh, page, greeting);
      // The goodbye makes a member disconnect. The visit stays in the signaling room, which shows that its cluster is
      // open. It holds no locks, so it names no `lease`.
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
          // A string means that the message is unknown or damaged.
          if (typeof message === 'object') visitor.onMessage(page, message, mesh);
          // False would report a message of unknown type. A visit ignores those silently.
          return true;
        },
      },
    );
    this.#mesh = mesh;
  }
}
