import { NO_FAULTS, type FaultView } from '../contract/contract.ts';

/**
 * Closes a page's sockets to the signaling server while the test has stopped that server. The real server keeps running,
 * because it may also serve the app, or other tests.
 */
export class SignalingSockets {
  readonly #urls = new Set<string>();
  readonly #sockets = new Set<WebSocket>();
  #view = NO_FAULTS;

  /** `fetchView` resolves once `setView` has received the faults in force. */
  constructor(
    private readonly fetchView: () => Promise<unknown>,
    private readonly onHit: (outage: string) => void,
  ) {}

  /** Intercepts `send` instead of the constructor, because a page may open a socket before the library names its URL. */
  install(): void {
    // oxlint-disable-next-line typescript/unbound-method
    const { send } = WebSocket.prototype;
    const isNew = (socket: WebSocket): boolean => this.#urls.has(socket.url) && !this.#sockets.has(socket);
    const admit = (socket: WebSocket, join: () => void): Promise<void> => this.#admit(socket, join);
    WebSocket.prototype.send = function (this: WebSocket, data): void {
      if (isNew(this)) void admit(this, () => send.call(this, data));
      else send.call(this, data);
    };
  }

  /** Records that the library uses a signaling server at this URL. */
  add(url: string | null): void {
    if (url !== null) this.#urls.add(url);
  }

  setView(view: FaultView): void {
    if (view.version >= this.#view.version) this.#view = view;
    for (const socket of this.#sockets) this.#closeInOutage(socket);
  }

  /** Holds a socket's first message until the page knows the faults, so that a reloaded page cannot slip through. */
  async #admit(socket: WebSocket, join: () => void): Promise<void> {
    this.#sockets.add(socket);
    socket.addEventListener('close', () => this.#sockets.delete(socket));
    await this.fetchView();
    this.#closeInOutage(socket);
    if (socket.readyState === socket.OPEN) join();
  }

  #closeInOutage(socket: WebSocket): void {
    for (const { id } of this.#view.outages) {
      this.onHit(id);
      socket.close();
    }
  }
}
