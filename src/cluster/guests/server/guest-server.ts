import type { NodeConfig } from '../../../config/node-config.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import { GUEST_KEYS_KEY, GUESTS } from '../../../core/kv/reserved.ts';
import type { NodeNotice } from '../../../node/contract/contract.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import type { Clock } from '../../../base/clock.ts';
import {
  EXECUTOR_KEY,
  GUEST_RESPONSE,
  GUESTS_WAIT,
  REQUEST,
  RESPONSE,
  type ExecutorRecord,
  type Request,
  type Response,
} from '../../seam/action-protocol.ts';
import type { Channels } from '../../topics/channels.ts';
import { ClusterError } from '../../api/cluster-error.ts';
import type { ClusterTab } from '../../member/cluster-tab.ts';
import { Mirror } from '../../data/reads/mirror.ts';
import type { SharedClock } from '../../topics/shared-clock.ts';
import type { AppHandle } from '../../member/app-handle.ts';
import type { NetworkOptions } from '../../supervisor/node-handle.ts';
import { electionTimeoutOf } from '../../supervisor/votes.ts';
import { termsOf } from '../protocol/grants.ts';
import { TICK_MS } from '../protocol/message-stream.ts';
import type { GuestKeys, GuestNetwork } from '../network/network.ts';
import { Confirmer } from './session/confirmer.ts';
import type { ServingMember } from './session/serving-member.ts';
import { GuestAdmission } from './guest-admission.ts';
import { GuestDirectory } from './guest-directory.ts';

export interface GuestSetup {
  readonly guestNetwork?: GuestNetwork | undefined;
  readonly network: NetworkOptions;
  readonly onNotice: (notice: NodeNotice) => void;
}

/** A member that has had no quorum for this many election timeouts sends its guests away. An election takes less. */
const NO_QUORUM_TIMEOUTS = 4;

/** Serves guests while this tab's node runs and the cluster has a door. Until then, it costs nothing. */
export class GuestServer<V> implements ServingMember<V> {
  readonly data: ServingMember<V>['data'];
  readonly topics: ServingMember<V>['topics'];
  readonly confirmer: Confirmer;
  readonly roster: GuestDirectory;
  readonly #lobby: GuestAdmission<V>;
  readonly #clock: Clock;
  /** The invitations and the executor's record. */
  #mirror: Mirror | null = null;
  /** All sessions belong to one node, because the copy of the next one may be older. */
  #listening: { readonly node: unknown; readonly door: string; close(): void } | null = null;
  /** Null: no alarm is set. */
  #nextTickAt: number | null = null;
  #ticksWithoutQuorum = 0;
  #doGuestsWait = false;

  constructor(
    readonly tab: ClusterTab<AppHandle, NodeConfig, V>,
    private readonly setup: GuestSetup,
    readonly sharedClock: SharedClock,
    channels: Channels,
  ) {
    const { data, topics } = tab;
    this.data = data;
    this.topics = topics;
    this.#clock = tab.setup.platform.clock;
    this.confirmer = new Confirmer({
      read: (keys) => data.items(keys, { consistency: 'local' }),
      now: () => sharedClock.estimate(),
    });
    const lobby = (this.#lobby = new GuestAdmission(this, {
      digest: (text) => this.network.digest(text),
      clusterId: () => tab.supervisor.keys.clusterId,
      canServe: () => this.#hasQuorum && sharedClock.isSet,
      onChange: () => {
        this.roster.tell();
        this.#setAlarm();
      },
    }));
    this.roster = new GuestDirectory(this.#clock, topics, () =>
      [...lobby.sessions.values()].map(({ grant }) => grant),
    );
    channels.onMessage = (message) => {
      for (const session of lobby.sessions.values()) session.onChannel(message);
    };
    topics.on(GUEST_RESPONSE, (body: Response) => {
      if (body.error) void lobby.sessions.get(body.opening)?.send({ type: 'topic', topic: RESPONSE, body });
    });
    tab.listeners.add(() => this.#review());
    topics.greetingListeners.add((page) => {
      if (page === this.#executorPage) for (const session of lobby.sessions.values()) session.resend();
    });
  }

  get network(): GuestNetwork {
    const { guestNetwork } = this.setup;
    if (guestNetwork) return guestNetwork;
    throw new ClusterError('not-running', 'failed', 'This tab cannot serve guests.');
  }

  /** The keys of invitations, as far as this tab has them. */
  get items(): ReadonlyMap<string, ItemView> {
    return this.#mirror?.items ?? new Map();
  }

  audienceOf(channel: string): number {
    return [...this.#lobby.sessions.values()].filter(({ permit }) => permit.allows({ channel })).length;
  }

  forward(request: Request): void {
    const page = this.#executorPage;
    this.#doGuestsWait ||= request.wantsResponse;
    if (page !== undefined) this.topics.deliver(page, REQUEST, request);
  }

  get #executorPage(): string | undefined {
    const record = this.items.get(EXECUTOR_KEY);
    return record && (JSON.parse(record.value) as ExecutorRecord).page;
  }

  get #hasQuorum(): boolean {
    return this.tab.supervisor.run?.status?.hasQuorum === true;
  }

  #review(): void {
    const { run } = this.tab.supervisor;
    const { node } = this.data.calls;
    const hasGuestKeys = node !== null && run?.status?.hasGuestKeys === true && this.setup.guestNetwork !== undefined;
    if (hasGuestKeys)
      this.#mirror ??= new Mirror(
        this.data,
        { prefix: GUESTS, also: [{ key: EXECUTOR_KEY }] },
        { onMessage: (hasChanged) => this.#onMirror(hasChanged), onEnd: () => (this.#mirror = null) },
      );
    const door = hasGuestKeys && !run.hasDeparted ? this.items.get(GUEST_KEYS_KEY)?.value : undefined;
    if (this.#listening && (this.#listening.node !== node || this.#listening.door !== door)) {
      this.#listening.close();
      this.#listening = null;
      this.#lobby.dismissAll();
      this.#nextTickAt = null;
    }
    if (door !== undefined) this.#listening ??= { node, door, close: this.#listen(JSON.parse(door) as GuestKeys) };
  }

  #listen(door: GuestKeys): () => void {
    const warn = (error: unknown): void =>
      this.setup.onNotice({ level: 'warning', text: `This tab cannot serve guests: ${messageOf(error)}` });
    try {
      const options = { ...this.setup.network, app: this.tab.setup.app ?? '' };
      const listener = this.network.listen(door, options, (wire) => this.#lobby.onWire(wire), warn);
      return () => listener.close();
    } catch (error) {
      warn(error);
      return () => undefined;
    }
  }

  #onMirror(hasChanged: boolean): undefined {
    if (hasChanged) {
      this.#review();
      this.#confirmDoubtful();
    }
    if (this.#nextTickAt !== null && this.#clock.now() >= this.#nextTickAt - TICK_MS / 10) this.#tick();
    else if (this.#nextTickAt !== null) this.#setAlarm();
  }

  /** The mirror may be behind the read that has admitted a guest, so the session asks the node. */
  #confirmDoubtful(): void {
    const now = this.sharedClock.estimate();
    for (const session of this.#lobby.sessions.values())
      if (termsOf(session.grant, (key) => this.items.get(key), now) === null) void session.confirm();
  }

  /** The worker keeps the time, because a browser delays the timers of a hidden page. */
  #setAlarm(): void {
    this.#nextTickAt ??= this.#clock.now() + TICK_MS;
    this.#mirror?.watch.ask(Math.max(0, this.#nextTickAt - this.#clock.now()));
  }

  #tick(): void {
    const { topics } = this;
    this.#nextTickAt = null;
    this.#ticksWithoutQuorum = this.#hasQuorum ? 0 : this.#ticksWithoutQuorum + 1;
    const patienceMs = NO_QUORUM_TIMEOUTS * electionTimeoutOf(this.tab.supervisor.run?.status ?? null);
    if (this.#ticksWithoutQuorum * TICK_MS >= patienceMs) this.#lobby.dismissAll('no-quorum');
    this.#lobby.tick();
    this.#confirmDoubtful();
    if (this.#doGuestsWait && topics.page !== null) {
      topics.broadcast(GUESTS_WAIT, null);
      topics.deliver(topics.page, GUESTS_WAIT, null);
    }
    this.#doGuestsWait = false;
    if (!this.roster.tell() || !this.#lobby.isEmpty) this.#setAlarm();
    else this.#ticksWithoutQuorum = 0;
  }
}
