import { whoMakesRoom } from '../../../../../signaling/protocol/fair-share.ts';
import { Budget } from '../../../../shared/base/budget.ts';
import { RELEASE } from '../../../../shared/base/release.ts';
import { OpenObjects } from '../../seam/inspection.ts';
import type { Wire } from '../network/network.ts';
import { guestIdOf, tabOf, type Grant } from '../protocol/grants.ts';
import {
  MessageStream,
  type SharedUplink,
  type StreamLimits,
  type StreamOwner,
} from '../protocol/message-stream.ts';
import {
  MAX_EARLY_CHARS,
  MAX_EARLY_REQUESTS,
  MAX_REQUEST_CHARS,
  type Hello,
  type OriginAnswer,
  type OriginQuestion,
  type RoomProblem,
  type Welcome,
} from '../protocol/messages.ts';
import { GuestSession, hangUp, type AdmittedGuest, type DismissalReason } from './session/guest-session.ts';
import { readTerms } from './session/read-terms.ts';
import {
  isOriginQuestion,
  isSupported,
  parseHello,
  parseRequest,
  type ParsedRequest,
} from './session/requests.ts';
import type { ServingMember } from './session/serving-member.ts';
import type { Sightings } from './sightings.ts';

/** The maximum number of tabs that a member serves for one guest. */
const MAX_TABS_OF_GUEST = 8;
/** The maximum number of connections awaiting admission. A new one evicts the oldest. */
const MAX_STRANGERS = 256;
/** The admission timeout, which allows time to establish a WebRTC path. */
const MAX_WAIT_TICKS = 30;
/** Rate limits per guest tab, in characters. A request is charged `REQUEST_COST` in addition to its length. */
const INPUT = { perSecond: 256 * 1024, burst: 1024 * 1024 };
const OUTPUT = { perSecond: 1024 * 1024, burst: 4 * 1024 * 1024 };

interface AdmissionDeps<V> {
  readonly sightings: Sightings<V>;
  digest(text: string): Promise<string>;
  clusterId(): string;
  origin(): string | undefined;
  /**
   * Answers another member's `OriginQuestion`. Rejects if the proof of membership is invalid, or if the origins differ
   * and this cluster has no quorum.
   */
  answer(question: OriginQuestion): Promise<OriginAnswer>;
  canServe(): boolean;
  problems(): readonly RoomProblem[];
  belongsToOtherSide(grant: Grant): boolean;
  /** Called when a connection arrives, or a session starts or ends. */
  onChange(): void;
}

/** A connection passes through these stages in order. Before `admitted`, a guest can receive only a refusal. */
type Stage<V> =
  | { readonly name: 'awaiting-hello' | 'checking' }
  | { readonly name: 'admitted'; readonly session: GuestSession<V> };

interface Stranger<V> {
  readonly stream: MessageStream;
  readonly limits: StreamLimits;
  /** The requests that followed the `hello`, buffered until the session starts. */
  readonly early: ParsedRequest[];
  stage: Stage<V>;
  waitedTicks: number;
}

/** The fields of the `welcome` that identify the room. */
type RoomFields = Pick<Welcome, 'history' | 'sighting'>;

type Verdict =
  | { readonly kind: 'invited'; readonly guest: AdmittedGuest; readonly room: RoomFields }
  | { readonly kind: 'refused'; readonly reason: DismissalReason | undefined };

/** Manages guests' connections to this member, and decides which of them get a session. */
export class GuestAdmission<V> {
  /** The sessions of admitted guests, keyed by tab id, oldest first. */
  readonly sessions = new Map<string, GuestSession<V>>();
  readonly streams = new OpenObjects<MessageStream>((stream) => !stream.isClosed);
  /** The connections without a session. The oldest is first. */
  readonly #strangers = new Set<Stranger<V>>();
  readonly #uplink: SharedUplink = { unacknowledgedBytes: 0 };

  constructor(
    private readonly member: ServingMember<V>,
    private readonly deps: AdmissionDeps<V>,
  ) {}

  get isEmpty(): boolean {
    return this.sessions.size === 0 && this.#strangers.size === 0;
  }

  onWire(wire: Wire): void {
    const { clock } = this.member.data.deps.platform;
    const limits: StreamLimits = {
      messageChars: MAX_EARLY_CHARS,
      input: new Budget(clock, INPUT.perSecond, INPUT.burst),
      output: new Budget(clock, OUTPUT.perSecond, OUTPUT.burst),
      uplink: this.#uplink,
    };
    const owner: StreamOwner = {
      onMessage: (message) => this.#onMessage(stranger, message),
      onEnd: () => this.#onEnd(stranger),
      isBusy: () => stranger.stage.name === 'admitted' && stranger.stage.session.isBusy,
    };
    const stream = this.streams.add(new MessageStream(wire, clock, owner, limits));
    const stranger: Stranger<V> = {
      stream,
      limits,
      early: [],
      stage: { name: 'awaiting-hello' },
      waitedTicks: 0,
    };

    const [oldest] = this.#strangers;
    if (oldest !== undefined && this.#strangers.size >= MAX_STRANGERS) this.#turnAway(oldest, 'full');
    this.#strangers.add(stranger);
    this.deps.onChange();
  }

  tick(): void {
    for (const stranger of this.#strangers) {
      stranger.waitedTicks += 1;
      if (stranger.waitedTicks > MAX_WAIT_TICKS) this.#turnAway(stranger);
      else stranger.stream.tick();
    }
    for (const session of this.sessions.values()) session.tick();
  }

  /**
   * Disconnects all guests. If the reason is `no-quorum`, connections that have sent nothing yet stay open, because
   * they may come from the `OriginProbe` of a restored room.
   */
  dismissAll(reason?: 'no-quorum'): void {
    for (const stranger of this.#strangers)
      if (reason === undefined || stranger.stage.name !== 'awaiting-hello') this.#turnAway(stranger, reason);
    for (const session of this.sessions.values()) session.end(reason);
  }

  /** Throws on a protocol violation, which ends the stream. */
  #onMessage(stranger: Stranger<V>, message: unknown): void {
    const { stage } = stranger;
    switch (stage.name) {
      case 'awaiting-hello':
        stranger.stage = { name: 'checking' };
        this.#onHello(stranger, message);
        return;
      case 'checking':
        this.#keepEarly(stranger, parseRequest(message));
        return;
      case 'admitted':
        stage.session.handle(parseRequest(message));
    }
  }

  #keepEarly({ early }: Stranger<V>, request: ParsedRequest): void {
    const hasEffect = request.type !== 'read' && request.type !== 'watch';
    if (hasEffect || early.length >= MAX_EARLY_REQUESTS)
      throw new Error('A guest has to wait for its welcome.');
    early.push(request);
  }

  #onEnd(stranger: Stranger<V>): void {
    if (stranger.stage.name === 'admitted') stranger.stage.session.end();
    else this.#turnAway(stranger);
  }

  #onHello(stranger: Stranger<V>, message: unknown): void {
    if (isOriginQuestion(message)) {
      // Leave the stream open after answering. The other member closes it.
      this.deps.answer(message).then(
        (answer) => stranger.stream.send(answer),
        () => this.#turnAway(stranger),
      );
      return;
    }
    if (!isSupported(message)) {
      this.#turnAway(stranger, 'version');
      return;
    }
    // `#admit` rejects if the cluster does not respond.
    this.#admit(stranger, parseHello(message)).catch(() => this.#turnAway(stranger, 'no-quorum'));
  }

  async #admit(stranger: Stranger<V>, hello: Hello): Promise<void> {
    const verdict = await this.#check(stranger.stream, hello);
    if (verdict.kind === 'refused') this.#turnAway(stranger, verdict.reason);
    else if (stranger.stream.isClosed || this.#isOutdated(verdict.guest)) this.#turnAway(stranger);
    else if (!this.#makeRoom(verdict.guest)) this.#turnAway(stranger, 'full');
    else this.#welcome(stranger, verdict.guest, verdict.room);
  }

  /** Authenticates the guest. The invitation id is the digest of `token`, and the guest id is derived from `secret`. */
  async #check(stream: MessageStream, hello: Hello): Promise<Verdict> {
    const { token, secret, tab, connection } = hello;
    const { member, deps } = this;
    if (!deps.canServe()) return { kind: 'refused', reason: 'no-quorum' };
    const [invitation, guestDigest, history, sighting] = await Promise.all([
      deps.digest(token),
      deps.digest(secret),
      deps.digest(deps.clusterId()),
      deps.sightings.issue(),
    ]);
    const claimed = { invitation, guest: guestIdOf(guestDigest) };
    const found = await member.data.withOwnTimeout((timeout) => readTerms(member, claimed, timeout));
    // That read has confirmed the quorum, so the new sighting is true, and the guest's may prove a fork.
    if (hello.sighting !== undefined) await deps.sightings.examine(hello.sighting);
    // During a fork, do not report a missing invitation as revoked, because the other side may have created it.
    if (found === 'revoked' && deps.problems().includes('forked'))
      return { kind: 'refused', reason: 'other-copy' };
    if (typeof found === 'string') return { kind: 'refused', reason: found };
    const { revision, ...current } = found;
    const grant = { ...claimed, revision };
    if (deps.belongsToOtherSide(grant)) return { kind: 'refused', reason: 'other-copy' };
    const hasPath = !stream.isClosed && (await stream.wire.admit());
    if (!hasPath) return { kind: 'refused', reason: 'no-path' };
    // Check the grant again, because it may have ended while the path was being established. If so, disconnect without
    // a reason; the guest learns it when it redials.
    if (!(await member.confirmer.confirm(grant))) return { kind: 'refused', reason: undefined };
    const guest = { ...current, grant, tab: tabOf(grant, tab), connectionNumber: connection };
    return { kind: 'invited', guest, room: { history, sighting } };
  }

  /** Whether this member already serves a later connection of the same tab. */
  #isOutdated({ tab, connectionNumber }: AdmittedGuest): boolean {
    return connectionNumber < (this.sessions.get(tab)?.connectionNumber ?? 0);
  }

  /** At capacity, evicts a guest of the invitation with the most tabs. Returns false if the new guest does not fit. */
  #makeRoom({ grant, tab }: AdmittedGuest): boolean {
    // A tab that dials again replaces its own session.
    this.sessions.get(tab)?.endAsReplaced();
    const sessions = [...this.sessions.values()];
    const ownTabs = sessions.filter((session) => session.grant.guest === grant.guest);
    if (ownTabs.length >= MAX_TABS_OF_GUEST) return false;
    if (sessions.length < this.member.limits.guestTabs) return true;
    const displaced = whoMakesRoom(sessions, (session) => session.grant.invitation, grant.invitation);
    displaced?.end('full');
    return displaced !== null;
  }

  #welcome(stranger: Stranger<V>, guest: AdmittedGuest, room: RoomFields): void {
    const { member, deps } = this;
    const { stream, limits } = stranger;
    const onEnd = (): void => {
      this.sessions.delete(guest.tab);
      deps.onChange();
    };
    const session = new GuestSession(member, guest, { stream, input: limits.input, onEnd });
    this.#strangers.delete(stranger);
    this.sessions.set(guest.tab, session);
    stranger.stage = { name: 'admitted', session };
    limits.messageChars = MAX_REQUEST_CHARS;
    const time = member.sharedClock.estimate();
    stream.send({
      type: 'welcome',
      release: RELEASE,
      terms: guest.terms,
      grantsOwnKeys: true,
      ...room,
      origin: deps.origin(),
      time,
      problems: deps.problems(),
      roundTripMs: member.data.roundTripMs,
    } satisfies Welcome);
    deps.onChange();
    try {
      // The guest made these requests before its `hello` left, and so before the linearizable read of its terms began.
      for (const request of stranger.early.splice(0)) session.handle(request, true);
    } catch {
      // The request violated the protocol.
      session.end();
    }
  }

  #turnAway(stranger: Stranger<V>, reason?: DismissalReason): void {
    this.#strangers.delete(stranger);
    hangUp(stranger.stream, reason);
  }
}
