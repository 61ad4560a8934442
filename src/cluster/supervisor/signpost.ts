import type { LinkHost } from '../mesh/remote.ts';
import type { ClusterKeys } from '../mesh/secret.ts';
import type { PageMesh, Platform } from '../platform.ts';
import { tell } from './departure-messages.ts';
import type { NetworkOptions } from './node-handle.ts';

/** For this long after a fresh start, the successor tells tabs that come back to the old cluster. */
const LIFETIME_MS = 7 * 24 * 3_600_000;
/** A page that was told hangs up by itself. One of an earlier release does not. */
const HANG_UP_MS = 2000;

const NOTHING = (): void => undefined;
const WITHOUT_NODE: LinkHost = {
  addChannel: (_link, channel) => {
    channel.onclose = NOTHING; // Browsers may collect a channel without listeners, which closes its connection.
    return null;
  },
  ...{ addLocal: NOTHING, removeLink: NOTHING, setReads: NOTHING, probeLink: NOTHING },
};

interface SignpostDeps {
  readonly platform: Platform;
  readonly network: NetworkOptions;
  readonly app: string | null;
}

const keyOf = ({ clusterId }: ClusterKeys): string => `tabraft/${clusterId}/predecessor`;

/** Stays in the room of a cluster that was started anew, without a node, and tells each page there of the successor. */
export class Signpost {
  /** The cluster to which it points, or is about to. */
  #target: ClusterKeys | null = null;
  #mesh: PageMesh | null = null;

  constructor(private readonly deps: SignpostDeps) {}

  /** Any tab of this browser can point to the successor from now on. */
  remember(former: ClusterKeys, successor: ClusterKeys): void {
    const { browserStorage, clock } = this.deps.platform;
    browserStorage.setItem(
      keyOf(successor),
      `${former.secret} ${Math.round(clock.deviceNow() + LIFETIME_MS)}`,
    );
    this.pointTo(null);
  }

  /** Does nothing for a cluster without a predecessor. Null: this tab points nowhere. */
  pointTo(successor: ClusterKeys | null): void {
    if (successor === this.#target) return;
    this.#target = successor;
    this.#mesh?.close();
    this.#mesh = null;
    if (successor !== null) void this.#open(successor);
  }

  async #open(successor: ClusterKeys): Promise<void> {
    const { platform, network, app } = this.deps;
    const [, secret, until] =
      /^([\w-]{22}) (\d+)$/.exec(platform.browserStorage.getItem(keyOf(successor)) ?? '') ?? [];
    if (secret === undefined || Number(until) < platform.clock.deviceNow()) return;
    const keys = await platform.deriveKeys(secret, app);
    if (successor !== this.#target || this.#mesh !== null) return;
    const { signalingUrl, reconnectMs, iceServers } = network;
    const memberId = platform.createSecret();
    // The page's greeting may come before or after this side of the connection is open.
    const point = (page: string): void => {
      tell(mesh, page, { type: 'successor', secret: successor.secret });
      tell(mesh, page, { type: 'goodbye', page: mesh.self, member: memberId, lease: null });
      platform.clock.after(HANG_UP_MS, () => mesh.dismiss(page));
    };
    const mesh: PageMesh = platform.openMesh(
      { keys, memberId, signalingUrl, reconnectMs, iceServers: iceServers.list, renewer: iceServers },
      WITHOUT_NODE,
      {
        ...{ onChange: NOTHING, onSignaling: NOTHING, onRefused: NOTHING, onMessage: () => true },
        ...{ onConnected: point, onGreeted: point },
      },
    );
    this.#mesh = mesh;
  }
}
