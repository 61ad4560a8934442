import type { Clock } from '../../../../shared/base/clock.ts';
import { messageOf } from '../../../../core/common/error-text.ts';
import { newestOf, type DatedTerms } from '../../contract/invitation-updates.ts';
import {
  GUEST_KEYS_KEY,
  keyPairIn,
  GUEST_STATE,
  ORIGIN_KEY,
  restoreTimeOf,
  REVOKED_PREFIX,
} from '../../contract/room-keys.ts';
import type { NodeNotice } from '../../../../node/contract/contract.ts';
import { byKey, type ItemView } from '../../../../node/contract/item-view.ts';
import { ClusterError } from '../../../../tab/api/cluster-error.ts';
import { Mirror } from '../../data/views/mirror.ts';
import type { Source } from '../../data/transactions/write-overlay.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';
import { KnownRevocations } from '../../member/known-revocations.ts';
import type { RoomTab } from '../../member/room-tab.ts';
import type { PageLimits } from '../../contract/page-limits.ts';
import type { MemberInspection } from '../../seam/inspection.ts';
import type { InvitationAt } from '../../seam/seam.ts';
import type { GuestsDiagnosis } from '../../status/diagnosis.ts';
import type { PageNetworkOptions } from '../../../../tab/supervisor/connections.ts';
import type { OperationCalls } from '../../../../tab/supervisor/operation-calls.ts';
import { electionTimeoutOf } from '../../common/votes.ts';
import type { Channels } from '../../topics/channels.ts';
import type { SharedClock } from '../../topics/shared-clock.ts';
import type { Topics } from '../../../../tab/supervisor/topics.ts';
import type { GuestKeys, GuestNetwork, GuestNetworkOptions, WireListener } from '../network/network.ts';
import {
  invitationIn,
  invitationKeyOf,
  invitationOfKey,
  isCurrent,
  isInvitation,
  keysOfGrant,
  tabOf,
  termsOf,
  type Grant,
  type SessionGrant,
} from '../protocol/grants.ts';
import { TICK_MS, type MessageStream } from '../protocol/message-stream.ts';
import {
  PROBLEMS_TOPIC,
  SIGHTING_TOPIC,
  type OriginAnswer,
  type OriginQuestion,
  type RoomProblem,
} from '../protocol/messages.ts';
import { Permit } from '../protocol/rights.ts';
import { CallRouter } from './call-router.ts';
import { ChannelGate } from './channel-gate.ts';
import { ExpiryIndex } from './expiry-index.ts';
import { GuestAdmission } from './guest-admission.ts';
import { GuestDirectory } from './guest-directory.ts';
import { invitationsIn } from './invitation-list.ts';
import { LeftoverCollector } from './leftovers.ts';
import { OriginProbe, proofOf } from './origin-probe.ts';
import { Confirmer } from './session/confirmer.ts';
import type { GuestSession } from './session/guest-session.ts';
import type { ServingMember } from './session/serving-member.ts';
import { Sightings } from './sightings.ts';

export interface GuestServerSetup {
  readonly app: string;
  /** The network on which to listen for guests. If absent, this tab cannot serve guests. */
  readonly guestNetwork?: GuestNetwork | undefined;
  readonly network: PageNetworkOptions;
  readonly onNotice: (notice: NodeNotice) => void;
}

/**
 * A member disconnects its guests after this many election timeouts without a quorum. A normal election finishes
 * sooner, so it does not disconnect them.
 */
const NO_QUORUM_TIMEOUTS = 4;
/** A wake-up message from the worker still triggers a tick if it arrives this much too early by the page's clock. */
const ALARM_TOLERANCE_MS = TICK_MS / 10;
/**
 * The topic on which a voter broadcasts every time that its `OriginProbe` finds a fork. Gossip is not used, because it
 * reports only changes, which members that join later would miss.
 */
const OTHER_ORIGIN_TOPIC = 'other-origin';

interface Listening {
  /** The node that serves the current sessions. They end if it is replaced, because the new replica may be older. */
  readonly node: OperationCalls;
  /** The stored `GuestKeys`. */
  readonly keys: string;
  /** The listener, or null if it could not be started. */
  readonly listener: WireListener | null;
}

/**
 * Serves guests while this tab's node is running. It stays inactive until the cluster's first invitation is created.
 */
export class GuestServer<V> implements ServingMember<V> {
  readonly data: SharedData<V>;
  readonly limits: PageLimits;
  readonly topics: Topics;
  readonly confirmer: Confirmer;
  readonly directory: GuestDirectory;
  readonly calls: CallRouter<V>;
  readonly channelGate: ChannelGate;
  /** The invitations in order of expiry. The index is replaced whenever the mirror is reopened. */
  expiries = new ExpiryIndex();
  readonly #admission: GuestAdmission<V>;
  readonly #sightings: Sightings<V>;
  readonly #leftovers: LeftoverCollector<V>;
  readonly #clock: Clock;
  /** An in-page copy of the guest keys and the invitations. Null if the cluster has none, or is closed. */
  #mirror: Mirror | null = null;
  #revocations: KnownRevocations | null = null;
  #listening: Listening | null = null;
  /**
   * Looks for other clusters that accept the same guest links. Null unless this tab is a voter in a restored cluster
   * that has a quorum.
   */
  #probe: OriginProbe | null = null;
  /** The monotonic time of the next tick, or null if none is scheduled because no guest is connected. */
  #nextTickAt: number | null = null;
  #ticksWithoutQuorum = 0;
  #problems: readonly RoomProblem[] = [];

  constructor(
    readonly tab: RoomTab<V>,
    private readonly setup: GuestServerSetup,
    readonly sharedClock: SharedClock,
    channels: Channels,
  ) {
    const { data, topics } = tab;
    this.data = data;
    this.limits = tab.setup.platform.limits;
    this.topics = topics;
    this.#clock = tab.setup.platform.clock;
    this.confirmer = new Confirmer({
      read: (keys) => data.items(keys, { consistency: 'local' }),
      now: () => sharedClock.latest(),
    });
    this.#sightings = new Sightings({ tab, sharedClock, digest: (text) => this.network.digest(text) });
    this.#admission = new GuestAdmission(this, {
      sightings: this.#sightings,
      digest: (text) => this.network.digest(text),
      clusterId: () => tab.supervisor.keys.clusterId,
      origin: () => this.#origin,
      answer: (question) => this.#answer(question),
      canServe: () => this.#hasQuorum && sharedClock.isSet,
      problems: () => this.#problems,
      belongsToOtherSide: (grant) => this.#belongsToOtherSide(grant),
      onChange: () => {
        this.directory.onOwnChange();
        this.#setAlarm();
      },
    });
    this.directory = new GuestDirectory(this.#clock, topics, () =>
      this.#sessions.map(({ grant: { invitation, guest }, tab }) => ({ invitation, guest, tab })),
    );
    this.calls = new CallRouter(topics, this.#admission.sessions);
    const isLeader = (): boolean => tab.supervisor.run?.status?.role === 'leader';
    this.#leftovers = new LeftoverCollector(data, isLeader, this.limits.sweptKeys);
    this.channelGate = this.#connectChannels(channels);
    topics.on(OTHER_ORIGIN_TOPIC, () => this.#onOtherOrigin());
    tab.listeners.add(() => this.#review());
  }

  get network(): GuestNetwork {
    const { guestNetwork } = this.setup;
    if (guestNetwork === undefined)
      throw new ClusterError('not-running', 'failed', 'This tab cannot serve guests.');
    return guestNetwork;
  }

  /** The mirrored items under `GUEST_STATE`. They may lag behind the replica, and are empty without a mirror. */
  get items(): ReadonlyMap<string, ItemView> {
    return this.#mirror?.items ?? new Map();
  }

  /** Records revocations and updates of the tab's room in this browser. See `KnownRevocations.add`. */
  remember(keys: readonly string[], updates: readonly DatedTerms[]): Promise<void> {
    const { clusterId } = this.tab.supervisor.keys;
    if (this.#revocations?.clusterId !== clusterId)
      this.#revocations = new KnownRevocations(this.tab.setup.platform, clusterId);
    return this.#revocations.add({ keys, updates, restoredAt: restoreTimeOf(this.items) });
  }

  isGranted(grant: SessionGrant): boolean {
    return isCurrent(grant, this.items, this.sharedClock.estimate());
  }

  audienceOf(channel: string): number {
    return this.#sessions.filter(({ permit }) => permit.allows({ channel })).length;
  }

  /** Reads a grant for the action executor. The guest may be connected to another member. */
  async readGrant(grant: Grant, source: Source): Promise<InvitationAt> {
    const found = await Promise.all(keysOfGrant(grant).map((key) => source.item(key)));
    const items = byKey(found.filter((item) => item !== undefined));
    return (now, action) => {
      const terms = termsOf(grant, items, now);
      if (terms === null) return null;
      const isAllowed = action === undefined || new Permit(terms, tabOf(grant, '')).allows({ action });
      return isAllowed ? { id: terms.id, label: terms.label } : null;
    };
  }

  /** Updates the room's problems, and sends them to all guests if they have changed. */
  setProblems(problems: readonly RoomProblem[]): void {
    if (problems.join() === this.#problems.join()) return;
    this.#problems = problems;
    for (const session of this.#sessions)
      void session.send({ type: 'topic', topic: PROBLEMS_TOPIC, body: problems });
  }

  diagnose(): GuestsDiagnosis {
    const invitations = invitationsIn(this, [...this.items.values()]);
    return {
      invitations: invitations.length,
      connected: invitations.flatMap(({ guests }) => guests),
      servedTabs: this.#admission.sessions.size,
    };
  }

  inspect(): Pick<MemberInspection<MessageStream>, 'streams' | 'servedTabs'> {
    return {
      streams: this.#admission.streams,
      servedTabs: () =>
        this.#sessions.map(({ grant, connection }) => ({ ...grant, path: connection.stream.wire.path })),
    };
  }

  #connectChannels(channels: Channels): ChannelGate {
    const { sessions } = this.#admission;
    const gate = new ChannelGate({
      clock: this.#clock,
      clusterId: () => this.tab.supervisor.keys.clusterId,
      requestRevision: (revision) => this.#mirror?.watch.reach(revision),
      forward: (packet) => {
        for (const session of sessions.values()) session.channels.toGuest(packet);
      },
    });
    channels.grantsRevision = () => gate.grantsRevision();
    channels.onPacket = (packet) => {
      if (sessions.size > 0) gate.add(packet);
    };
    return gate;
  }

  #belongsToOtherSide({ invitation }: Grant): boolean {
    const revision = this.items.get(invitationKeyOf(invitation))?.createdRevision ?? 0;
    return this.tab.supervisor.run?.survivors?.forks.sendsGuestsOn(revision) === true;
  }

  get #sessions(): GuestSession<V>[] {
    return [...this.#admission.sessions.values()];
  }

  get #origin(): string | undefined {
    return this.items.get(ORIGIN_KEY)?.value;
  }

  /** The keys with which this tab listens for guests, or null if it is not listening. */
  get #keys(): GuestKeys | null {
    return this.#listening?.listener ? (JSON.parse(this.#listening.keys) as GuestKeys) : null;
  }

  get #networkOptions(): GuestNetworkOptions {
    return { ...this.setup.network, app: this.setup.app };
  }

  get #hasQuorum(): boolean {
    return this.tab.supervisor.run?.status?.hasQuorum === true;
  }

  /** Starts, restarts or stops listening for guests when the node or the guest keys change. */
  #review(): void {
    const { run } = this.tab.supervisor;
    const { node } = this.data.calls;
    if (node === null || run?.status?.hasGuestKeys !== true || this.setup.guestNetwork === undefined) {
      this.#stopListening();
      return;
    }
    this.#mirror ??= this.#openMirror();
    this.#leftovers.review();
    const storedKeys = this.items.get(GUEST_KEYS_KEY);
    const keys = storedKeys && keyPairIn(storedKeys.value);
    if (keys === undefined || run.hasDeparted) {
      this.#stopListening();
    } else if (this.#listening?.node !== node || this.#listening.keys !== keys) {
      this.#stopListening();
      this.#listening = { node, keys, listener: this.#listen(JSON.parse(keys) as GuestKeys) };
    }
    if (this.#hasQuorum && ['leader', 'follower'].includes(run.status.role))
      this.#probe ??= this.#startProbe();
    else this.#stopProbe();
  }

  #startProbe(): OriginProbe | null {
    const origin = this.#origin;
    const keys = this.#keys;
    if (origin === undefined || keys === null) return null;
    return new OriginProbe({
      clock: this.#clock,
      origin,
      proof: proofOf(this.network, keys),
      search: (onChange) => this.network.search(keys.address, this.#networkOptions, onChange),
      onFork: () => {
        this.topics.broadcast(OTHER_ORIGIN_TOPIC, null);
        this.#onOtherOrigin();
      },
    });
  }

  /** Reports that a cluster with a different origin id (`ORIGIN_KEY`) has a quorum and accepts the same guest links. */
  #onOtherOrigin(): void {
    this.tab.supervisor.run?.survivors?.forks.onOtherOrigin();
  }

  #stopProbe(): void {
    this.#probe?.close();
    this.#probe = null;
  }

  async #answer({ origin, proof }: OriginQuestion): Promise<OriginAnswer> {
    const { data } = this;
    const keys = this.#keys;
    if (keys === null || proof !== (await proofOf(this.network, keys)))
      throw new Error('The proof is wrong.');
    if (origin === this.#origin) return { type: 'origin', isSame: true };
    if (!this.#hasQuorum) {
      // This cluster has no quorum, so there is no fork yet. Record the other cluster anyway, so that `startAnew()`
      // does not cause a fork.
      this.#onOtherOrigin();
      throw new Error('This cluster serves no guests now.');
    }
    // Verify the quorum with a linearizable read, because the status still shows one for a moment after it is lost.
    await data.withOwnTimeout((timeout) => data.items([ORIGIN_KEY], { timeout }, 'apart'));
    this.#onOtherOrigin();
    return { type: 'origin', isSame: false };
  }

  #openMirror(): Mirror {
    const onEnd = (): void => {
      this.#mirror = null;
    };
    this.expiries = new ExpiryIndex();
    const mirror: Mirror = new Mirror(
      this.data,
      // Without a majority, this member must still tell guests why it cannot serve them.
      { prefix: GUEST_STATE, standing: 'unconfirmed' },
      { onMessage: (hasChanged) => this.#onMirror(mirror, hasChanged), onEnd },
    );
    return mirror;
  }

  #listen(keys: GuestKeys): WireListener | null {
    const warn = (error: unknown): void =>
      this.setup.onNotice({ level: 'warning', text: `This tab cannot serve guests: ${messageOf(error)}` });
    try {
      return this.network.listen(keys, this.#networkOptions, (wire) => this.#admission.onWire(wire), warn);
    } catch (error) {
      warn(error);
      return null;
    }
  }

  #stopListening(): void {
    if (this.#listening === null) return;
    this.#listening.listener?.close();
    this.#listening = null;
    this.#stopProbe();
    this.#admission.dismissAll();
    this.#nextTickAt = null;
  }

  /** Handles a mirror message, and runs a tick if one is due. `#setAlarm` requests messages for that purpose. */
  #onMirror(mirror: Mirror, hasChanged: boolean): undefined {
    this.channelGate.onMirror(mirror.revision, hasChanged);
    if (hasChanged) {
      this.#rememberChanges(mirror);
      this.expiries.update(mirror);
      this.#leftovers.onChange(mirror);
      this.#review();
      this.#confirmDoubtfulGrants();
    }
    if (this.#nextTickAt === null) return;
    if (this.#clock.now() >= this.#nextTickAt - ALARM_TOLERANCE_MS) this.#tick();
    else this.#setAlarm();
  }

  #rememberChanges(mirror: Mirror): void {
    const keys = revocationsIn(mirror);
    const written = [...mirror.changed.keys()].flatMap((key) => mirror.items.get(key) ?? []);
    const updates = newestOf(written.filter(isInvitation).map(invitationIn));
    // The first message also carries over the hints of earlier releases.
    if (mirror.wasReplaced || keys.length > 0 || updates.length > 0) void this.remember(keys, updates);
  }

  /**
   * Rechecks each session whose grant is invalid in the mirror. The session ends only if the node's replica agrees,
   * because the mirror may not yet contain a new invitation.
   */
  #confirmDoubtfulGrants(): void {
    for (const session of this.#sessions) if (!this.isGranted(session.grant)) void session.confirmGrant();
  }

  /**
   * Schedules the next tick by asking the worker for a delayed mirror message. A page timer is not used, because
   * browsers throttle timers in hidden pages.
   */
  #setAlarm(): void {
    const now = this.#clock.now();
    this.#nextTickAt ??= now + TICK_MS;
    this.#mirror?.watch.ask(Math.max(0, this.#nextTickAt - now));
  }

  #tick(): void {
    this.#nextTickAt = null;
    this.#ticksWithoutQuorum = this.#hasQuorum ? 0 : this.#ticksWithoutQuorum + 1;
    const timeoutMs = NO_QUORUM_TIMEOUTS * electionTimeoutOf(this.tab.supervisor.run?.status ?? null);
    if (this.#ticksWithoutQuorum * TICK_MS >= timeoutMs) this.#admission.dismissAll('no-quorum');
    for (const session of this.#sessions)
      if (this.#belongsToOtherSide(session.grant)) session.end('other-copy');
    this.#admission.tick();
    // Check grants on every tick, because an invitation's expiry changes no key and so triggers no mirror message.
    this.#confirmDoubtfulGrants();
    this.calls.tick();
    this.#sightings.renew((body) => {
      for (const session of this.#sessions) session.sendLossy({ type: 'topic', topic: SIGHTING_TOPIC, body });
    });
    const needsTick = this.directory.announce() === 'postponed' || !this.#admission.isEmpty;
    if (needsTick) this.#setAlarm();
    else this.#ticksWithoutQuorum = 0;
  }
}

/**
 * Returns the keys of the revocations and guest removals in the mirror's last message. If that message replaced the
 * whole state, only a tombstone proves that a missing invitation was revoked, because the state may come from another
 * history.
 */
function revocationsIn({ changed, items, wasReplaced }: Mirror): string[] {
  return [...changed.keys()].flatMap((key) => {
    if (!items.has(key)) return isInvitation({ key }) && !wasReplaced ? key : [];
    if (key.startsWith(REVOKED_PREFIX)) return invitationKeyOf(key.slice(REVOKED_PREFIX.length));
    return invitationOfKey(key) !== null && !isInvitation({ key }) ? key : [];
  });
}
