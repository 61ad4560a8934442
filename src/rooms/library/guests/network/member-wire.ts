import type { IceServers } from '../../../../tab/webrtc/ice-servers.ts';
import type { Web } from '../../../../tab/net/web.ts';
import { MAX_WAITING_BYTES } from './carrier.ts';
import type { JobLimiter } from './job-limiter.ts';
import type { TransportCiphers } from './noise.ts';
import { decodeOffers, SecureWire, type GuestOffers, type WireRoute } from './secure-wire.ts';

/** The queue limit of a wire until its guest is admitted. */
const MAX_STRANGER_BYTES = 64 * 1024;

interface MemberWireHandlers {
  onAdmitted(): void;
  /** Called once, whichever end closes the wire. */
  onGone(): void;
}

/** The member's end of a wire. */
export class MemberWire extends SecureWire {
  protected override maxWaitingBytes = MAX_STRANGER_BYTES;
  /** The paths that the guest accepts. None are accepted until the handshake completes. */
  #offers: GuestOffers = { dataOnCarrier: false, webRtc: false };
  /** The result of `admit()`, or null until it is first called. */
  #admission: Promise<boolean> | null = null;
  #settleAdmission: (isUsable: boolean) => void = () => undefined;
  readonly #startWebRtc = (): void => void this.connect('offerer');

  constructor(
    web: Web,
    route: WireRoute,
    iceServers: IceServers,
    /** Limits the WebRTC connections of all guests. */
    private readonly connections: JobLimiter,
    private readonly handlers: MemberWireHandlers,
  ) {
    super(web, route, iceServers, () => handlers.onGone());
  }

  override begin(ciphers: TransportCiphers): void {
    this.#offers = decodeOffers(ciphers.payload);
    super.begin(ciphers);
  }

  async admit(): Promise<boolean> {
    if (this.isClosed) return false;
    this.#admission ??= new Promise((resolve) => {
      this.#settleAdmission = resolve;
      this.#onAdmitted();
    });
    return this.#admission;
  }

  #onAdmitted(): void {
    const { carrier } = this.route;
    this.maxWaitingBytes = MAX_WAITING_BYTES;
    this.handlers.onAdmitted();
    const mayUseCarrier = carrier.allowsData && this.#offers.dataOnCarrier;
    // Pages of one browser need no WebRTC.
    const mayGoDirect = carrier.kind === 'server' && this.web.hasWebRtc() && this.#offers.webRtc;
    // If WebRTC is the only allowed path, `onDirect` settles the admission instead.
    if (mayUseCarrier || !mayGoDirect) this.#settleAdmission(mayUseCarrier);
    if (mayGoDirect) this.connections.add(this.#startWebRtc);
  }

  /** Rejects signals until this member has started WebRTC, so an unadmitted guest cannot create a peer connection. */
  protected onSignal(signal: string): void {
    if (this.direct === null) this.fail();
    else this.direct.signal(signal);
  }

  protected override onDirect(isOpen: boolean): void {
    this.#settleAdmission(isOpen);
    if (!isOpen) this.connections.end(this.#startWebRtc);
  }
}
