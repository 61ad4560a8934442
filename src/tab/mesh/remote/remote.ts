import { backoffMs } from '../../../shared/base/backoff.ts';
import { createId } from '../../../shared/base/base64url.ts';
import { Circuit, isOpening } from '../paths/circuit.ts';
import { Connection } from '../../webrtc/connection.ts';
import { ControlChannel } from './control-channel.ts';
import { iceProblemOf, type IceProblem, type IceReport } from '../../webrtc/ice-report.ts';
import { LocalPath } from '../paths/local-path.ts';
import type { SignalMessage, TopicMessage } from '../messages/messages.ts';
import type { LinkChannel, Path, PathKind } from '../../net/path.ts';
import type { LinkState, RemoteContext } from './remote-context.ts';

/** The pause before the next attempt. It doubles with each failure. */
const REDIAL_MS = { first: 500, most: 10_000 };
/** How long the page with the smaller id waits for the other page to connect before it sends a `dial-me` request. */
const DIAL_REQUEST_MS = 2000;
/** How long to wait for WebRTC before using the relay, if the cluster's data is large. */
const HEAD_START_MS = 1200;
/** The delay between WebRTC attempts while a fallback (a circuit or a local path) is in use. */
const UPGRADE_MS = 15_000;
/** How long a fallback stays open after WebRTC has replaced it. The nodes move to the new link meanwhile. */
const OVERLAP_MS = 2000;
/**
 * A `dial-me` request is ignored for this long after a connection attempt starts, because it was probably sent before
 * the attempt reached the peer.
 */
const CROSSING_MS = 1000;
/**
 * How long to wait before repeating a request for a local path. A missing answer is nearly always just late, because the
 * browser is busy. Each repeat would replace the path, and add to the messages that all its tabs must read.
 */
const LOCAL_REQUEST_MS = 15_000;
/**
 * The delay before a second attempt after a network change. Until then, the browser may still offer its old address.
 */
const STALE_NETWORK_MS = 2000;
/**
 * How long the worker may take to confirm that it has received a data channel. After that, the channel is presumed lost
 * and the connection is closed. If the connection replaces a fallback, `OVERLAP_MS` applies instead.
 */
const TAKEN_TIMEOUT_MS = 10_000;
/**
 * After this long, an attempt no longer counts towards the limit on concurrent attempts. It has gathered its ICE
 * candidates by then.
 */
const BUSY_MS = 3000;
/** The retry interval while `signalPath` returns `pending`. */
const PENDING_MS = 200;

const TOO_OLD = 'another tab runs a release of tabraft before 2.0.0, and cannot connect; reload that tab';

type Timer = 'dial' | 'fallback' | 'answer' | 'overlap' | 'taken';

/**
 * Manages the connection to one other page (docs/decisions/network.md). It first opens a *fallback*: a local path
 * within one browser, or else a circuit. WebRTC replaces the fallback once it connects. A fallback never replaces a
 * working WebRTC connection.
 */
export class Remote {
  /** True if the other page is known to be in the same browser as this one. */
  isLocal = false;
  /** The browser's local network permission. Null if it has not affected this connection. */
  permission: PermissionState | null = null;
  /** The open path that is currently in use. */
  #path: Path | null = null;
  /** A fallback that `#path` has replaced, and that has not closed yet. */
  #replaced: Path | null = null;
  /** The WebRTC connection that is being set up. It replaces `#path` when it opens. */
  #attempt: Connection | null = null;
  /** The newest circuit. It is either still opening, or the same object as `#path` or `#replaced`. */
  #circuit: Circuit | null = null;
  /** Identifies the newest circuit. Only that circuit may send, because payloads carry no circuit id. */
  #circuitNumber = 0;
  /** The link that was open when this device changed its network. */
  #movedLink: string | null = null;
  /** The last link that the worker reported as silent. */
  #silentLink: string | null = null;
  /** The ICE diagnostics of the last failed attempt. */
  #failedIce: IceReport | null = null;
  readonly #control: ControlChannel;
  #failures = 0;
  /** How many circuits this page has tried to open since a path last opened. It determines the retry backoff. */
  #fallbacks = 0;
  /** True if the most recently opened path was a circuit or a local path, rather than WebRTC. */
  #hasFallenBack = false;
  /** When this page last asked the other one to dial. */
  #askedAt = Number.NEGATIVE_INFINITY;
  /** When this page last asked the other one to open a local path. */
  #askedLocallyAt = Number.NEGATIVE_INFINITY;
  /** The `startedAt` time of the last WebRTC offer that this page answered, on the other page's clock. */
  #offeredAt = Number.NEGATIVE_INFINITY;
  /** When this page learned of the other one. */
  readonly #metAt: number;
  readonly #timers = new Map<Timer, () => void>();
  #isClosed = false;

  constructor(
    readonly page: string,
    private readonly context: RemoteContext,
  ) {
    this.#control = new ControlChannel(page, context, () => this.#refuse());
    this.#metAt = context.web.clock.now();
  }

  /** The member that the other page runs, or null until its greeting arrives. */
  get memberId(): string | null {
    return this.#control.memberId;
  }

  get isConnected(): boolean {
    return this.#path !== null;
  }

  /** How many attempts at WebRTC have failed in a row. */
  get failures(): number {
    return this.#failures;
  }

  get hasFailed(): boolean {
    return this.isTooOld || (!this.isConnected && this.#failures > 0);
  }

  /**
   * True while a new path is likely to open: during the first attempt at WebRTC or at a circuit, or while a connection
   * is being replaced after either device has changed its network. Silence alone may mean that the other device sleeps.
   */
  get expectsPath(): boolean {
    if (this.isTooOld) return false;
    if (!this.isConnected) return this.#failures === 0 || (this.#circuit !== null && this.#fallbacks <= 1);
    if (this.#connection === null || this.#attempt === null) return false;
    // If this page has no doubt, the other page has asked for the replacement.
    return !this.isDoubted || this.#connection.link === this.#movedLink;
  }

  /** True if the other page or its node has shown an unsupported release. No path to it opens again. */
  get isTooOld(): boolean {
    return this.#control.isTooOld;
  }

  /**
   * Whether the open connection seems dead: the member is silent, and either ICE gets no responses or this device has
   * changed networks. Neither sign suffices alone: a busy or frozen tab is silent while ICE still responds, and brief
   * packet loss disturbs ICE. The page then dials a new connection, because simple-peer offers no ICE restart.
   */
  get isDoubted(): boolean {
    const { link = null, isDisturbed = false } = this.#connection ?? {};
    return link !== null && link === this.#silentLink && (isDisturbed || link === this.#movedLink);
  }

  /** The link that consensus uses, and how its frames travel. */
  get link(): { id: string; channel: LinkChannel; path: PathKind } | null {
    const path = this.#path;
    return path?.channel ? { id: path.link, channel: path.channel, path: path.kind } : null;
  }

  /**
   * The ICE diagnostics, with the likely cause if WebRTC is not connected. Null until an attempt has opened, has failed
   * or has run for `BUSY_MS`.
   */
  get ice(): (IceReport & { readonly problem: IceProblem | null }) | null {
    if (this.#connection !== null) return { ...this.#connection.ice, problem: null };
    const attempt = this.#attempt;
    const report =
      this.#failedIce ?? (attempt && !this.#isYounger(attempt.startedAt, BUSY_MS) ? attempt.ice : null);
    return report && { ...report, problem: iceProblemOf(report, this.permission, this.context.iceServers) };
  }

  /** True if a WebRTC attempt was started or requested within the last `BUSY_MS`, and has not connected yet. */
  get isTrying(): boolean {
    return this.#connection === null && this.#isYounger(this.#attempt?.startedAt ?? this.#askedAt, BUSY_MS);
  }

  /** True if no path is open, and no WebRTC attempt is in progress or scheduled. */
  get isIdle(): boolean {
    return !this.isConnected && this.#attempt === null && !this.#timers.has('dial');
  }

  get #dials(): boolean {
    return this.context.self > this.page;
  }

  get #connection(): Connection | null {
    return this.#path instanceof Connection ? this.#path : null;
  }

  get #lacksPath(): boolean {
    return this.#path === null || this.isDoubted;
  }

  /**
   * Schedules a connection attempt to a page that has appeared or reappeared, and resets the backoff. `isWaiting` is
   * true if the other page dials only on request.
   */
  reach(delayMs = 0, isWaiting = false): void {
    this.#failures = 0;
    this.#fallbacks = 0;
    this.#plan(this.#dials || this.isDoubted || isWaiting ? delayMs : DIAL_REQUEST_MS);
  }

  /** Closes all paths, because neither page needs them. */
  hangUp(): void {
    for (const path of [this.#attempt, this.#replaced, this.#circuit, this.#path]) path?.close();
  }

  /** Sends a message, which must be plain data with a `type`. Returns false if it was not sent. */
  send(message: object): boolean {
    return this.#path !== null && this.#control.send(this.#path, message);
  }

  /** Buffers a lossy message, and sends it once the other page's greeting arrives. */
  sendWhenGreeted(message: TopicMessage): void {
    this.#control.early.add(JSON.stringify(message));
  }

  /** The open circuit to the other page, or null. */
  get circuit(): Circuit | null {
    return this.#circuit?.isOpen === true ? this.#circuit : null;
  }

  onSignal(message: Exclude<SignalMessage, { type: 'last-words' }>): void {
    if (message.type === 'dial-me') {
      // The request means that the peer has no connection, so dial even if this side still sees one.
      if (this.#dials && !this.#hasJustStarted) this.#dial();
      return;
    }
    const { attempt, data } = message;
    const isKnown = [this.#attempt?.link, this.#connection?.link].includes(attempt);
    if (!isKnown && data.type === 'offer') this.#onOffer(attempt, message.startedAt);
    if (attempt === this.#attempt?.link) this.#attempt.signal(data);
    else if (attempt === this.#connection?.link) this.#connection.signal(data);
  }

  /** Takes a payload that the signaling server has passed on. An empty one closes the circuit. */
  onCircuit(payload: Uint8Array<ArrayBuffer>): void {
    this.#cancelTimer('answer');
    if (!isOpening(payload)) this.#circuit?.receive(payload);
    else if (this.#headStartMs === 0) this.#answer(payload);
    else this.#setTimer('answer', this.#headStartMs, () => this.#answer(payload));
  }

  /** Probes the connection after a possible network change, because ICE takes five seconds to notice a dead path. */
  onOnline(): void {
    if (this.#connection === null) return;
    this.#movedLink = this.#connection.link;
    this.#onDisturbed(this.#connection.link, true);
  }

  /** Closes or starts WebRTC connections to match `mayUseWebRtc`. Call this when its result may have changed. */
  review(): void {
    if (!this.context.mayUseWebRtc(this.page))
      for (const each of [this.#attempt, this.#connection]) each?.close();
    else if (this.#connection === null && this.#attempt === null) this.reach();
  }

  /** Takes over a connection that was set up without signaling, and has just opened. */
  adopt(connection: Connection): void {
    this.#ownConnection(connection);
    if (this.#isClosed) connection.close();
    else this.#onOpen(connection);
  }

  /**
   * Records that the other page is in this browser, and opens a local path if needed. That path replaces any circuit
   * that was opened because the signaling server announced the page first.
   */
  onHere(): void {
    this.isLocal = true;
    if (this.#dials && this.#connection === null && this.context.needs(this.page)) this.#openLocalPath();
  }

  onLocalOpen(link: string): void {
    this.#askedLocallyAt = Number.NEGATIVE_INFINITY;
    if (this.#isClosed || this.#path?.link === link || this.#connection !== null) return;
    const path = new LocalPath(link, this.page, this.context.local);
    this.#own(path);
    this.context.host.addLocal(link, this.context.self, this.page);
    this.#onOpen(path);
  }

  onLocalControl(link: string, text: string): void {
    this.#pathOf(link)?.onControl?.(text);
  }

  /** Handles the worker's report about a link, and ignores links to other pages. A closed link also closes its path. */
  onLink(link: string, state: LinkState): void {
    switch (state) {
      case 'taken':
        for (const each of [this.#connection, this.#attempt]) if (each?.link === link) each.isTaken = true;
        return;
      case 'closed':
        this.#pathOf(link)?.close();
        return;
      case 'too-old':
        if (this.hasLink(link)) this.#control.refuse();
        return;
      case 'silent':
        if (link !== this.#connection?.link) return;
        this.#silentLink = link;
        if (!this.isDoubted || this.#hasJustStarted) return;
        this.#failures = 0;
        this.#try(); // Retry without a timer, which a hidden page would throttle.
        this.#plan(STALE_NETWORK_MS);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const cancel of this.#timers.values()) cancel();
    this.hangUp();
  }

  /**
   * Disconnects a page that is too old. The mesh keeps this `Remote`, so each side sees the other as open but
   * unreachable, as in a network partition. If the page seemed to have left, the status would advise `startAnew()`.
   */
  #refuse(): void {
    this.close();
    this.context.onRejected('release', TOO_OLD);
    this.context.onLost(this.page);
  }

  hasLink(link: string): boolean {
    return this.#pathOf(link) !== undefined;
  }

  #pathOf(link: string): Path | undefined {
    return [this.#path, this.#replaced].find((path) => path?.link === link) ?? undefined;
  }

  /** True if the latest connection or attempt is so recent that a failure report probably concerns the previous one. */
  get #hasJustStarted(): boolean {
    const newest = this.#attempt ?? this.#connection;
    return newest !== null && this.#isYounger(newest.startedAt, CROSSING_MS);
  }

  #isYounger(startedAt: number, ageMs: number): boolean {
    return this.context.web.clock.now() - startedAt < ageMs;
  }

  #setTimer(name: Timer, delayMs: number, callback: () => void): void {
    if (this.#isClosed) return;
    this.#cancelTimer(name);
    const onTime = (): void => {
      this.#timers.delete(name);
      callback();
    };
    this.#timers.set(name, this.context.web.clock.after(delayMs, onTime));
  }

  #cancelTimer(name: Timer): void {
    this.#timers.get(name)?.();
    this.#timers.delete(name);
  }

  // ── WebRTC ────────────────────────────────────────────────────────────────────────────────────

  #plan(delayMs = this.#pauseMs()): void {
    this.#setTimer('dial', delayMs, () => this.#try());
  }

  #pauseMs(): number {
    if (this.isConnected && this.#connection === null) return UPGRADE_MS;
    return backoffMs(this.#dials ? REDIAL_MS : { ...REDIAL_MS, first: DIAL_REQUEST_MS }, this.#failures);
  }

  #try(): void {
    if (!this.context.needs(this.page)) return;
    if (this.#connection !== null && !this.isDoubted) return;
    // If the other page is already dialling, don't ask it to dial again. The exception is after a path has failed,
    // because the attempt in progress may have started before that failure.
    const hasLostPath = this.#lacksPath && (this.isConnected || this.#hasFallenBack);
    if (this.#attempt !== null && !this.#dials && !hasLostPath) return;
    const signalPath = this.context.signalPath(this.page);
    if (signalPath !== 'server') this.#fallBack();
    if (signalPath === 'pending') {
      this.#plan(PENDING_MS);
    } else if (signalPath === 'none') {
      this.#fail();
    } else if (this.#dials) {
      this.#dial();
    } else {
      this.#askedAt = this.context.web.clock.now();
      this.context.sendSignal(this.page, { type: 'dial-me' });
      this.#fail();
    }
  }

  #fail(): void {
    this.#failures += 1;
    this.#plan();
    if (!this.isConnected) this.context.onChange();
  }

  #dial(): void {
    // Start the fallback first, because the browser takes a while to create a WebRTC connection.
    this.#fallBack();
    if (this.context.mayUseWebRtc(this.page)) this.#connect(true, createId(this.context.web.crypto));
    else this.#fail();
  }

  /**
   * Answers an offer, unless it is older than the attempt in progress: signals take different routes and can be
   * reordered. With no attempt in progress, any offer is accepted, because a test's fake clock can set the peer's time
   * back.
   */
  #onOffer(attempt: string, startedAt = this.#offeredAt): void {
    if (this.#dials || !this.context.mayUseWebRtc(this.page)) return;
    if (this.#attempt !== null && startedAt < this.#offeredAt) return;
    this.#offeredAt = startedAt;
    this.#connect(false, attempt);
  }

  #connect(initiator: boolean, link: string): void {
    if (this.#isClosed) return;
    const former = this.#attempt;
    this.#attempt = null;
    former?.close();
    const { web, iceServers, host } = this.context;
    this.#attempt = new Connection({ web, link, initiator, iceServers, addChannel: host.addChannel });
    this.#ownConnection(this.#attempt);
    this.context.onChange();
  }

  #ownConnection(connection: Connection): void {
    const { link, startedAt } = connection;
    connection.onSignal = (data) =>
      this.context.sendSignal(this.page, { type: 'signal', attempt: link, startedAt, data });
    connection.onDisturbed = (isDisturbed) => this.#onDisturbed(link, isDisturbed);
    connection.onPermission = (state) => this.#onPermission(state);
    connection.onRejected = (what, reason) => this.context.onRejected(what, reason);
    connection.onKind = () => this.context.onChange();
    this.#own(connection);
    connection.deliverEarly();
  }

  #onPermission(state: PermissionState): void {
    this.permission = state;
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

  #onConnectionOpen(connection: Connection): void {
    const attempt = this.#attempt;
    this.#attempt = null;
    if (attempt !== connection) attempt?.close();
    if (this.circuit === null) this.#circuit?.close();
    this.permission = null;
    this.#failedIce = null;
    this.#failures = 0;
    this.#setTimer('taken', TAKEN_TIMEOUT_MS, () => this.#closeIfNotTaken(connection));
  }

  #closeIfNotTaken(connection: Connection): void {
    if (connection !== this.#path || connection.channel === null || connection.isTaken) return;
    this.#failures += 1;
    connection.close();
    this.#fallBack();
  }

  /**
   * Closes a fallback that WebRTC has replaced. If the worker still has not received the WebRTC channel, the nodes are
   * left without a link, so this also closes the connection and opens a new fallback.
   */
  #endOverlap(fallback: Path, connection: Connection): void {
    fallback.close();
    this.#closeIfNotTaken(connection);
  }

  // ── Fallbacks ─────────────────────────────────────────────────────────────────────────────────

  /**
   * How much longer to wait for WebRTC before opening a circuit. This avoids sending a large state through the server.
   */
  get #headStartMs(): number {
    const { web } = this.context;
    if (!this.context.hasLargeState() || !this.context.mayUseWebRtc(this.page)) return 0;
    return Math.max(0, this.#metAt + HEAD_START_MS - web.clock.now());
  }

  /**
   * Opens a local path or a circuit if there is no working path. Only the dialling page does this, and it does not
   * replace a circuit that is still opening.
   */
  #fallBack(): void {
    if (!this.#dials || !this.#lacksPath || this.#isClosed) return;
    if (this.isLocal) this.#openLocalPath();
    else if (this.#circuit?.isOpen === false || !this.context.hasRelay(this.page)) return;
    else if (this.#headStartMs === 0) this.#openCircuit(null);
    else this.#setTimer('fallback', this.#headStartMs, () => this.#fallBack());
  }

  #openLocalPath(): void {
    const { web, local } = this.context;
    if (this.#isClosed || this.#isYounger(this.#askedLocallyAt, LOCAL_REQUEST_MS)) return;
    this.#askedLocallyAt = web.clock.now();
    local.openLink(this.page, createId(web.crypto));
  }

  #answer(opening: Uint8Array<ArrayBuffer>): void {
    if (!this.#dials && (this.#lacksPath || this.#path === this.#circuit)) this.#openCircuit(opening);
    // Refuse the circuit, because the current path still seems to work. If that path has failed, the other page will
    // retry, and by then this page may have noticed too.
    else this.context.sendCircuit(this.page, new Uint8Array());
  }

  #fallBackAgain(): void {
    if (this.context.needs(this.page)) this.#fallBack();
  }

  #openCircuit(opening: Uint8Array<ArrayBuffer> | null): void {
    const { web, keys, self, host } = this.context;
    const former = this.#circuit;
    this.#circuit = null;
    former?.close();
    if (this.#isClosed) return; // Closing the old circuit may have made the mesh drop this page.
    const number = ++this.#circuitNumber;
    this.#fallbacks += 1;
    this.#circuit = new Circuit({
      web,
      keys,
      envelope: { from: self, to: this.page },
      opening,
      send: (payload) => number === this.#circuitNumber && this.context.sendCircuit(this.page, payload),
      addPort: (link) => host.addPort(link),
      ...(host.comparesCopies === true && { preview: JSON.stringify(this.#control.hello) }),
      onPreview: (link, text) => this.#control.onPreview(link, text),
    });
    this.#own(this.#circuit);
  }

  // ── All paths ─────────────────────────────────────────────────────────────────────────────────

  #own(path: Path): void {
    path.onOpen = () => this.#onOpen(path);
    path.onControl = (text) => this.#control.onText(path, text);
    path.onClose = () => this.#onClose(path);
  }

  #onOpen(path: Path): void {
    const isConnection = path instanceof Connection;
    // Drop the circuit if the connection recovered while the circuit was opening.
    if (path instanceof Circuit && !this.#lacksPath) {
      path.close();
      return;
    }
    const former = this.#path;
    this.#replaced?.close();
    this.#path = path;
    this.#fallbacks = 0;
    const overlaps = isConnection && this.#hasFallenBack && former !== null;
    this.#replaced = overlaps ? former : null;
    this.#control.greet(path, this.#replaced);
    if (overlaps) this.#setTimer('overlap', OVERLAP_MS, () => this.#endOverlap(former, path));
    else former?.close();
    this.#hasFallenBack = !isConnection;
    if (isConnection) this.#onConnectionOpen(path);
    else if (this.#attempt === null && !this.#timers.has('dial')) this.#plan();
    this.context.onConnected(this.page);
    this.context.onChange();
  }

  #onClose(path: Path): void {
    this.context.host.removeLink(path.link);
    if (!this.#isClosed) this.#control.onEnd(path);
    if (path === this.#replaced) this.#replaced = null;
    if (path === this.#circuit) {
      this.#circuit = null;
      this.#setTimer('fallback', backoffMs(REDIAL_MS, this.#fallbacks), () => this.#fallBackAgain());
    }
    if (path === this.#attempt) {
      this.#failedIce = this.#attempt.ice;
      this.#attempt = null;
      this.#failures += 1;
      this.#fallBackAgain();
    } else if (path === this.#path) {
      this.#path = null;
    } else return; // The path was never in use, or has been replaced.
    if (this.#attempt === null) this.#plan();
    else if (!(path instanceof Circuit)) this.#fallBack();
    // Don't report a loss while a replacement is opening. The other page closes the old connection as soon as its
    // end of the new one is open.
    const isReplaced = this.#attempt !== null && path instanceof Connection;
    if (!this.isConnected && !isReplaced && !this.#isClosed) this.context.onLost(this.page);
    this.context.onChange();
  }
}
