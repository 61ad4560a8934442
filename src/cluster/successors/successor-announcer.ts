import { WITHOUT_NODE } from '../mesh/remote/remote-context.ts';
import type { ClusterKeys } from '../net/secret.ts';
import type { PageMesh, Platform } from '../supervisor/platform.ts';
import { parseDeparture, tell, type DepartureMessage } from '../supervisor/departure-messages.ts';
import type { PageNetworkOptions } from '../supervisor/node-handle.ts';
import { Lineage } from './lineage.ts';

/** A redirected page disconnects by itself. A page of an earlier release does not. */
const HANG_UP_MS = 2000;
/** A tab redirects the tabs of at most this many predecessors. */
const MAX_PREDECESSORS = 3;

const NOTHING = (): void => undefined;

interface SuccessorAnnouncerDeps {
  readonly platform: Platform;
  readonly network: PageNetworkOptions;
  readonly app: string | null;
}

interface RoomNotice {
  /** The secret of the cluster whose pages are redirected. */
  readonly room: string;
  messageFor(room: ClusterKeys): DepartureMessage;
  onMessage?(message: DepartureMessage): void;
  /** The notice for a further room, which is known only from this one. */
  next?(room: ClusterKeys): RoomNotice | null;
}

/** Tells the tabs of a cluster's predecessor and of its fork that this cluster has a quorum (docs/decisions/0030). */
export class SuccessorAnnouncer {
  readonly #inPredecessor: RoomAnnouncer;
  readonly #inFork: RoomAnnouncer;

  /** `onFork`: a predecessor turns out to have a second successor. */
  constructor(
    private readonly deps: SuccessorAnnouncerDeps,
    private readonly onFork: (twin: string) => void,
  ) {
    this.#inPredecessor = new RoomAnnouncer(deps);
    this.#inFork = new RoomAnnouncer(deps);
  }

  /** `keys` are those of this tab's cluster. Null: this tab redirects no page. */
  update(keys: ClusterKeys | null): void {
    const lineage = keys && new Lineage(this.deps.platform, keys.clusterId);
    const predecessor = lineage?.predecessor;
    const fork = lineage?.isForked === true ? lineage.fork : null;
    this.#inPredecessor.show(
      keys && predecessor ? this.#noticeOf(keys.secret, [predecessor, keys.secret]) : null,
    );
    this.#inFork.show(
      fork && { room: fork.secret, messageFor: () => ({ type: 'fork', isOver: false, twin: null }) },
    );
  }

  /** `chain` has the secrets of the clusters from the redirected one to this one. */
  #noticeOf(secret: string, chain: readonly [string, string, ...string[]]): RoomNotice {
    const { platform } = this.deps;
    const [room, itsSuccessor] = chain;
    return {
      room,
      messageFor: ({ clusterId }) => {
        const base = new Lineage(platform, clusterId).baseOf(itsSuccessor);
        return { type: 'successor', secret, base, isLive: true };
      },
      onMessage: (message) => {
        if (message.type === 'successor' && message.isLive && message.secret !== secret)
          this.onFork(message.secret);
      },
      next: ({ clusterId }) => {
        const { predecessor } = new Lineage(platform, clusterId);
        const isEnd = predecessor === null || chain.includes(predecessor) || chain.length > MAX_PREDECESSORS;
        return isEnd ? null : this.#noticeOf(secret, [predecessor, ...chain]);
      },
    };
  }
}

/** Stays in the signaling room of another cluster, without a node, and sends one message to each page there. */
class RoomAnnouncer {
  #notice: RoomNotice | null = null;
  #mesh: PageMesh | null = null;
  #next: RoomAnnouncer | null = null;

  constructor(private readonly deps: SuccessorAnnouncerDeps) {}

  show(notice: RoomNotice | null): void {
    if (notice?.room === this.#notice?.room) return;
    this.#notice = notice;
    this.#mesh?.close();
    this.#mesh = null;
    this.#next?.show(null);
    if (notice !== null) void this.#open(notice);
  }

  async #open(notice: RoomNotice): Promise<void> {
    const { platform, network, app } = this.deps;
    const keys = await platform.deriveKeys(notice.room, app);
    if (notice !== this.#notice) return;
    const { signalingUrl, reconnectMs, iceServers, relay } = network;
    const memberId = platform.createSecret();
    // The page's greeting may come before or after this side of the connection is open.
    const greet = (page: string): void => {
      tell(mesh, page, notice.messageFor(keys));
      tell(mesh, page, { type: 'goodbye', page: mesh.self, member: memberId, lease: null });
      platform.clock.after(HANG_UP_MS, () => mesh.dismiss(page));
    };
    const mesh: PageMesh = platform.openMesh(
      { keys, memberId, signalingUrl, reconnectMs, relay, iceServers: iceServers.list, renewer: iceServers },
      WITHOUT_NODE,
      {
        onChange: NOTHING,
        onSignaling: NOTHING,
        onRejected: NOTHING,
        onConnected: greet,
        onGreeted: greet,
        onMessage: (_page, value) => {
          const message = parseDeparture(value);
          if (typeof message === 'object') notice.onMessage?.(message);
          return true;
        },
      },
    );
    this.#mesh = mesh;
    (this.#next ??= new RoomAnnouncer(this.deps)).show(notice.next?.(keys) ?? null);
  }
}
