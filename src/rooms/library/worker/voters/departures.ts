import type { MemberId } from '../../../../core/common/ids.ts';
import { allMembers, electorates, findMember, isVoter } from '../../../../core/raft/configuration.ts';
import { configurationInForce, configurationUpTo, ownKind, type Raft } from '../../../../core/raft/state.ts';
import type { DepartureIntent, VotingPolicy } from '../../../../core/session/voting.ts';
import { Absences } from './absences.ts';
import { EndedLeases } from './ended-leases.ts';
import { HandOver } from './hand-over.ts';
import { HandOverTimeout } from './hand-over-timeout.ts';
import { Keepers } from './keepers.ts';
import { Roster } from './roster.ts';
import { VotePlacer, type PlacerDeps } from './vote-placer.ts';
import type { Pinger } from '../../../../node/round-trips/pinger.ts';
import { writeRoundTripMs } from '../../../../node/round-trips/round-trips.ts';
import type { Request } from '../../../../node/session/session.ts';
import type { NodeNotice } from '../../../../node/contract/contract.ts';
import type { DepartureHint, VotingStatus, LeaveResult } from '../../contract/room-contract.ts';
import type { OwnHistory } from '../copies/own-history.ts';
import type { StoredCopies } from '../copies/stored-copies.ts';
import type { WorkerPlatform } from '../../../../node/platform/platform.ts';
import type { Replica } from '../../../../node/replica/replica.ts';
import { Siblings } from './siblings.ts';

/** The status rounds the round-trip time down to this step, so that it does not change with each measurement. */
const ROUND_TRIP_STEP_MS = 250;

interface DeparturesDeps {
  readonly platform: WorkerPlatform;
  readonly clusterId: string;
  readonly copies: StoredCopies;
  readonly history: OwnHistory;
  readonly core: Replica;
  readonly pinger: Pinger;
  readonly admission: PlacerDeps['admission'];
  onChange(): void;
  onNotice?(notice: NodeNotice): void;
}

/** The worker's side of keeping a cluster working while its tabs open and close (docs/decisions/membership.md). */
export class Departures {
  /** Incremented on each change of `status` that the page must act on at once. */
  version = 0;
  readonly keepers: Keepers;
  readonly absences: Absences;
  readonly #roster: Roster;
  readonly #placer: VotePlacer;
  readonly #handOver: HandOver;
  readonly #leases: EndedLeases;
  readonly #siblings: Siblings;
  readonly #request: Request = (...given) => this.deps.core.driver.request(...given);
  #handOverTimeout: HandOverTimeout | null = null;
  #settledIndex = 0;
  #roundTripMs = 0;

  constructor(private readonly deps: DeparturesDeps) {
    const { platform, core, pinger, admission } = deps;
    const { clock } = platform;
    this.#roster = new Roster(core.raft.id, clock);
    const common = { ...core, clock, pinger, request: this.#request, roster: this.#roster };
    this.keepers = new Keepers(common);
    this.absences = new Absences({ ...common, clusterId: deps.clusterId });
    const parts = { ...common, admission, keepers: this.keepers, policy: () => this.#policy };
    this.#placer = new VotePlacer(parts);
    this.#handOver = new HandOver(parts, this.#placer, {
      stopped: () => this.#siblings.stopped,
      lock: () => this.#siblings.lockCorrupt(),
    });
    this.#leases = new EndedLeases(parts);
    this.#siblings = new Siblings({
      ...deps,
      ...core,
      absences: this.absences,
      onChange: () => this.#changed(),
    });
  }

  /** True if votes may have to move at any moment, so that the room must not become idle. */
  get isBusy(): boolean {
    return this.#placer.isFlaky || this.#handOverTimeout !== null || this.#placer.hasStep;
  }

  get checkedCopies(): readonly string[] {
    return this.#handOver.checkedCopies.filter((id) => this.#siblings.locked.includes(id));
  }

  get divergedSiblings(): Siblings['parted'] {
    return this.#siblings.parted;
  }

  /**
   * Returns the round-trip time of writes. While the link to the leader has no measurement yet, the result never falls
   * below the previous one, so that the default timeouts derived from it do not become too short.
   */
  #measureRoundTrip(): number {
    const { core, pinger } = this.deps;
    const { raft } = core;
    const { leader, id } = raft;
    const isUnmeasured = leader !== null && leader !== id && pinger.roundTripMs(leader) === null;
    this.#roundTripMs = Math.max(writeRoundTripMs(raft, pinger), isUnmeasured ? this.#roundTripMs : 0);
    return this.#roundTripMs;
  }

  get #policy(): VotingPolicy {
    const { machine, raft } = this.deps.core;
    return machine.voting ?? { quorum: 'fixed', voters: raft.options.targetVoters };
  }

  onHint(hint: DepartureHint): void {
    const { raft, driver } = this.deps.core;
    const member = hint.member as MemberId;
    const isOfVoter = (id: MemberId): boolean => isVoter(configurationInForce(raft).configuration, id);
    if (hint.type === 'presence') {
      const isNew = this.#roster.onAnnouncement(member, hint.page, hint.presence);
      if (isNew && member !== raft.id && raft.leader === null && isOfVoter(member)) driver.hurry(null);
      // The sender shares this browser, so list the stored members again. A tab that opened and closed unnoticed may
      // have added one.
      if (member !== raft.id && hint.presence.stored.includes(raft.id)) this.#siblings.refresh();
    } else if (hint.type === 'disconnected') {
      this.#roster.onDisconnected(member, hint.page);
    } else {
      if (this.#roster.onGoodbye(member, hint.page) && member === raft.leader) driver.hurry(member);
      // Release the closed tab's lease only if this node is a voter or shares that tab's browser. This limits
      // duplicates, because each release appends a log entry.
      if (hint.lease !== null && (hint.isLocal || isOfVoter(raft.id))) this.#leases.add(hint.lease);
      if (hint.isLocal) this.#siblings.refresh();
    }
    this.#placer.review();
    this.absences.review();
    this.#changed();
  }

  onLinks(linked: readonly MemberId[]): void {
    const { configuration } = configurationInForce(this.deps.core.raft);
    this.#roster.onLinks(linked, (id) => findMember(configuration, id) !== null);
    this.#siblings.refresh();
  }

  onTurn(): void {
    const { raft } = this.deps.core;
    const { index } = configurationInForce(raft);
    if (index !== this.#settledIndex && index <= raft.commitIndex) {
      this.#settledIndex = index;
      this.version += 1;
      this.absences.review();
      if (this.#siblings.list?.closed.length !== 0) this.#siblings.refresh();
    }
    this.#siblings.onTurn();
    this.#placer.onTurn();
    this.#leases.onTurn();
    this.absences.onTurn();
  }

  /** Hands over this member's vote. The page must already have announced the same intent to the other tabs. */
  async handOver(
    intent: Exclude<DepartureIntent, 'stay'>,
    timeoutMs: number,
    idleMs = timeoutMs,
  ): Promise<LeaveResult | null> {
    const { list } = this.#siblings;
    const presence = { stored: [], closed: [], ...list, wish: intent, ageMs: 0 };
    this.onHint({ type: 'presence', member: this.deps.core.raft.id, page: '', presence });
    const deps = { clock: this.deps.platform.clock, raft: this.deps.core.raft, request: this.#request };
    this.#handOverTimeout = new HandOverTimeout(deps, timeoutMs, idleMs);
    const { deadline } = this.#handOverTimeout;
    try {
      if (intent === 'leave') return await this.#handOver.leave(deadline);
      await this.#handOver.yield(deadline);
      return null;
    } finally {
      this.#handOverTimeout = null;
    }
  }

  /** Reports a transfer's progress. Returns true if a handover is waiting for it. */
  onProgress(member: MemberId, since: number): boolean {
    this.#handOver.onProgress(member);
    return this.#handOverTimeout?.onProgress(member, since) === true;
  }

  status(): VotingStatus {
    const { raft, driver } = this.deps.core;
    const { index, configuration } = configurationInForce(raft);
    const isSettled = index <= raft.commitIndex && configuration.outgoing === null;
    const committed = configurationUpTo(raft, raft.commitIndex).configuration;
    const roundTripMs = this.#measureRoundTrip();
    const keepers = this.keepers.list();
    return {
      policy: this.#policy,
      ...(keepers.length > 0 && { keepers }),
      ...(!this.absences.isEmpty && { hasAbsentBrowsers: true }),
      electorates: electorates(configuration),
      isSettled,
      ...(!isSettled && { formerVoters: electorates(committed).at(-1) ?? [] }),
      lastTerm: raft.log.lastTerm,
      idleIndex: driver.idleIndex,
      ballot: ballotOf(raft, keepers),
      electionTimeoutMs: raft.election.timeoutRange[0] * raft.options.tickMs,
      roundTripMs: roundTripMs - (roundTripMs % ROUND_TRIP_STEP_MS),
      origin: originOf(raft),
      siblings: this.#siblings.list,
      left: allMembers(configuration).flatMap(({ id }) => (this.#roster.closedForMs(id) === null ? [] : id)),
      ending: allMembers(configuration).flatMap(({ id }) =>
        (this.#roster.intentOf(id) ?? 'stay') === 'stay' ? [] : id,
      ),
    };
  }

  close(): void {
    this.#siblings.close();
  }

  #changed(): void {
    this.version += 1;
    this.deps.onChange();
  }
}

/**
 * Returns the position at which a successor room's log began, or null if it is unknown. Only the room's first snapshot
 * has that position. It is recognized by its last entry: a configuration in which only the creator has been assigned a
 * name.
 */
function originOf({ snapshot }: Raft): VotingStatus['origin'] {
  const { index, term = 0, configurationIndex, configuration } = snapshot?.metadata ?? {};
  const isFirst = index !== undefined && index === configurationIndex && configuration?.namesAssigned === 1;
  return isFirst ? { lastTerm: term, lastIndex: index } : null;
}

/**
 * Returns the sets of voters that can elect a leader. If this node is a voter, they come from its newest configuration,
 * with which it would campaign. Otherwise the committed configuration is included too, because the voters may not have
 * received the newest one.
 */
function ballotOf(raft: Raft, keepers: readonly MemberId[]): VotingStatus['ballot'] {
  const known = new Set([configurationInForce(raft)]);
  const committed = configurationUpTo(raft, raft.commitIndex);
  if (ownKind(raft) !== 'voter' && committed.index > 0) known.add(committed);
  return [...known].flatMap(({ configuration }) =>
    electorates(configuration).map((ids) =>
      ids.map((id) => ({
        id,
        name: findMember(configuration, id)?.name ?? '',
        ...(keepers.includes(id) && { isKeeper: true }),
      })),
    ),
  );
}
