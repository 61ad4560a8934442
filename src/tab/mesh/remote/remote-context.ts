import type { Capabilities } from '../../../node/contract/contract.ts';
import type { AddChannel } from '../../webrtc/connection.ts';
import type { LocalNetwork } from '../paths/local-network.ts';
import type { MeshWeb } from '../../webrtc/mesh-web.ts';
import type { MeshMessage, SignalMessage } from '../messages/messages.ts';
import type { ClusterKeys } from '../../net/secret.ts';

/** Runs the consensus links: this page's worker. */
export interface LinkHost {
  /** The node compares its replica with those of other nodes. */
  readonly comparesCopies?: boolean;
  readonly canQuiesce?: boolean;
  readonly addChannel: AddChannel;
  /** Adds a link whose frames pass through the page. Returns the page's end. Null: there is no worker. */
  addPort(link: string): MessagePort | null;
  addLocal(link: string, self: string, page: string): void;
  removeLink(link: string): void;
  /** The page at the other end has announced its node's capabilities. */
  setCapabilities(link: string, reads: Capabilities): void;
  /** Pings the member at the other end. If no message arrives soon, the worker reports the link as silent. */
  probeLink(link: string): void;
}

const NOTHING = (): void => undefined;

/** For a page that only exchanges control messages. */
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

/** What the worker reports about a link. */
export type LinkState = 'taken' | 'closed' | 'silent';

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
   * How a signal can reach `page`. `tabs`: through another tab, which may turn out to have no connection to `page`.
   * `pending`: the signaling server has not responded yet, the STUN and TURN servers are being renewed, or this page is
   * busy with other connections.
   */
  signalPath(page: string): 'server' | 'tabs' | 'pending' | 'none';
  mayUseWebRtc(page: string): boolean;
  /** Whether the signaling server lists the page, and relays circuits. */
  hasRelay(page: string): boolean;
  hasLargeState(): boolean;
  /** Whether this page must be connected to that one. */
  needs(page: string): boolean;
  sendSignal(page: string, message: SignalMessage): void;
  sendCircuit(page: string, payload: Uint8Array): void;
  onControl(page: string, message: MeshMessage): void;
  /** A message that is not about connections. `link` belongs to the path that carried it. */
  onOther(page: string, message: { readonly type: unknown }, link: string): void;
  /** `what` is the name of a counter. */
  onRejected(what: string, reason: string): void;
  /** A path has opened. It may replace another one. */
  onConnected(page: string): void;
  /** The network may have changed: a path gets no responses. */
  onDisturbed(): void;
  /** No path to the page is open. */
  onLost(page: string): void;
  onChange(): void;
}
