import type { MemberId } from '../../core/common/ids.ts';
import type { Message } from '../../core/message.ts';
import { DataChannelCarrier } from '../transport/data-channel.ts';
import type { Carrier } from '../transport/link.ts';
import { PortCarrier } from '../transport/port.ts';
import { MemberLink } from '../transport/member-link.ts';
import type { LinkStamps } from '../transport/stamps.ts';
import type { LinkCommand, LinkEvent, LinkView, Capabilities } from '../contract/contract.ts';
import type { LocalLinks, WorkerPlatform } from '../platform/platform.ts';
import { MessageGate } from './message-gate.ts';

/**
 * Decides which links may carry messages. To decide, the guards at the two ends of a link exchange summaries of their
 * replicas. The link treats those summaries as opaque bytes.
 */
export interface LinkGuard {
  onOpen(link: string, member: MemberId, send: (summary: Uint8Array) => boolean): void;
  /** Called when this node's page has accepted the greeting of the page at the other end. */
  onGreeted(link: string): void;
  onSummary(link: string, summary: Uint8Array): void;
  /** Whether the guard has blocked the link, so that it carries summaries but no messages. */
  isApart(link: string): boolean;
  /** Called before each outgoing message. Return false to drop the message. */
  maySend(link: string): boolean;
  /** Called for each incoming message. It calls `deliver` now, later or never. */
  receive(link: string, message: Message, deliver: () => void): void;
  onClosed(link: string): void;
  close(): void;
}

export interface LinkTableHandlers<S> {
  /** `stamp` is null if the sender attached none. */
  onMessage(message: Message, stamp: S | null): void;
  /** The set of members with an open link has changed. */
  onLinks(linked: readonly MemberId[]): void;
  /** The member's page has announced its node's capabilities. */
  onCapabilities(member: MemberId, capabilities: Capabilities): void;
  /** Called when the page requests a probe of the member's link. The handler must ping the member immediately. */
  onProbe(member: MemberId): void;
  /** The typical round trip to the member. */
  roundTripMs?(member: MemberId): number;
  /** Whether any tab holds a lock or an ephemeral key. */
  hasLeases?(): boolean;
  /** Called when bulk data is queued, partly received or acknowledged. */
  onTransfer?(): void;
  onFrame?(bytes: number): void;
  onHint?(hint: unknown): void;
  onRejected(reason: string): void;
}

/**
 * How long a new link waits for the other page's fault injection rules before it is used without them. They normally
 * arrive at once, but a page that has just loaded may be busy for a second.
 */
const RULES_TIMEOUT_MS = 3000;
/** The minimum timeout of a probe. It allows for one round trip, plus a delay if the other worker is busy. */
const PROBE_TIMEOUT_MS = 1000;
const PROBE_ROUND_TRIPS = 4;
/** How many messages to keep while a link is not in use yet. More are dropped. */
const MAX_WITHHELD = 1000;

type Received<S> = readonly [Message, S | null];

/**
 * This worker's peer links, by link id and by member. A new link is not used until this node has adopted the other
 * page's fault injection rules. Otherwise, the messages of a reconnecting tab could cross a simulated partition.
 */
export class LinkTable<S = never> {
  /** The guard, which must be set before the first link opens. If null, no link is blocked. */
  guard: LinkGuard | null = null;
  readonly #sessions = new Map<string, MemberLink<S>>();
  /** Messages that arrived over links that are not in use yet. */
  readonly #withheld = new Map<string, Received<S>[]>();
  readonly #byMember = new Map<MemberId, string>();
  /** The peers' capabilities, by link id. They can arrive before the page has passed the link to this worker. */
  readonly #capabilities = new Map<string, Capabilities>();
  /** The links with an unanswered probe, each with a function that cancels the probe's timeout. */
  readonly #probed = new Map<string, () => void>();
  #lastOpenedAt = -Infinity;
  #local: LocalLinks | null = null;
  #gate: MessageGate | null = null;

  constructor(
    private readonly platform: Pick<WorkerPlatform, 'clock' | 'openLocalLinks'>,
    private readonly clusterId: string,
    private readonly self: MemberId,
    private readonly port: MessagePort,
    private readonly createStamps: () => LinkStamps<S>,
    private readonly handlers: LinkTableHandlers<S>,
  ) {
    port.onmessage = ({ data }: MessageEvent<LinkCommand>) => this.#onCommand(data);
  }

  send(message: Message, stamp: S | null): boolean {
    if (this.#gate?.isActive === true) return this.#gate.hold(message, () => this.#send(message, stamp));
    return this.#send(message, stamp);
  }

  #send(message: Message, stamp: S | null): boolean {
    const link = this.#byMember.get(message.to);
    if (link === undefined || this.guard?.maySend(link) === false) return false;
    return this.#sessions.get(link)?.send(message, stamp) === true;
  }

  /** Reselects the link for each member. Call it when the guard has blocked or unblocked links. */
  review(): void {
    for (const [member, link] of this.#byMember) if (this.#isApart(link)) this.#byMember.delete(member);
    for (const [link, { member }] of [...this.#sessions].reverse())
      if (member !== null && !this.#byMember.has(member) && !this.#isApart(link))
        this.#byMember.set(member, link);
    this.#changed();
  }

  #isApart(link: string): boolean {
    return this.guard?.isApart(link) === true;
  }

  /** The capabilities that the member has announced. Undefined if it has no link, or has not announced them yet. */
  capabilitiesOf(member: MemberId): Capabilities | undefined {
    return this.#capabilities.get(this.#byMember.get(member) ?? '');
  }

  /** The link that carries the messages to a member. */
  linkTo(member: MemberId): MemberLink<S> | undefined {
    return this.#sessions.get(this.#byMember.get(member) ?? '');
  }

  /** The number of members with an open link. */
  get openCount(): number {
    return this.#byMember.size;
  }

  /** Whether a link has yet to open, or has opened within the last `ms`. */
  hasNewLink(ms: number): boolean {
    const isOpening = [...this.#sessions.values()].some(({ member }) => member === null);
    return isOpening || this.platform.clock.now() - this.#lastOpenedAt < ms;
  }

  views(roundTripMs: (member: MemberId) => number | null): LinkView[] {
    return [...this.#sessions].map(([link, { member }]) => ({
      link,
      memberId: this.#withheld.has(link) ? null : member,
      roundTripMs: member === null ? null : roundTripMs(member),
    }));
  }

  close(): void {
    this.port.onmessage = null;
    this.guard?.close();
    for (const session of this.#sessions.values()) session.close();
    this.#local?.close();
  }

  #onCommand(command: LinkCommand): void {
    switch (command.type) {
      case 'add': {
        const { carrier } = command;
        const isPort = 'postMessage' in carrier;
        this.#open(command.link, isPort ? new PortCarrier(carrier) : new DataChannelCarrier(carrier));
        return;
      }
      case 'add-local':
        this.#local ??= this.platform.openLocalLinks(`tabraft/${this.clusterId}/frames`);
        this.#open(command.link, this.#local.connect(command.link, command.self, command.page));
        return;
      case 'use':
        this.#use(command.link);
        return;
      case 'reads':
        this.#onCapabilities(command.link, command.reads);
        return;
      case 'probe':
        this.#probe(command.link);
        return;
      case 'remove':
        this.#capabilities.delete(command.link);
        this.#sessions.get(command.link)?.close();
        return;
      case 'gate':
        this.#gate = new MessageGate(command.port);
        return;
      default:
        this.handlers.onHint?.(command);
    }
  }

  #open(link: string, carrier: Carrier): void {
    const { clusterId, self, guard } = this;
    this.#withheld.set(link, []);
    const session: MemberLink<S> = new MemberLink<S>(
      carrier,
      {
        clusterId,
        self,
        clock: this.platform.clock,
        linkCount: () => Math.max(1, this.openCount),
        totalBytesInFlight: () =>
          [...this.#sessions.values()].reduce((sum, each) => sum + each.bytesInFlight, 0),
        roundTripMs: (member) => this.handlers.roundTripMs?.(member) ?? 0,
        hasLeases: () => this.handlers.hasLeases?.() === true,
        stamps: this.createStamps(),
      },
      {
        ...(guard && { onSummary: (summary: Uint8Array) => guard.onSummary(link, summary) }),
        onOpen: (member) => {
          if (!this.#capabilities.has(link)) session.awaitGreeting(RULES_TIMEOUT_MS);
          guard?.onOpen(link, member, (summary) => session.sendSummary(summary));
          if (this.#withheld.has(link)) this.platform.clock.after(RULES_TIMEOUT_MS, () => this.#use(link));
          else this.#onOpen(link, member);
        },
        onMessage: (message, stamp) => this.#onArrival(link, message, stamp),
        onFrame: (bytes) => this.handlers.onFrame?.(bytes),
        onTransfer: () => this.handlers.onTransfer?.(),
        onTooOld: () => this.#tell(link, 'too-old'),
        onRejected: (reason) => this.handlers.onRejected(reason),
        onClose: () => this.#onClosed(link, session),
      },
    );
    this.#sessions.set(link, session);
    if (this.#capabilities.has(link)) session.onGreeted();
    this.#tell(link, 'taken');
  }

  #use(link: string): void {
    const withheld = this.#withheld.get(link);
    if (withheld === undefined) return;
    this.#withheld.delete(link);
    const member = this.#sessions.get(link)?.member ?? null;
    if (member !== null) this.#onOpen(link, member);
    for (const [message, stamp] of withheld) this.#deliver(link, message, stamp);
  }

  #onCapabilities(link: string, capabilities: Capabilities): void {
    this.#capabilities.set(link, capabilities);
    const session = this.#sessions.get(link);
    session?.onGreeted();
    const member = session?.member ?? null;
    if (member !== null) {
      if (capabilities.joins === true) session?.inviteJoining();
      this.handlers.onCapabilities(member, capabilities);
    }
    this.guard?.onGreeted(link);
  }

  #onOpen(link: string, member: MemberId): void {
    this.#lastOpenedAt = this.platform.clock.now();
    const capabilities = this.#capabilities.get(link);
    if (capabilities !== undefined) this.#onCapabilities(link, capabilities);
    if (this.#isApart(link)) return;
    // Always switch to the newest link, because any older link to this member is about to close.
    this.#byMember.set(member, link);
    this.#changed();
  }

  /**
   * Pings the link's member, and reports the link as silent on timeout. Any message counts as a response, because a
   * fault rule may drop pings.
   */
  #probe(link: string): void {
    const member = this.#sessions.get(link)?.member ?? null;
    if (member === null || this.#probed.has(link)) return;
    const report = (): void => {
      this.#probed.delete(link);
      this.#tell(link, 'silent');
    };
    const timeoutMs = Math.max(
      PROBE_TIMEOUT_MS,
      PROBE_ROUND_TRIPS * (this.handlers.roundTripMs?.(member) ?? 0),
    );
    this.#probed.set(link, this.platform.clock.after(timeoutMs, report));
    this.handlers.onProbe(member);
  }

  #endProbe(link: string): void {
    this.#probed.get(link)?.();
    this.#probed.delete(link);
  }

  #onArrival(link: string, message: Message, stamp: S | null): void {
    if (this.#gate?.isActive !== true) this.#onMessage(link, message, stamp);
    // The guard can judge a message only while its link is open.
    else
      this.#gate.hold(message, () => {
        if (this.#sessions.has(link)) this.#onMessage(link, message, stamp);
      });
  }

  #onMessage(link: string, message: Message, stamp: S | null): void {
    if (this.#probed.size > 0) this.#endProbe(link);
    const withheld = this.#withheld.get(link);
    if (withheld === undefined) this.#deliver(link, message, stamp);
    else if (withheld.length < MAX_WITHHELD) withheld.push([message, stamp]);
  }

  #deliver(link: string, message: Message, stamp: S | null): void {
    if (this.guard === null) this.handlers.onMessage(message, stamp);
    else this.guard.receive(link, message, () => this.handlers.onMessage(message, stamp));
  }

  #onClosed(link: string, { member }: MemberLink<S>): void {
    this.#sessions.delete(link);
    this.#withheld.delete(link);
    this.#capabilities.delete(link);
    this.#endProbe(link);
    this.#tell(link, 'closed');
    this.guard?.onClosed(link);
    if (member === null || this.#byMember.get(member) !== link) return;
    this.#byMember.delete(member);
    for (const [other, session] of this.#sessions) {
      if (session.member !== member || this.#isApart(other)) continue;
      this.#use(other); // The other page's rules have already arrived over the closed link.
      this.#byMember.set(member, other);
    }
    this.#changed();
  }

  #tell(link: string, type: LinkEvent['type']): void {
    const event: LinkEvent = { type, link };
    this.port.postMessage(event);
  }

  #changed(): void {
    this.handlers.onLinks([...this.#byMember.keys()]);
  }
}
