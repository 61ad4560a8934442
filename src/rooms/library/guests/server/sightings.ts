import type { RoomTab } from '../../member/room-tab.ts';
import type { SharedClock } from '../../topics/shared-clock.ts';
import type { Sighting } from '../protocol/messages.ts';

/** The minimum interval at which connected guests get a new sighting. */
const RENEWAL_MS = 10_000;
/** The room's history id, the cluster time, and the signature of both. */
const TOKEN = /^([\w-]{22})\.(\d{1,15})\.[\w-]{22}$/;

interface SightingDeps<V> {
  readonly tab: RoomTab<V>;
  readonly sharedClock: SharedClock;
  digest(text: string): Promise<string>;
}

/**
 * Issues this room's sightings, and examines those that guests bring from related rooms. This reveals a fork whose two
 * sides are never open at the same time (docs/decisions/recovery.md).
 *
 * A sighting is safe to accept from a guest: only members can create one, it holds no secret, and it changes only the
 * advisory report. It does not describe data, so it may report a side without writes of its own, and it misses the
 * writes that a recovery from an older copy loses.
 */
export class Sightings<V> {
  /** The history ids of related rooms, keyed by their secrets. */
  readonly #histories = new Map<string, Promise<string>>();
  #renewed = { at: -Infinity, index: 0 };

  constructor(private readonly deps: SightingDeps<V>) {}

  /** Creates a sighting with the current time. Give it to a guest only once the room is known to have a quorum. */
  async issue(): Promise<Sighting> {
    const { tab, sharedClock } = this.deps;
    const { keys } = tab.supervisor;
    const time = Math.floor(sharedClock.estimate());
    return {
      token: await this.#sign(await this.#historyOf(keys), time),
      replaced: [],
    };
  }

  /** Passes a new sighting to `send` if one is due. An idle room sends none, so its guests write nothing to disk. */
  renew(send: (sighting: Sighting) => void): void {
    const { setup, supervisor } = this.deps.tab;
    const status = supervisor.run?.status;
    const at = setup.platform.clock.now();
    if (status?.hasQuorum !== true || status.appliedIndex === this.#renewed.index) return;
    if (at - this.#renewed.at < RENEWAL_MS) return;
    this.#renewed = { at, index: status.appliedIndex };
    void this.issue().then(send);
  }

  /**
   * Reports a fork if a guest's token proves that a related room is in use. Call this only once this room is known to
   * have a quorum. A forged or malformed token is ignored.
   */
  async examine(token: string): Promise<void> {
    const { tab, sharedClock } = this.deps;
    const { keys, run } = tab.supervisor;
    const [, history, digits] = TOKEN.exec(token) ?? [];
    const time = Number(digits);
    if (run === null || history === undefined || history === (await this.#historyOf(keys))) return;
    if (token !== (await this.#sign(history, time))) return;
    // A room that tabs have left for this one is a side of a fork only if it was seen after they left.
    for (const { secret, agoMs } of run.lineage.moves)
      if (history === (await this.#historyOf({ secret })) && sharedClock.estimate() - time >= agoMs) return;
    run.survivors?.forks.onSighting(time);
  }

  /**
   * Signs with the secret of the original room, which the members of all its successors know, and no guest does.
   *
   * The signature is a SHA-256 hash, truncated to 128 bits. The guests' private key would not do, because backups can
   * contain it.
   */
  async #sign(history: string, time: number): Promise<string> {
    const { keys, run } = this.deps.tab.supervisor;
    const { secret } = run?.lineage.ancestors()[0] ?? keys;
    const claim = `${history}.${time}`;
    return `${claim}.${await this.deps.digest(`tabraft 1 sighting ${secret} ${claim}`)}`;
  }

  /** Returns the id by which a room's guests know it (`Welcome.history`). */
  #historyOf({ secret }: { readonly secret: string }): Promise<string> {
    const { platform, app } = this.deps.tab.setup;
    const history =
      this.#histories.get(secret) ??
      platform.deriveKeys(secret, app).then(({ clusterId }) => this.deps.digest(clusterId));
    this.#histories.set(secret, history);
    return history;
  }
}
