import {
  isTopicMessage,
  OWN_CAPABILITIES,
  type KnownPeer,
  type LinkHost,
  type MeshHandlers,
  type MeshOptions,
  type PageMesh,
  type PeerView,
  type TopicMessage,
} from '../../../cluster/extend.ts';
import type { LinkEvent } from '../../../node/contract.ts';
import type { SimBrowser } from './browser.ts';
import type { SimPath } from './paths.ts';
import type { Thread } from './thread.ts';

const CHANNELS = { direct: 'worker', server: 'relay', local: 'local' } as const;

/** A connection, as one of its two pages sees it. */
export interface Connection {
  readonly link: string;
  readonly path: SimPath;
  /** The link that carries nothing new from now on, and closes soon. */
  readonly replaces: string | null;
  readonly other: SimMesh;
  /** Runs a task in the other page, after the network's delay. */
  send(task: () => void, message: object): void;
  close(): void;
}

/** Stands in for signaling and WebRTC. `SimLinks` connects it to every page of its cluster that it can reach. */
export class SimMesh implements PageMesh {
  readonly self: string;
  isClosed = false;
  hasLeftRoom = false;
  /** The pages to which this one no longer connects. */
  readonly dismissed = new Set<string>();
  /** The pages to which this one must not connect directly. */
  isBlocked: (page: string) => boolean = () => false;
  onBlocksChanged: () => void = () => undefined;
  readonly #connections = new Map<string, Connection>();
  readonly #replaced = new Map<string, Connection>();
  readonly #lock: Promise<(() => void) | null>;
  /** The last message that each circuit carries when this page leaves the room. */
  #lastWords: object | null = null;
  #listed: readonly string[] = [];
  #isOnline: boolean | null = null;

  constructor(
    readonly page: Thread,
    readonly browser: SimBrowser,
    readonly options: MeshOptions,
    private readonly host: LinkHost,
    private readonly handlers: MeshHandlers,
  ) {
    this.self = page.time.createId();
    this.#lock = browser.locks.acquire(page, `page/${this.self}`, null);
  }

  /** Takes the list of pages from the signaling server. Null: this page cannot reach the server. */
  setListed(members: readonly string[] | null): void {
    const isOnline = members !== null;
    const before = this.#listed.join();
    this.#listed = members ?? this.#listed;
    if (isOnline === this.#isOnline && before === this.#listed.join()) return;
    this.#isOnline = isOnline;
    const lost = { state: 'lost', detail: 'this device is offline', refusal: null } as const;
    this.page.after(0, () => this.handlers.onSignaling(isOnline ? { state: 'connected' } : lost));
  }

  blockDirect(isBlocked: (page: string) => boolean): void {
    this.isBlocked = isBlocked;
    this.onBlocksChanged();
  }

  setLastWords(message: object): void {
    this.#lastWords = message;
  }

  leaveRoom(): void {
    for (const { path, other } of this.#connections.values())
      if (path === 'server' && this.#lastWords !== null) this.send(other.self, this.#lastWords);
    this.hasLeftRoom = true;
  }

  listedMembers(): string[] {
    return [...this.#listed];
  }

  onOpen(connection: Connection): void {
    if (this.isClosed) return;
    const { link, other, replaces } = connection;
    const former = replaces === null ? undefined : this.#connections.get(replaces);
    if (former !== undefined) {
      this.#connections.delete(former.link);
      this.#replaced.set(former.link, former);
    }
    this.#connections.set(link, connection);
    this.host.addLocal(link, this.self, other.self);
    this.host.setCapabilities(link, OWN_CAPABILITIES);
    this.handlers.onConnected(other.self);
    this.handlers.onGreeted?.(other.self, other.options.memberId);
    this.handlers.onChange();
  }

  onClosed(link: string): void {
    if (!this.#connections.delete(link) && !this.#replaced.delete(link)) return;
    this.host.removeLink(link);
    this.handlers.onChange();
  }

  peers(): PeerView[] {
    return [...this.#connections.values()].map(({ link, path, other }) => ({
      page: other.self,
      memberId: other.options.memberId,
      state: 'connected',
      link: { id: link, channel: CHANNELS[path], path },
      isLocal: other.browser === this.browser,
      permission: null,
    }));
  }

  knownPeers(): readonly KnownPeer[] {
    return this.peers();
  }

  connectedPages(): string[] {
    return this.peers().map(({ page }) => page);
  }

  send(page: string, message: object): boolean {
    const found = [...this.#connections.values()].find(({ other }) => other.self === page);
    const topic = isTopicMessage(message) ? JSON.stringify(message) : null;
    found?.send(() => {
      const { isClosed, handlers } = found.other;
      if (isClosed) return;
      if (topic === null) handlers.onMessage?.(this.self, message, found.link);
      else handlers.onTopic?.(this.self, JSON.parse(topic) as TopicMessage);
    }, message);
    return found !== undefined;
  }

  reads(page: string): boolean {
    return [...this.#connections.values()].some(({ other }) => other.self === page);
  }

  dismiss(page: string): void {
    this.dismissed.add(page);
    for (const connection of this.#connections.values()) {
      if (connection.other.self !== page) continue;
      connection.close();
      this.onClosed(connection.link);
    }
  }

  whenGone(page: string, callback: () => void): void {
    void this.browser.locks.acquire(this.page, `page/${page}`, null).then((release) => {
      release?.();
      if (!this.isClosed) callback();
    });
  }

  setMembers(): void {
    // All pages are connected to each other, whatever their roles.
  }

  isHeardByOthers(): boolean {
    return false;
  }

  onLink({ type, link }: LinkEvent): void {
    if (type === 'closed') this.#connections.get(link)?.close();
  }

  close(): void {
    this.isClosed = true;
    void this.#lock.then((release) => release?.());
    for (const connection of [...this.#connections.values(), ...this.#replaced.values()]) {
      this.host.removeLink(connection.link);
      connection.close();
    }
    this.#connections.clear();
    this.#replaced.clear();
  }
}
