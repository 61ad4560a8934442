import { concatenate } from '../../../../core/common/bytes.ts';
import type { IceServers } from '../../../../tab/webrtc/ice-servers.ts';
import type { PathKind } from '../../../../tab/net/path.ts';
import type { Web } from '../../../../tab/net/web.ts';
import { MAX_WAITING_BYTES, type PayloadCarrier } from './carrier.ts';
import { DirectPath, type SignalingRole } from './direct-path.ts';
import { MAX_WIRE_CHARS, type Wire } from './network.ts';
import type { Bytes, TransportCiphers } from './noise.ts';

/**
 * The values of a payload's first byte. The guest's `open` and the member's first `more` carry the handshake. Each
 * later `more` carries one encrypted message, called a record.
 *
 * The second byte is the wire number, which prevents a late payload of an old wire from closing its replacement.
 */
export const PayloadType = { open: 0, more: 1, close: 2 } as const;
/** The number of distinct wire numbers, which must fit in one byte. */
export const WIRE_NUMBERS = 256;

/** The paths that a guest accepts, as declared in its handshake. */
export interface GuestOffers {
  /** True if the carrier may also be used for data after admission. */
  readonly dataOnCarrier: boolean;
  readonly webRtc: boolean;
}

const DATA_ON_CARRIER_BIT = 1;
const WEB_RTC_BIT = 2;

export function encodeOffers({ dataOnCarrier, webRtc }: GuestOffers): Bytes {
  return Uint8Array.of((dataOnCarrier ? DATA_ON_CARRIER_BIT : 0) | (webRtc ? WEB_RTC_BIT : 0));
}

export function decodeOffers([bits = 0]: Bytes): GuestOffers {
  return { dataOnCarrier: (bits & DATA_ON_CARRIER_BIT) !== 0, webRtc: (bits & WEB_RTC_BIT) !== 0 };
}

/** Set in the member's handshake if it buffers requests that arrive on the carrier before admission. */
export const EARLY_DATA_BIT = 1;

/** The first character of a decrypted record. `moved` announces that the sender has switched to the data channel. */
const RecordType = { text: 't', signal: 's', moved: 'm' } as const;
/** Added to the size of each queued message, so that the queue limit also stops a flood of empty messages. */
const OVERHEAD_BYTES = 64;

type Way = 'carrier' | 'direct';

/** The route to the other end until the wire moves to a data channel. */
export interface WireRoute {
  readonly carrier: PayloadCarrier;
  readonly peer: string;
  readonly number: number;
}

export function sendPayload(
  { carrier, peer, number }: WireRoute,
  type: number,
  body = new Uint8Array(),
): boolean {
  return carrier.send(peer, concatenate([Uint8Array.of(type, number), body]));
}

/** Splits a payload into its two header bytes and its body. Returns null if it is too short. */
export function decodePayload(payload: Bytes): { type: number; number: number; body: Bytes } | null {
  const [type, number] = payload;
  return type === undefined || number === undefined ? null : { type, number, body: payload.subarray(2) };
}

/**
 * The base class for both ends of a wire. On the carrier, data travels in records, which are Noise transport messages.
 * The wire closes if a record is missing, repeated, altered or out of order. It uses no timers, so it is not throttled
 * in a hidden page.
 */
export abstract class SecureWire implements Wire {
  onText: (text: string) => void = () => undefined;
  onPath: () => void = () => undefined;
  onEarlyData: () => void = () => undefined;
  onDisturbed: () => void = () => undefined;
  onClose: () => void = () => undefined;
  path: PathKind;
  isClosed = false;
  wasCut = false;
  /**
   * Resolves once all records so far have been passed to the carrier. The chain keeps them in order, because encryption
   * is asynchronous.
   */
  sending: Promise<unknown> = Promise.resolve();

  /** The WebRTC connection, or null until one is attempted. A wire makes only one attempt. */
  protected direct: DirectPath | null = null;
  protected maxWaitingBytes = MAX_WAITING_BYTES;
  #resolveCiphers: (ciphers: TransportCiphers | null) => void = () => undefined;
  /** Resolves after the handshake, or with null if the wire closes first. */
  readonly #ciphers = new Promise<TransportCiphers | null>((resolve) => (this.#resolveCiphers = resolve));
  #receiving: Promise<unknown> = Promise.resolve();
  /** The total size of the records awaiting decryption and the messages in `#early`. */
  #waitingBytes = 0;
  /** The transport on which each end sends. Each end switches to the data channel at most once. */
  #sendsBy: Way = 'carrier';
  #otherSendsBy: Way = 'carrier';
  /** The kind of path that the data channel uses, or null until the channel opens. */
  #openKind: PathKind | null = null;
  #hasDirectEnded = false;
  /** Messages from the data channel, buffered until both ends have switched to it. */
  readonly #early: string[] = [];

  constructor(
    protected readonly web: Web,
    readonly route: WireRoute,
    private readonly iceServers: IceServers,
    /** Called once, whichever end closes the wire. */
    private readonly onGone: () => void,
  ) {
    this.path = route.carrier.kind;
    web.clock.watchCounters?.(() => (this.isClosed ? null : { wireBytes: this.#waitingBytes }));
  }

  abstract admit(): Promise<boolean>;
  protected abstract onSignal(signal: string): void;
  /** Called with true when the wire switches to its data channel, and with false when the WebRTC attempt ends. */
  protected onDirect?(isOpen: boolean): void;

  /** Call this when the handshake completes. */
  begin(ciphers: TransportCiphers): void {
    this.#resolveCiphers(ciphers);
  }

  send(text: string): void {
    if (this.isClosed) return;
    if (this.#sendsBy === 'carrier') {
      this.#sendRecord(RecordType.text + text);
      return;
    }
    if (this.direct?.send(text) === true) return;
    // The message was lost, so close the path before a later one can follow. Report the failure asynchronously, because
    // the owner does not expect `onClose` during `send`.
    this.direct?.close();
    this.web.clock.soon(this.fail);
  }

  receive(type: number, body: Bytes): void {
    if (type !== PayloadType.more) {
      this.#afterRecords(() => this.#onCarrierEnd());
      return;
    }
    if (!this.#reserve(body.length)) return;
    // Decryption yields nothing if the record is forged, an earlier one is missing, or the wire has closed.
    const record = this.#ciphers.then((ciphers) => ciphers?.receiving.run('decrypt', body)).catch(() => null);
    this.#inOrder(async () => {
      const plain = await record;
      this.#waitingBytes -= body.length + OVERHEAD_BYTES;
      if (!plain) this.#onCarrierEnd();
      else if (!this.isClosed) this.#onRecord(new TextDecoder().decode(plain));
    });
  }

  loseCarrier(): void {
    this.#afterRecords(() => this.#onCarrierEnd(this.route.carrier.kind === 'server'));
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#resolveCiphers(null);
    this.direct?.close();
    if (this.#sendsBy === 'carrier')
      this.sending = this.sending.then(() => sendPayload(this.route, PayloadType.close));
    this.onDirect?.(false);
    this.onGone();
  }

  /** Closes the wire, and tells the owner. */
  readonly fail = (): void => {
    if (this.isClosed) return;
    this.close();
    this.onClose();
  };

  /** Starts the WebRTC attempt, unless it has already started. */
  protected connect(role: SignalingRole): DirectPath {
    this.direct ??= new DirectPath(this.web, role, this.iceServers, {
      onSignal: (signal) => {
        if (this.#sendsBy === 'carrier') this.#sendRecord(RecordType.signal + signal);
      },
      onOpen: (kind) => {
        this.#openKind = kind;
        this.#moveIfOpen();
      },
      onText: (text) => {
        if (!this.#reserve(text.length)) return;
        this.#early.push(text);
        this.#flush();
      },
      onClose: () => {
        this.#hasDirectEnded = true;
        this.onDirect?.(false);
        this.#flush();
      },
    });
    return this.direct;
  }

  /**
   * Switches to the data channel if it is open. The answerer waits for the offerer to switch, because the offerer times
   * out first and may already have given up. This also runs when ICE selects other candidates.
   */
  #moveIfOpen(): void {
    const kind = this.#openKind;
    if (kind === null || this.#hasDirectEnded) return;
    if (this.direct?.role === 'answerer' && this.#otherSendsBy === 'carrier') return;
    if (this.#sendsBy === 'carrier') this.#sendRecord(RecordType.moved);
    this.#sendsBy = 'direct';
    if (kind !== this.path) {
      this.path = kind;
      this.onPath();
    }
    this.onDirect?.(true);
    this.#flush();
  }

  #onRecord(record: string): void {
    const body = record.slice(1);
    // A record after `moved`, or an oversized one, violates the protocol.
    if (this.#otherSendsBy === 'direct' || body.length > MAX_WIRE_CHARS) {
      this.fail();
    } else if (record.startsWith(RecordType.text)) {
      this.onText(body);
    } else if (record.startsWith(RecordType.signal)) {
      this.onSignal(body);
    } else if (record === RecordType.moved && this.direct !== null) {
      this.#otherSendsBy = 'direct';
      if (this.#sendsBy === 'carrier') this.#moveIfOpen();
      this.#flush();
    } else {
      this.fail();
    }
  }

  /**
   * Delivers the messages buffered from the data channel. If a goodbye on that channel overtakes the other end's
   * `moved` record, the wire stays open until the record arrives.
   */
  #flush(): void {
    // Wait for `moved`, the peer's last record on the carrier, so that data channel messages cannot overtake records.
    const hasAllRecords = this.#otherSendsBy === 'direct';
    const isDirectSettled = this.#sendsBy === 'direct' || this.#hasDirectEnded;
    if (!hasAllRecords || !isDirectSettled) return;
    for (const text of this.#early.splice(0)) {
      this.#waitingBytes -= text.length + OVERHEAD_BYTES;
      if (text.length > MAX_WIRE_CHARS) this.fail();
      if (!this.isClosed) this.onText(text);
    }
    if (this.#hasDirectEnded) this.fail();
  }

  #onCarrierEnd(wasCut = false): void {
    const needsCarrier = this.#sendsBy === 'carrier' || this.#otherSendsBy === 'carrier';
    if (this.isClosed || !needsCarrier) return;
    this.wasCut = wasCut;
    this.fail();
  }

  /** Runs `work` after the records received so far have been processed. */
  #afterRecords(work: () => void): void {
    if (this.#waitingBytes === 0) work();
    else this.#inOrder(work);
  }

  /**
   * Counts a received message against the queue limit, and closes the wire if the limit is exceeded. Returns whether
   * the wire is still open.
   */
  #reserve(bytes: number): boolean {
    this.#waitingBytes += bytes + OVERHEAD_BYTES;
    if (this.#waitingBytes > this.maxWaitingBytes) this.fail();
    return !this.isClosed;
  }

  /**
   * Runs `work` after all earlier received records. If it throws, the wire closes and the error is rethrown as
   * uncaught.
   */
  #inOrder(work: () => unknown): void {
    this.#receiving = this.#receiving.then(work).catch((error: unknown) => {
      this.web.clock.soon(() => {
        throw error;
      });
      this.fail();
    });
  }

  #sendRecord(record: string): void {
    if (this.isClosed) return;
    const bytes = new TextEncoder().encode(record);
    const sealed = this.#ciphers.then((ciphers) => ciphers?.sending.run('encrypt', bytes));
    this.sending = this.sending.then(async () => {
      const body = await sealed;
      if (body !== undefined && !sendPayload(this.route, PayloadType.more, body)) this.fail();
    });
  }
}
