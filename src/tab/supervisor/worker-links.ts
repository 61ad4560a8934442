import type { LinkCommand } from '../../node/contract/contract.ts';
import { relay } from '../../node/transport/port.ts';
import { WITHOUT_NODE, type LinkHost } from '../mesh/remote/remote-context.ts';

/** The node's optional capabilities, which the page announces to other tabs. */
export type LinkFeatures = Pick<LinkHost, 'comparesCopies' | 'canQuiesce'>;

interface WorkerLinksDeps {
  readonly features: LinkFeatures | undefined;
  /** If false, frames pass through the page even if the browser can transfer a data channel to the worker. */
  readonly mayTransfer: boolean;
  /** Whether each new link must be approved with `WorkerLinks.use` before the node may use it. */
  isGated(): boolean;
  hasNode(): boolean;
  createChannel(): MessageChannel;
}

/** Hands the page's connections to the worker, where they become the node's peer links. */
export class WorkerLinks {
  readonly host: LinkHost;

  constructor(
    private readonly port: MessagePort,
    private readonly deps: WorkerLinksDeps,
  ) {
    this.host = {
      ...deps.features,
      addChannel: (link, channel) => this.#addChannel(link, channel),
      addPort: (link) => (this.deps.hasNode() ? this.#addPort(link) : null),
      addLocal: (link, self, page) => this.#add({ type: 'add-local', link, self, page }),
      removeLink: (link) => this.command({ type: 'remove', link }),
      setCapabilities: (link, reads) => this.command({ type: 'reads', link, reads }),
      probeLink: (link) => this.command({ type: 'probe', link }),
    };
  }

  /** Transfers the data channel to the worker if possible. Otherwise the page relays the channel's frames. */
  #addChannel(link: string, channel: RTCDataChannel): 'worker' | 'relay' | null {
    if (!this.deps.hasNode()) return WITHOUT_NODE.addChannel(link, channel);
    if (this.deps.mayTransfer) {
      try {
        this.#add({ type: 'add', link, carrier: channel }, [channel]);
        return 'worker';
      } catch (error) {
        if (!(error instanceof DOMException && error.name === 'DataCloneError')) throw error;
      }
    }
    relay(channel, this.#addPort(link));
    return 'relay';
  }

  #addPort(link: string): MessagePort {
    const { port1, port2 } = this.deps.createChannel();
    this.#add({ type: 'add', link, carrier: port2 }, [port2]);
    return port1;
  }

  #add(command: LinkCommand & { readonly link: string }, transferred: Transferable[] = []): void {
    this.command(command, transferred);
    if (!this.deps.isGated()) this.use(command.link);
  }

  use(link: string): void {
    this.command({ type: 'use', link });
  }

  command(command: LinkCommand, transferred: Transferable[] = []): void {
    this.port.postMessage(command, transferred);
  }

  /** Sends a notification, such as a peer's goodbye, to the worker. It stays in order with the link commands. */
  hint(hint: { readonly type: string }): void {
    this.port.postMessage(hint, []);
  }

  close(): void {
    this.port.close();
  }
}
