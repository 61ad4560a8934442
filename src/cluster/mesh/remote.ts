import { createId } from '../../runtime/base64url.ts';
import type { Capabilities } from '../../node/contract.ts';
import { hasWebRtc } from '../browser/needs.ts';
import { Connection, type AddChannel } from './connection.ts';
import { ControlSender } from './control-sender.ts';
import type { LocalNetwork } from './local-network.ts';
import {
  FIRST_READS,
  OWN_READS,
  parseControl,
  READS,
  type ControlMessage,
  type Readable,
  type SignalMessage,
} from './messages.ts';
import { PartJoiner } from './parts.ts';

/** Runs the consensus links: this page's worker. */
export interface LinkHost {
  readonly addChannel: AddChannel;
  addLocal(link: string, self: string, page: string): void;
  removeLink(link: string): void;
  /** The page at the other end has said what its node reads. */
  setReads(link: string, reads: Capabilities): void;
  /** Asks the member at the other end for an answer. If nothing comes soon, the worker reports the link as silent. */
  probeLink(link: string): void;
}

/** What the worker reports about a link. */
export type LinkState = 'taken' | 'closed' | 'silent';

export interface RemoteContext {
  /** This page's id. The page with the larger id dials the other one. */
  readonly self: string;
  readonly memberId: string;
  readonly iceServers: RTCIceServer[];
  readonly host: LinkHost;
  readonly local: LocalNetwork;
  /**
   * How a signal can reach `page`. `tabs`: through another tab, which may turn out to have no connection to `page`.
   * `pending`: the signaling server has not answered yet, the STUN and TURN servers are being renewed, or this page is
   * busy with other connections.
   */
  signalPath(page: string): 'server' | 'tabs' | 'pending' | 'none';
  /** Whether this page must be connected to that one. */
  needs(page: string): boolean;
  sendSignal(page: string, message: SignalMessage): void;
  /** `link` belongs to the connection that carried the message. */
  onControl(page: string, message: Exclude<ControlMessage, { type: 'part' }>, link: string): void;
  /** A message that is not about connections. */
  onOther(page: string, message: object, link: string): void;
  /** A control message that does not parse. */
  onRefused(page: string): void;
  /** A control message that the page cannot take. */
  onUnsent(reason: string): void;
  /** This browser refuses to create a connection. */
  onUnable(reason: string): void;
  onConnected(page: string): void;
  /** The network may have changed: a path gets no answers. */
  onDisturbed(): void;
  /** No connection to the page is open, and no attempt at one is under way. */
  onLost(page: string): void;
  onChange(): void;
}

/** The pause before the next attempt. It doubles with each failure. */
const REDIAL_MS = { first: 500, most: 10_000 };
/** How long the side that does not dial waits before it asks to be dialled. */
const PATIENCE_MS = 2000;
/** How often WebRTC is tried while a local link replaces it. */
const UPGRADE_MS = 15_000;
/** A request to dial that arrives this soon after an attempt started has crossed it on the way. */
const CROSSING_MS = 1000;
/** So soon after a change of network, a browser may still offer the old address. Then the next attempt succeeds. */
const STALE_NETWORK_MS = 2000;
/** If the worker has not received a channel after this time, the channel was lost in the transfer. */
const TAKEN_TIMEOUT_MS = 10_000;
/** An attempt that takes longer than this does not keep others waiting. */
const BUSY_MS = 3000;
/** How often to check whether a path is still pending. */
const PENDING_MS = 200;

/** Another tab's page and the path to it: a WebRTC connection, or a link within this browser. */
export class Remote {
  memberId: string | null = null;
  /** The page has announced itself within this browser. */
  isLocal = false;
  /** Whether the browser lets this page connect in the local network. Null: this has not mattered. */
  permission: PermissionState | null = null;
  /** Open. */
  #connection: Connection | null = null;
  /** Replaces the open connection, if there is one, as soon as it is open itself. */
  #attempt: Connection | null = null;
  /** The link that was open when this device changed its network. */
  #movedLink: string | null = null;
  /** The last link that the worker reported as silent. */
  #silentLink: string | null = null;
  #localLink: { readonly link: string; readonly unwatch: () => void } | null = null;
  readonly #sender: ControlSender;
  #joiner = new PartJoiner();
  #failures = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** When this page last asked the other one to dial (`performance.now`). */
  #askedAt = Number.NEGATIVE_INFINITY;
  #takenTimer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  constructor(
    readonly page: string,
    private readonly context: RemoteContext,
  ) {
    this.#sender = new ControlSender((reason) => context.onUnsent(reason));
  }

  get isConnected(): boolean {
    return this.#connection !== null || this.#localLink !== null;
  }

  /** How many attempts to connect have failed in a row. */
  get failures(): number {
    return this.#failures;
  }

  get hasFailed(): boolean {
    return !this.isConnected && this.#failures > 0;
  }

  /**
   * The open connection seems dead: the member is silent, and ICE gets no answers or this device has changed its
   * network. One sign alone is not enough. ICE answers for a busy or frozen tab, and a short loss of packets disturbs
   * ICE.
   */
  get isDoubted(): boolean {
    const { link = null, isDisturbed = false } = this.#connection ?? {};
    return link !== null && link === this.#silentLink && (isDisturbed || link === this.#movedLink);
  }

  /** The link that consensus uses, and how its frames travel. */
  get link(): { id: string; channel: 'worker' | 'relay' | 'local' } | null {
    const { link, channel = null } = this.#connection ?? {};
    if (link !== undefined && channel !== null) return { id: link, channel };
    return this.#localLink === null ? null : { id: this.#localLink.link, channel: 'local' };
  }

  /** A connection is being set up. */
  get isTrying(): boolean {
    const startedAt = this.#attempt?.startedAt ?? this.#askedAt;
    return !this.isConnected && performance.now() - startedAt < BUSY_MS;
  }

  /** There is no connection, and this page does nothing to get one. */
  get isIdle(): boolean {
    return !this.isConnected && this.#attempt === null && this.#timer === undefined;
  }

  get #dials(): boolean {
    return this.context.self > this.page;
  }

  /**
   * The page has appeared, perhaps again. Earlier attempts may not have reached it, so the backoff starts over.
   * `isWaiting`: the other page dials only if it is asked to.
   */
  reach(delayMs = 0, isWaiting = false): void {
    this.#failures = 0;
    this.#plan(this.#dials || this.isDoubted || isWaiting ? delayMs : PATIENCE_MS);
  }

  /** Ends the connection, because both pages do without it. */
  hangUp(): void {
    this.#connection?.close();
    const { link } = this.#localLink ?? {};
    if (link === undefined) return;
    this.#hangUpLocal();
    this.context.onLost(this.page);
    this.context.onChange();
  }

  /** The message is plain data with a `type`. False: it was not sent. */
  send(message: object): boolean {
    const text = JSON.stringify(message);
    if (this.#connection !== null) return this.#sender.send(this.#connection, text);
    if (this.#localLink === null) return false;
    this.context.local.sendControl(this.page, this.#localLink.link, text);
    return true;
  }

  /** Whether the page understands a message type that old releases do not know. */
  reads(type: Readable): boolean {
    return this.#sender.reads(type);
  }

  onSignal(message: SignalMessage): void {
    if (!hasWebRtc()) return;
    if (message.type === 'dial-me') {
      // The other side has no connection, even if this side still sees one.
      if (this.#dials && !this.#hasJustStarted) this.#connect(true, createId());
      return;
    }
    const { attempt, data } = message;
    const isKnown = [this.#attempt?.link, this.#connection?.link].includes(attempt);
    if (!isKnown && !this.#dials && data.type === 'offer') this.#connect(false, attempt);
    if (attempt === this.#attempt?.link) this.#attempt.signal(data);
    else if (attempt === this.#connection?.link) this.#connection.signal(data);
  }

  /** This device may have changed its network. ICE notices a dead path only after five seconds. */
  onOnline(): void {
    if (this.#connection === null) return;
    this.#movedLink = this.#connection.link;
    this.#onDisturbed(this.#connection.link, true);
  }

  /** Takes over a connection that was set up without signaling, and has just opened. */
  adopt(connection: Connection): void {
    this.#own(connection);
    this.#onOpen(connection);
  }

  onLocalOpen(link: string): void {
    if (this.#localLink?.link === link || this.#connection !== null) return;
    this.#dropLocal();
    const unwatch = this.context.local.onGone(this.page, () => this.onLocalClose(link));
    this.#localLink = { link, unwatch };
    this.context.host.addLocal(link, this.context.self, this.page);
    this.#greet();
  }

  onLocalControl(link: string, text: string): void {
    if (link === this.#localLink?.link) this.#onControl(text, link);
  }

  onLocalClose(link: string): void {
    if (link !== this.#localLink?.link) return;
    this.#dropLocal();
    this.context.onLost(this.page);
    this.context.onChange();
  }

  /** Handles the worker's report about any link. A connection is useless once the worker has closed its link. */
  onLink(link: string, state: LinkState): void {
    const connection = [this.#connection, this.#attempt].find((each) => each?.link === link) ?? null;
    switch (state) {
      case 'taken':
        if (connection !== null) connection.isTaken = true;
        return;
      case 'closed':
        if (connection === this.#connection) connection?.close();
        if (link === this.#localLink?.link) this.#hangUpLocal();
        return;
      case 'silent':
        this.#silentLink = link;
        if (!this.isDoubted || this.#hasJustStarted) return;
        this.#failures = 0;
        this.#try(); // a browser delays the timers of hidden pages
        this.#plan(STALE_NETWORK_MS);
    }
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#takenTimer);
    this.#hangUpLocal();
    this.#attempt?.close();
    this.#connection?.close();
  }

  /** The newest connection or attempt is so young that a sign of trouble is probably about the one before. */
  get #hasJustStarted(): boolean {
    const newest = this.#attempt ?? this.#connection;
    return newest !== null && performance.now() - newest.startedAt < CROSSING_MS;
  }

  #plan(delayMs: number): void {
    if (this.#isClosed) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#try(), delayMs);
  }

  #try(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (!this.context.needs(this.page)) return;
    if (this.#connection !== null && !this.isDoubted) return;
    // The other side dials already. While this side still has a connection, the attempt may be older than the trouble.
    if (this.#connection === null && this.#attempt !== null && !this.#dials) return;
    const path = this.context.signalPath(this.page);
    if (path === 'pending') {
      this.#plan(PENDING_MS);
      return;
    }
    if (path !== 'server') this.#goLocal();
    if (path !== 'none' && this.#dials) {
      this.#connect(true, createId());
    } else {
      if (path !== 'none') {
        this.#askedAt = performance.now();
        this.context.sendSignal(this.page, { type: 'dial-me' });
      }
      this.#failures += 1;
      this.#plan(this.#pauseMs());
      if (!this.isConnected) this.context.onChange();
    }
  }

  #pauseMs(): number {
    if (this.#localLink !== null) return UPGRADE_MS;
    const first = this.#dials ? REDIAL_MS.first : PATIENCE_MS;
    return Math.min(first * 2 ** this.#failures, REDIAL_MS.most);
  }

  #connect(initiator: boolean, link: string): void {
    const former = this.#attempt;
    this.#attempt = null;
    former?.close();
    const { iceServers, host } = this.context;
    const connection = new Connection({ link, initiator, iceServers, addChannel: host.addChannel });
    this.#attempt = connection;
    connection.onOpen = () => this.#onOpen(connection);
    this.#own(connection);
    this.context.onChange();
  }

  #own(connection: Connection): void {
    const { link } = connection;
    connection.onSignal = (data) =>
      this.context.sendSignal(this.page, { type: 'signal', attempt: link, data });
    connection.onControl = (text) => this.#onControl(text, link);
    connection.onDisturbed = (isDisturbed) => this.#onDisturbed(link, isDisturbed);
    connection.onPermission = (state) => this.#onPermission(state);
    connection.onUnable = (reason) => this.context.onUnable(reason);
    connection.onClose = () => this.#onClose(connection);
  }

  #onOpen(connection: Connection): void {
    const replaced = [this.#connection, this.#attempt];
    this.#connection = connection;
    this.#attempt = null;
    this.permission = null;
    for (const each of replaced) if (each !== connection) each?.close();
    this.#failures = 0;
    this.#hangUpLocal();
    clearTimeout(this.#takenTimer);
    this.#takenTimer = setTimeout(() => {
      if (connection !== this.#connection || connection.channel === null || connection.isTaken) return;
      this.#failures += 1;
      connection.close();
      this.#goLocal();
    }, TAKEN_TIMEOUT_MS);
    this.#sender.onOpen();
    this.#joiner = new PartJoiner();
    this.#greet();
  }

  #onPermission(state: PermissionState): void {
    this.permission = state;
    if (state !== 'granted') this.#goLocal();
    this.context.onChange();
  }

  #onDisturbed(link: string, isDisturbed: boolean): void {
    this.#silentLink = null;
    if (!isDisturbed) {
      this.#movedLink = null;
      return;
    }
    this.context.host.probeLink(link);
    this.context.onDisturbed();
  }

  #onClose(connection: Connection): void {
    this.context.host.removeLink(connection.link);
    if (connection === this.#attempt) {
      this.#attempt = null;
      this.#failures += 1;
      this.#goLocal();
    } else if (connection === this.#connection) {
      this.#connection = null;
    } else return; // another one has replaced it
    if (this.#attempt === null) {
      this.#plan(this.#pauseMs());
      if (!this.isConnected && !this.#isClosed) this.context.onLost(this.page);
    }
    this.context.onChange();
  }

  /**
   * Opens a link within this browser, because WebRTC or its signals may find no path. Only the dialling side opens
   * it.
   */
  #goLocal(): void {
    if (this.isLocal && this.#dials && !this.isConnected && !this.#isClosed)
      this.context.local.openLink(this.page, createId());
  }

  #hangUpLocal(): void {
    if (this.#localLink !== null) this.context.local.closeLink(this.page, this.#localLink.link);
    this.#dropLocal();
  }

  #dropLocal(): void {
    if (this.#localLink === null) return;
    const { link, unwatch } = this.#localLink;
    this.#localLink = null;
    unwatch();
    this.context.host.removeLink(link);
  }

  #greet(): void {
    this.send({ type: 'hello', memberId: this.context.memberId, reads: READS, node: OWN_READS });
    this.context.onConnected(this.page);
    this.context.onChange();
  }

  #onControl(text: string, link: string): void {
    const parsed = parseControl(text);
    if (parsed === null) {
      this.context.onRefused(this.page);
      return;
    }
    if (parsed.kind === 'other') {
      this.context.onOther(this.page, parsed.message, link);
      return;
    }
    const { message } = parsed;
    if (message.type === 'part') {
      const whole = this.#joiner.add(message);
      if (whole === 'too-long') this.context.onRefused(this.page);
      else if (whole !== null) this.#onControl(whole.text, link);
      return;
    }
    if (message.type === 'hello') {
      this.memberId = message.memberId;
      this.context.host.setReads(link, message.node ?? FIRST_READS);
      this.#sender.onGreeted(this.#connection, message.reads ?? []);
    }
    this.context.onControl(this.page, message, link);
  }
}
