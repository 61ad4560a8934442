import { onTestFinished } from 'vitest';
import { Mesh, type MeshOptions } from '../../src/tab/mesh/mesh.ts';
import type { MeshWeb } from '../../src/tab/webrtc/mesh-web.ts';
import type { LinkHost } from '../../src/tab/mesh/remote/remote-context.ts';
import { deriveKeys, type ClusterKeys } from '../../src/tab/net/secret.ts';
import type { SignalingState } from '../../src/tab/net/signaling-client.ts';
import { PortCarrier } from '../../src/node/transport/port.ts';
import { SteeredWeb, type SteeredConnection } from './mesh-web.ts';

/** The page with the later letter dials. */
export const pageOf = (name: string): string => name.padEnd(16, '-');
export const memberOf = (name: string): string => `member-${name}`.padEnd(16, '-');
const nameOf = (page: string): string => page.replace(/-+$/, '');

/** Ports that deliver in a microtask. Real ones do not follow the fake time. */
function createPorts(): [MessagePort, MessagePort] {
  const portTo = (other: () => MessagePort): MessagePort => {
    const postMessage = (data: unknown): void =>
      queueMicrotask(() => void other().onmessage?.({ data } as MessageEvent));
    return { postMessage, close: () => undefined } as unknown as MessagePort;
  };
  const ports: [MessagePort, MessagePort] = [portTo(() => ports[1]), portTo(() => ports[0])];
  return ports;
}

interface PageCode {
  /** The mesh of another release. */
  readonly meshClass?: typeof Mesh;
  /** True in a room. Such a page sends its greeting while a circuit is still opening. */
  readonly comparesCopies?: boolean;
}

/** A page with a mesh, and without a node. */
export class MeshPage {
  readonly mesh: Mesh;
  /** False: channels are lost on their way to the worker. */
  takesChannels = true;
  /** The links that the worker has, with what the other node reads. */
  readonly links = new Map<string, unknown>();
  /** The worker's ends of the circuits, by link, and the frames that they have received. */
  readonly carriers = new Map<string, PortCarrier>();
  readonly frames: Uint8Array[] = [];
  readonly probed: string[] = [];
  readonly greetings: string[] = [];
  readonly messages: { from: string; message: object; link: string | null }[] = [];
  readonly topics: unknown[] = [];
  readonly refused: string[] = [];
  readonly signaling: SignalingState[] = [];
  /** The peers at the last `onChange`. */
  #shown = '[]';

  constructor(
    private readonly web: SteeredWeb,
    readonly name: string,
    own: MeshWeb,
    options: MeshOptions,
    { meshClass = Mesh, comparesCopies = false }: PageCode = {},
  ) {
    const host: LinkHost = {
      comparesCopies,
      addChannel: (link) => {
        this.links.set(link, null);
        if (this.takesChannels) queueMicrotask(() => this.mesh.onLink({ type: 'taken', link }));
        return 'worker';
      },
      addPort: (link) => {
        this.links.set(link, null);
        const [ofPage, ofWorker] = createPorts();
        const carrier = new PortCarrier(ofWorker);
        carrier.onFrame = (frame) => this.frames.push(frame);
        this.carriers.set(link, carrier);
        return ofPage;
      },
      addLocal: (link) => this.links.set(link, null),
      removeLink: (link) => this.links.delete(link),
      setCapabilities: (link, reads) => this.links.set(link, reads),
      probeLink: (link) => this.probed.push(link),
    };
    this.mesh = new meshClass(own, options, host, {
      onChange: () => queueMicrotask(() => (this.#shown = JSON.stringify(this.mesh.peers()))),
      onSignaling: (state) => this.signaling.push(state),
      onConnected: (page) => this.greetings.push(`${nameOf(page)} connects`),
      onGreeted: (page, member) => this.greetings.push(`${nameOf(page)} runs ${nameOf(member)}`),
      onMessage: (page, message, link) =>
        !('isLater' in message) && this.messages.push({ from: nameOf(page), message, link }) > 0,
      onTopic: (_, { body }) => this.topics.push(body),
      onRejected: (what, reason) => this.refused.push(`${what}: ${reason}`),
    });
  }

  /** The path to each peer, or its state if there is none. Throws if the mesh has not reported a change. */
  get peers(): Record<string, string> {
    const peers = this.mesh.peers();
    const statesOf = (list: typeof peers): Record<string, string> =>
      Object.fromEntries(list.map(({ page, state, link }) => [nameOf(page), link?.path ?? state]));
    const shown = JSON.stringify(statesOf(JSON.parse(this.#shown) as typeof peers));
    if (shown !== JSON.stringify(statesOf(peers))) throw new Error(`${this.name} still shows ${shown}`);
    return statesOf(peers);
  }

  get connections(): SteeredConnection[] {
    return this.web.connections.filter(({ owner }) => owner === this.name);
  }

  /** The page is gone, with all that it has not sent yet. */
  end(): void {
    this.web.pages.get(this.name)?.kill();
  }

  linkTo(other: MeshPage): string {
    const link = this.mesh.peers().find(({ page }) => page === other.mesh.self)?.link?.id;
    if (link === undefined) throw new Error(`${this.name} has no link to ${other.name}`);
    return link;
  }

  /** This page's end of the open connection. */
  endTo(other: MeshPage): SteeredConnection {
    const end = this.connections.findLast((each) => each.other?.owner === other.name && !each.isClosed);
    if (end === undefined) throw new Error(`${this.name} has no connection to ${other.name}`);
    return end;
  }
}

type Options = Partial<MeshOptions> & {
  readonly browser?: string;
  readonly code?: PageCode;
  readonly web?: (web: MeshWeb) => Partial<MeshWeb>;
};

/** Pages of one cluster in a simulated web. */
export class MeshPages extends SteeredWeb {
  private constructor(readonly keys: ClusterKeys) {
    super();
  }

  static async create(): Promise<MeshPages> {
    return new MeshPages(await deriveKeys('A'.repeat(22)));
  }

  /** The socket of a page that is in the room. */
  socketOf(name: string) {
    return this.links.server.find(this.keys.clusterId, pageOf(name));
  }

  /** A channel on which the test listens to the pages of one browser, and speaks to them. */
  broadcastIn(browser: string): BroadcastChannel {
    return this.webOf('test', browser).openBroadcast(`tabraft/${this.keys.clusterId}/pages`);
  }

  /** Each page has a browser of its own by default. */
  open(name: string, { browser = name, web: change, code, ...options }: Options = {}): MeshPage {
    const given = this.webOf(name, browser);
    const web = { ...given, ...change?.(given) };
    const page = new MeshPage(
      this,
      name,
      web,
      {
        page: pageOf(name),
        memberId: memberOf(name),
        iceServers: [],
        signalingUrl: 'ws://signaling.test',
        reconnectMs: [250, 4000],
        ...options,
        keys: { ...(options.keys ?? this.keys), crypto: web.crypto },
      },
      code,
    );
    onTestFinished(() => page.mesh.close());
    return page;
  }
}
