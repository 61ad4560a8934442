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
  send(task: () => void): void;
  close(): void;
}

/** Stands in for signaling and WebRTC. `SimLinks` connects it to every page of its cluster that it can reach. */
export class SimMesh implements PageMesh {
  readonly self: string;
  isClosed = false;
  readonly #connections = new Map<string, Connection>();

  constructor(
    readonly page: Thread,
    readonly browser: SimBrowser,
    readonly options: MeshOptions,
    private readonly host: LinkHost,
    private readonly handlers: MeshHandlers,
  ) {
    this.self = page.time.createId();
    if (options.signalingUrl !== null) page.after(1, () => handlers.onSignaling({ state: 'connected' }));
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
      link: { id: link, channel: 'worker' },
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
    found?.send(() => found.other.handlers.onMessage?.(this.self, message, found.link));
    return found !== undefined;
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
    for (const connection of this.#connections.values()) {
      this.host.removeLink(connection.link);
      connection.close();
    }
    this.#connections.clear();
  }
}
