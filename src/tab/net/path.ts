/**
 * How two pages are connected.
 *
 * - `direct`: by WebRTC between the two browsers.
 * - `turn`: by WebRTC through a TURN server.
 * - `server`: by a circuit through the signaling server.
 * - `local`: within one browser.
 */
export type PathKind = 'direct' | 'turn' | 'server' | 'local';

/**
 * How frames reach the node's worker: on a data channel that the worker owns (`worker`), through the page (`relay`), or
 * directly from another worker in this browser (`local`).
 */
export type LinkChannel = 'worker' | 'relay' | 'local';

/**
 * A path to another page. It carries two streams: the pages' control messages and the nodes' frames. Each stream is
 * reliable and ordered until the path closes. Set the handlers in the same task that creates the path.
 *
 * To add a transport:
 *
 * 1. Add it to `PathKind`, which is visible to apps.
 * 2. For members, extend this class, following `circuit.ts`. Select it in `remote.ts`, and pass its Raft link to the
 *    worker there.
 * 3. For guests, implement `PayloadCarrier`, following `server-carrier.ts`. Create it in `wire-router.ts`, and select
 *    it in `guests/network/search.ts`. `member-wire.ts` decides whether the connection then switches to WebRTC.
 * 4. Get browser objects from `Web` or `MeshWeb`, and fake them in `src/rooms/simulated-browser/web`.
 */
export abstract class Path {
  onOpen: () => void = () => undefined;
  /** Receives control messages, possibly before `onOpen` is called. */
  onControl: ((text: string) => void) | null = null;
  /** Called once when the path closes, whether by a failure or by `close()`. */
  onClose: () => void = () => undefined;

  /** The id of the peer link that this path carries. */
  abstract readonly link: string;
  abstract readonly kind: PathKind;
  /** How frames reach the worker, or null if there is no worker. */
  abstract readonly channel: LinkChannel | null;
  abstract readonly isOpen: boolean;
  /** Bytes that wait to be sent. */
  abstract readonly bufferedBytes: number;

  /** Sends a control message, which `ControlSender` has split if necessary. Returns false if it was not sent. */
  abstract sendControl(text: string): boolean;
  abstract close(): void;
}
