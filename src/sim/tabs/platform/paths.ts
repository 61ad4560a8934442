import type { MeshOptions } from '../../../cluster/extend.ts';
import type { SimBrowser } from './browser.ts';
import type { Thread } from './thread.ts';

/** `local`: within one browser. `server`: a circuit through the signaling server. */
export type SimPath = 'direct' | 'server' | 'local';

/** The page at one end of a path. */
export interface End {
  readonly self: string;
  readonly page: Thread;
  readonly browser: SimBrowser;
  readonly options: Pick<MeshOptions, 'signalingUrl' | 'relay'>;
  readonly isClosed: boolean;
  readonly hasLeftRoom: boolean;
  isBlocked(page: string): boolean;
}

interface Block {
  readonly one: SimBrowser;
  /** Undefined: all other browsers. */
  readonly other: SimBrowser | undefined;
}

/** What the network between the browsers lets through. */
export class Paths {
  /** No page reaches the signaling server. Its circuits end, and direct links stay. */
  isServerDown = false;
  readonly #blocks = new Set<Block>();

  /**
   * Drops the WebRTC packets between two browsers, as a firewall does. No page is told. Without `other`, it applies to all
   * other browsers. Returns the function that ends it.
   */
  blockDirect(one: SimBrowser, other?: SimBrowser): () => void {
    const block = { one, other };
    this.#blocks.add(block);
    return () => void this.#blocks.delete(block);
  }

  reachesServer(mesh: End): boolean {
    return isOnline(mesh) && !this.isServerDown;
  }

  /** Whether a link on this path carries data now. */
  carries(path: SimPath, one: End, other: End): boolean {
    if (!isRunning(one) || !isRunning(other)) return false;
    if (path === 'local') return true;
    if (!isOnline(one) || !isOnline(other) || isCut(one.browser, other.browser)) return false;
    return path === 'server'
      ? this.keepsCircuit(one, other)
      : !this.#isBlocked(one.browser, other.browser) && !rejectsDirect(one, other);
  }

  /** The server ends a circuit as soon as one of its two sockets closes. */
  keepsCircuit(...ends: End[]): boolean {
    const hasSocket = (end: End): boolean =>
      end.page.isAlive && !end.isClosed && !end.hasLeftRoom && this.reachesServer(end);
    return ends.every((end) => hasSocket(end) && end.options.relay !== false);
  }

  /** The best path on which the pages can open a link now. Null: there is none. */
  best(one: End, other: End): SimPath | null {
    const possible: SimPath[] =
      one.browser === other.browser ? ['local'] : this.isServerDown ? [] : ['direct', 'server'];
    return possible.find((path) => this.carries(path, one, other)) ?? null;
  }

  #isBlocked(...ends: SimBrowser[]): boolean {
    for (const { one, other } of this.#blocks)
      if (ends.includes(one) && (other === undefined || ends.includes(other))) return true;
    return false;
  }
}

/** A test has told one of the pages to do without WebRTC. */
export function rejectsDirect(one: End, other: End): boolean {
  return one.isBlocked(other.self) || other.isBlocked(one.self);
}

function isRunning({ page, browser, isClosed }: End): boolean {
  return page.isAlive && !isClosed && !browser.isAsleep;
}

function isOnline({ browser, options }: End): boolean {
  return !browser.isOffline && options.signalingUrl !== null;
}

function isCut(one: SimBrowser, other: SimBrowser): boolean {
  return one.blocked.has(other) || other.blocked.has(one);
}
