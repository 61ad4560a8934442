import {
  OWN_READS,
  type Acquaintance,
  type LinkHost,
  type MeshHandlers,
  type MeshOptions,
  type PageMesh,
  type PeerView,
} from '../../../cluster/extend.ts';
import type { LinkEvent } from '../../../node/contract.ts';
import type { SimBrowser } from './browser.ts';
import type { Thread } from './thread.ts';

/** A connection, as one of its two pages sees it. */
export interface Connection {
  readonly link: string;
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
  readonly #connections = new Map<string, Connection>();
  readonly #lock: Promise<(() => void) | null>;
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

  /** What the signaling server says. Null: this page cannot reach it. */
  setListed(members: readonly string[] | null): void {
    const [isOnline, before] = [members !== null, this.#listed.join()];
    this.#listed = members ?? this.#listed;
    if (isOnline === this.#isOnline && before === this.#listed.join()) return;
    this.#isOnline = isOnline;
    const lost = { state: 'lost', detail: 'this device is offline', refusal: null } as const;
    this.page.after(0, () => this.handlers.onSignaling(isOnline ? { state: 'connected' } : lost));
  }

  setLastWords(): void {
    // Each message leaves within its task.
  }

  leaveRoom(): void {
    this.hasLeftRoom = true;
  }

  listedMembers(): string[] {
    return [...this.#listed];
  }

  onOpen(connection: Connection): void {
    if (this.isClosed) return;
    const { link, other } = connection;
    this.#connections.set(link, connection);
    this.host.addLocal(link, this.self, other.self);
    this.host.setReads(link, OWN_READS);
    this.handlers.onConnected(other.self);
    this.handlers.onGreeted?.(other.self, other.options.memberId);
    this.handlers.onChange();
  }

  onClosed(link: string): void {
    if (!this.#connections.delete(link)) return;
    this.host.removeLink(link);
    this.handlers.onChange();
  }

  peers(): PeerView[] {
    return [...this.#connections.values()].map(({ link, other }) => ({
      page: other.self,
      memberId: other.options.memberId,
      state: 'connected',
      link: { id: link, channel: 'worker', path: 'direct' },
      isLocal: other.browser === this.browser,
      permission: null,
    }));
  }

  acquaintances(): readonly Acquaintance[] {
    return this.peers();
  }

  connectedPages(): string[] {
    return this.peers().map(({ page }) => page);
  }

  send(page: string, message: object): boolean {
    const found = [...this.#connections.values()].find(({ other }) => other.self === page);
    found?.send(() => {
      if (!found.other.isClosed) found.other.handlers.onMessage?.(this.self, message, found.link);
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
    for (const connection of this.#connections.values()) {
      this.host.removeLink(connection.link);
      connection.close();
    }
    this.#connections.clear();
  }
}
