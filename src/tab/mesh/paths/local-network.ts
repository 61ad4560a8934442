import type { Web } from '../../net/web.ts';
import { parseLocal, type LocalMessage } from '../messages/messages.ts';

export interface LocalHandlers {
  /** Called when another page of this cluster in this browser has announced itself. */
  onHere(page: string): void;
  /** Called when the other page has opened this link, or has accepted it. */
  onOpen(page: string, link: string): void;
  onControl(page: string, link: string, text: string): void;
  onClose(page: string, link: string): void;
  onRejected(): void;
}

/**
 * Connects the pages of one cluster within one browser, without a network. It carries control messages where WebRTC
 * finds no path. The workers have a separate channel for consensus traffic.
 *
 * Each page holds a Web Lock named after itself for as long as it lives. Another page that is granted this lock knows
 * that the page is gone, even after a crash. A frozen page keeps its lock.
 *
 * Only this channel shows that two pages share a browser. A stored browser id would allow forgery and tracking.
 */
export class LocalNetwork {
  readonly #channel: BroadcastChannel;
  readonly #release = new AbortController();

  constructor(
    private readonly web: Web,
    clusterId: string,
    private readonly self: string,
    private readonly handlers: LocalHandlers,
  ) {
    this.#channel = web.openBroadcast(`tabraft/${clusterId}/pages`);
    this.#channel.onmessage = ({ data }) => this.#onMessage(data);
    this.#holdLock().catch(ignoreAbort);
  }

  openLink(page: string, link: string): void {
    this.#post({ type: 'open', from: this.self, to: page, link });
  }

  sendControl(page: string, link: string, text: string): void {
    this.#post({ type: 'control', from: this.self, to: page, link, text });
  }

  closeLink(page: string, link: string): void {
    this.#post({ type: 'close', from: this.self, to: page, link });
  }

  /** Calls back when the page is gone. */
  onGone(page: string, callback: () => void): void {
    this.web.withLock(lockName(page), this.#release.signal, () => callback()).catch(ignoreAbort);
  }

  close(): void {
    this.#channel.close();
    this.#release.abort();
  }

  async #holdLock(): Promise<void> {
    await this.web.withLock(lockName(this.self), undefined, () => {
      if (this.#release.signal.aborted) return undefined;
      // Announce this page only once it holds its lock. Otherwise another page could acquire the lock first, and
      // conclude that this page is gone.
      this.#post({ type: 'here', from: this.self, to: null });
      return new Promise<void>((resolve) => {
        this.#release.signal.addEventListener('abort', () => resolve());
      });
    });
  }

  #onMessage(data: unknown): void {
    // Skip messages for other tabs, because the channel broadcasts to every tab of this browser.
    if (isForOther(data, this.self)) return;
    const message = parseLocal(data);
    if (message === null) {
      this.handlers.onRejected();
      return;
    }
    const { from } = message;
    if (from === this.self) return;
    switch (message.type) {
      case 'here':
        // Reply first: the handler may open a link, and the other page accepts links only from pages that it knows.
        if (message.to === null) this.#post({ type: 'here', from: this.self, to: from });
        this.handlers.onHere(from);
        return;
      case 'open':
        this.#post({ type: 'accept', from: this.self, to: from, link: message.link });
        this.handlers.onOpen(from, message.link);
        return;
      case 'accept':
        this.handlers.onOpen(from, message.link);
        return;
      case 'control':
        this.handlers.onControl(from, message.link, message.text);
        return;
      case 'close':
        this.handlers.onClose(from, message.link);
        return;
    }
  }

  #post(message: LocalMessage): void {
    if (!this.#release.signal.aborted) this.#channel.postMessage(message);
  }
}

/**
 * Ignores the `AbortError` of a cancelled lock request. WebKit also aborts all requests when the page enters the
 * back/forward cache.
 */
function ignoreAbort(error: unknown): void {
  if (!(error instanceof DOMException && error.name === 'AbortError')) throw error;
}

function lockName(page: string): string {
  return `tabraft/page/${page}`;
}

function isForOther(data: unknown, self: string): boolean {
  return typeof data === 'object' && data !== null && 'to' in data && data.to !== null && data.to !== self;
}
