import type { Capabilities } from '../../../node/contract/contract.ts';
import type { AddChannel } from '../../webrtc/connection.ts';
import type { LocalNetwork } from '../paths/local-network.ts';
import type { MeshWeb } from '../../webrtc/mesh-web.ts';
import type { MeshMessage, SignalMessage } from '../messages/messages.ts';
import type { ClusterKeys } from '../../net/secret.ts';

/** The interface through which the mesh manages the peer links in this page's worker. */
export interface LinkHost {
  /** True if the node compares its replica with those of other nodes. */
  readonly comparesCopies?: boolean;
  readonly canQuiesce?: boolean;
  readonly addChannel: AddChannel;
  /** Adds a link whose frames pass through the page. Returns the page's port, or null if there is no worker. */
  addPort(link: string): MessagePort | null;
  addLocal(link: string, self: string, page: string): void;
  removeLink(link: string): void;
  /** Tells the worker the capabilities of the node at the other end of the link. */
  setCapabilities(link: string, reads: Capabilities): void;
  /** Pings the member at the other end. If no message arrives soon, the worker reports the link as silent. */
  probeLink(link: string): void;
}

const NOTHING = (): void => undefined;

/** A `LinkHost` that does nothing, for a page that has no node and only exchanges control messages. */
export const WITHOUT_NODE: LinkHost = {
  addChannel: (_link, channel) => {
    channel.onclose = NOTHING; // Browsers may collect a channel without listeners, which closes its connection.
    return null;
  },
  addPort: () => null,
  addLocal: NOTHING,
  removeLink: NOTHING,
  setCapabilities: NOTHING,
  probeLink: NOTHING,
};

/**
 * The worker's report about a link: it has received the link (`taken`), has closed it (`closed`), or got no response to
 * a probe (`silent`).
 */
export type LinkState = 'taken' | 'closed' | 'silent' | 'too-old';

/** The functions of the mesh that a `Remote` uses. */
export interface RemoteContext {
  readonly web: MeshWeb;
  /** This page's id. The page with the larger id dials the other one. */
  readonly self: string;
  readonly memberId: string;
  readonly keys: ClusterKeys;
  readonly iceServers: RTCIceServer[];
  readonly host: LinkHost;
  readonly local: LocalNetwork;
  /**
   * Returns the route by which a signal can reach `page`.
   *
   * - `server`: through the signaling server.
   * - `tabs`: through another tab, which may turn out to have no connection to `page`.
   * - `pending`: try again shortly. The signaling server has not responded yet, the STUN and TURN servers are being
   *   renewed, or too many other connections are being set up.
   * - `none`: there is no route.
   */
  signalPath(page: string): 'server' | 'tabs' | 'pending' | 'none';
  mayUseWebRtc(page: string): boolean;
  /** Whether the signaling server lists the page, and relays circuits. */
  hasRelay(page: string): boolean;
  hasLargeState(): boolean;
  /** Whether this page needs a direct connection to `page`. */
  needs(page: string): boolean;
  sendSignal(page: string, message: SignalMessage): void;
  sendCircuit(page: string, payload: Uint8Array): void;
  onControl(page: string, message: MeshMessage): void;
  /** Called for a message whose type the mesh does not handle. `link` identifies the path that carried it. */
  onOther(page: string, message: { readonly type: unknown }, link: string): void;
  /** Reports a rejected message or another connection problem. `what` is the category under which it is counted. */
  onRejected(what: string, reason: string): void;
  /** Called when a path to `page` opens, including one that replaces another path. */
  onConnected(page: string): void;
  /** Called on a sign that the network has changed, such as a path that no longer gets responses. */
  onDisturbed(): void;
  /** Called when no path to `page` remains open. */
  onLost(page: string): void;
  onChange(): void;
}
