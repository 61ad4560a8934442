import { messageOf } from '../../core/common/error-text.ts';
import type { KnownPeer } from '../mesh/topology/control-router.ts';
import type { TopicMessage } from '../mesh/messages/messages.ts';
import type { PageMesh } from '../supervisor/platform.ts';

/**
 * Sends messages between a cluster's pages, by topic. Messages bypass the worker and the log, and may be lost.
 * Listeners stay registered when the node restarts.
 */
export class Topics {
  /**
   * Listeners to call when a page's greeting arrives on a new path. Recent messages to that page may have been lost.
   */
  readonly greetingListeners = new Set<(page: string) => void>();
  /** Called for each message to another page. */
  onSend: (topic: string) => void = () => undefined;
  readonly #listeners = new Map<string, (body: never, page: string) => void>();

  constructor(
    private readonly meshOf: () => PageMesh | null,
    private readonly onRejected: (reason: string) => void,
  ) {}

  /** This page's id in the mesh, or null if the mesh is not open. The id changes when the node restarts. */
  get page(): string | null {
    return this.meshOf()?.self ?? null;
  }

  /** The other pages that messages reach. */
  get peers(): readonly KnownPeer[] {
    return this.meshOf()?.knownPeers() ?? [];
  }

  /** Sets the topic's only listener, which may throw if a message body is malformed. */
  on(topic: string, listener: (body: never, page: string) => void): void {
    this.#listeners.set(topic, listener);
  }

  /** Sends a JSON value to a page. If `lossy` is true, the message may be delayed or dropped when the path is slow. */
  send(page: string, topic: string, body: unknown, lossy = false): void {
    this.onSend(topic);
    this.transmit(page, { type: 'topic', topic, body, lossy });
  }

  /** Like `send`, but the page may be this one, and a small message may overtake large ones of its topic. */
  deliver(page: string, topic: string, body: unknown): void {
    const message: TopicMessage = { type: 'topic', topic, body, lossy: false, unordered: true };
    if (page === this.page) {
      this.receive(page, message);
      return;
    }
    this.onSend(topic);
    this.transmit(page, message);
  }

  /** Sends a message to all reachable pages. A lossy message is also queued for pages that are still connecting. */
  broadcast(topic: string, body: unknown, lossy = false): void {
    const connecting = lossy
      ? this.meshOf()
          ?.peers()
          .filter(({ state }) => state !== 'connected')
      : undefined;
    for (const { page } of [...this.peers, ...(connecting ?? [])]) this.send(page, topic, body, lossy);
  }

  /** Passes a message to the mesh. The test kits replace this method to inject faults. */
  transmit(page: string, message: TopicMessage): void {
    this.meshOf()?.send(page, message);
  }

  onGreeted(page: string): void {
    for (const listener of this.greetingListeners) listener(page);
  }

  receive(page: string, { topic, body }: TopicMessage): void {
    try {
      this.#listeners.get(topic)?.(body as never, page);
    } catch (error) {
      // Include the error, which distinguishes a malformed body from a bug in the listener.
      this.onRejected(`the listener of “${topic}” failed on a message of ${page}: ${messageOf(error)}`);
    }
  }
}

/** The part of `Topics` that both members and guests provide. A guest's only peer is the member that serves it. */
export type PeerTopics = Pick<Topics, 'page' | 'on' | 'send' | 'deliver' | 'broadcast'> & {
  readonly peers: { readonly length: number };
};
