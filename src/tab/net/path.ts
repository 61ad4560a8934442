/**
 * `direct`: WebRTC between the two browsers. `turn`: WebRTC through a TURN server. `server`: a circuit through the signaling
 * server. `local`: within one browser.
 */
export type PathKind = 'direct' | 'turn' | 'server' | 'local';

/** How frames get to the node's worker. `worker`: it owns the data channel. `relay`: they pass through the page. */
export type LinkChannel = 'worker' | 'relay' | 'local';

/**
 * A path to another page. It carries that page's control messages, and the link between the two nodes. Each of the two
 * is reliable and ordered until the path closes. The owner sets the handlers in the task that creates the path.
 */
export abstract class Path {
  onOpen: () => void = () => undefined;
  /** Receives control messages, possibly before `onOpen` is called. */
  onControl: ((text: string) => void) | null = null;
  /** Called once, also after `close()`. */
  onClose: () => void = () => undefined;

  /** The id of the link. */
  abstract readonly link: string;
  abstract readonly kind: PathKind;
  /** How frames reach the worker, or null if there is no worker. */
  abstract readonly channel: LinkChannel | null;
  abstract readonly isOpen: boolean;
  /** The largest message that the other page accepts. */
  abstract readonly maxMessageBytes: number;
  /** Bytes that wait to be sent. */
  abstract readonly bufferedBytes: number;

  /** The caller must respect `maxMessageBytes`. False: the message was not sent. */
  abstract sendControl(text: string): boolean;
  abstract close(): void;
}
