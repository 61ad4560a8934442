import type { SimBrowser } from '../device/browser.ts';
import type { Thread } from '../../../sim/threads/thread.ts';
import type { DurationRange } from '../../../sim/threads/virtual-time.ts';
import { SimDataChannel } from './data-channel.ts';
import type { Paths } from './paths.ts';

const GATHERING_MS: DurationRange = [1, 5];
/** The number of one-way trips that the ICE, DTLS and SCTP handshakes take before the channels open. */
const OPENING_WAYS = 6;
/** After this long without a packet, ICE reports the connection as disconnected, and then as failed. */
const DISCONNECTED_MS = 5000;
const FAILED_MS = 20_000;

/** An `RTCPeerConnection` with negotiated data channels, as far as the library uses it. Its SDP is simply its id. */
export class SimConnection {
  readonly id: string;
  other: SimConnection | null = null;
  isClosed = false;
  iceConnectionState: RTCIceConnectionState = 'new';
  localDescription: RTCSessionDescriptionInit | null = null;
  onicecandidate: ((event: { readonly candidate: RTCIceCandidateInit }) => void) | null = null;
  onconnectionstatechange: (() => void) | null = null;
  readonly channels = new Map<number, SimDataChannel>();
  #stage: 'signaling' | 'opening' | 'open' = 'signaling';
  #hasCandidate = false;
  #upAt = 0;
  /** The last state dispatched to the page, which may not have received it yet. */
  #told: RTCIceConnectionState = 'new';

  /** `all`: the connections that are not closed, by their ids. */
  constructor(
    readonly page: Thread,
    readonly browser: SimBrowser,
    private readonly paths: Paths,
    private readonly all: Map<string, SimConnection>,
  ) {
    this.id = page.time.createId();
    all.set(this.id, this);
  }

  get connectionState(): RTCIceConnectionState {
    return this.iceConnectionState;
  }

  createDataChannel(_label: string, { id }: { readonly id: number }): SimDataChannel {
    const channel = new SimDataChannel(this.page, {
      arrivalAt: () => this.#arrivalAt(),
      isUp: () => this.hasPath,
      uplink: () => this.#remoteBrowser?.uplink ?? null,
      downlink: () => (this.#remoteBrowser === null ? null : this.browser.downlink),
    });
    this.channels.set(id, channel);
    return channel;
  }

  setLocalDescription(): Promise<void> {
    this.localDescription = { type: this.other === null ? 'offer' : 'answer', sdp: this.id };
    this.page.after(this.page.time.draw(GATHERING_MS), () => this.gather());
    return Promise.resolve();
  }

  setRemoteDescription({ sdp = '' }: RTCSessionDescriptionInit): Promise<void> {
    this.other = this.all.get(sdp) ?? null;
    this.#beginToOpen();
    return Promise.resolve();
  }

  addIceCandidate(): Promise<void> {
    this.#hasCandidate = true;
    this.#beginToOpen();
    return Promise.resolve();
  }

  getStats(): Promise<Map<string, object>> {
    return Promise.resolve(new Map<string, object>());
  }

  /** Closes the connection. If the path works, the other end is notified after the last message on every channel. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.all.delete(this.id);
    for (const channel of this.channels.values()) channel.readyState = 'closed';
    const others = this.#stage === 'open' ? [...(this.other?.channels.values() ?? [])] : [];
    const { scheduler } = this.page.time;
    scheduler.at(Math.max(scheduler.now, ...others.map(({ incoming }) => incoming.emptyAt)), () => {
      for (const channel of others) channel.incoming.send(() => channel.onLost());
    });
  }

  /** Applies the faults in force. A page that has ended sends no packets, but a frozen one does. */
  review(now: number): void {
    if (this.#stage !== 'open') {
      this.#beginToOpen();
      return;
    }
    if (this.hasPath && this.other?.isClosed === false && this.other.page.isAlive) this.#upAt = now;
    const silentMs = now - this.#upAt;
    if (silentMs > FAILED_MS) this.fail();
    else this.#tell(silentMs > DISCONNECTED_MS ? 'disconnected' : 'connected');
    for (const { incoming } of this.channels.values()) incoming.flush();
  }

  /** The page learns that the connection has broken. The other end is not told. */
  fail(): void {
    this.#tell('failed');
    this.all.delete(this.id);
  }

  /** Opens both ends, if there is a path. */
  open(): void {
    const { other } = this;
    if (other === null || this.#stage === 'open') return;
    if (this.isClosed || other.isClosed || !this.hasPath) {
      this.#stage = other.#stage = 'signaling';
      return;
    }
    this.#openEnd(other);
    other.#openEnd(this);
  }

  setIceState(state: RTCIceConnectionState): void {
    if (this.isClosed) return;
    this.iceConnectionState = state;
    this.onconnectionstatechange?.();
  }

  protected get hasPath(): boolean {
    return this.other !== null && this.paths.carriesDirect(this.browser, this.other.browser);
  }

  protected gather(): void {
    if (!this.isClosed)
      this.onicecandidate?.({ candidate: { candidate: 'candidate:1 1 udp 1 192.0.2.1 9 typ host' } });
  }

  /** The browser at the other end, unless it is in the same site. */
  get #remoteBrowser(): SimBrowser | null {
    return this.other === null || this.other.browser.sharesSiteWith(this.browser) ? null : this.other.browser;
  }

  #arrivalAt(): number {
    return this.paths.arrivalBetween(this.browser, this.other?.browser ?? this.browser);
  }

  #beginToOpen(): void {
    const { other } = this;
    if (other?.other !== this || this.#stage !== 'signaling' || !this.#hasCandidate || !this.hasPath) return;
    this.#stage = other.#stage = 'opening';
    const { time } = this.page;
    const cross = (waysLeft: number): void => {
      if (waysLeft === 0) this.open();
      else time.scheduler.at(this.#arrivalAt(), () => cross(waysLeft - 1));
    };
    time.after(Math.max(this.browser.iceDelayMs, other.browser.iceDelayMs), () => cross(OPENING_WAYS));
  }

  #openEnd(other: SimConnection): void {
    this.#stage = 'open';
    this.#upAt = this.page.time.now;
    this.#tell('connected');
    for (const [id, channel] of this.channels) {
      const counterpart = other.channels.get(id);
      if (counterpart !== undefined) channel.open(counterpart);
    }
  }

  #tell(state: RTCIceConnectionState): void {
    if (state === this.#told) return;
    this.#told = state;
    this.page.after(0, () => this.setIceState(this.#told));
  }
}
