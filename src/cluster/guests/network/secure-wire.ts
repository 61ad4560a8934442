import { concatenate } from '../../../core/common/bytes.ts';
import type { IceServers } from '../../net/ice-servers.ts';
import type { PathKind } from '../../net/path.ts';
import type { Web } from '../../net/web.ts';
import { MAX_WAITING_BYTES, type PayloadCarrier } from './carrier.ts';
import { DirectPath } from './direct-path.ts';
import { MAX_WIRE_CHARS, type Wire } from './network.ts';
import type { Bytes, TransportCiphers } from './noise.ts';

/**
 * The first byte of a payload. The second one numbers the wires between two pages, so that the last payloads of one do
 * not end the next. `open` and the first `more` of the member carry the handshake. Each later one carries a record.
 */
export const Payload = { open: 0, more: 1, close: 2 } as const;
/** The bits of the byte that a guest sends in its handshake. */
export const Offers = { dataOnCarrier: 1, webRtc: 2 } as const;

/** The first character of a record. After `moved`, the sender's texts take the data channel. */
const Record = { text: 't', signal: 's', moved: 'm' } as const;
/** What a waiting record or text costs besides its length. This bounds a flood of empty ones. */
const OVERHEAD_BYTES = 64;

/** The way to the other end before the wire moves. */
export interface Route {
  readonly carrier: PayloadCarrier;
  readonly peer: string;
  readonly number: number;
}

export function sendPayload(
  { carrier, peer, number }: Route,
  type: number,
  body = new Uint8Array(),
): boolean {
  return carrier.send(peer, concatenate([Uint8Array.of(type, number), body]));
}

/**
 * What both ends of a wire have in common. Records are the transport messages of Noise. The wire closes at the first one
 * that is missing, repeated, altered or out of order. It uses no timer, so it works at full speed in a hidden page.
 */
export abstract class SecureWire implements Wire {
  onText: (text: string) => void = () => undefined;
  onPath: () => void = () => undefined;
  onClose: () => void = () => undefined;
  path: PathKind;
  isClosed = false;
  wasCut = false;
  /** Resolves once the records so far are with the carrier. WebCrypto is asynchronous, so this keeps them in order. */
  sending: Promise<unknown> = Promise.resolve();

  protected direct: DirectPath | undefined;
  protected maxWaitingBytes = MAX_WAITING_BYTES;
  #resolveSession: (session: TransportCiphers | null) => void = () => undefined;
  /** Null: the wire has closed before the end of its handshake. */
  readonly #session = new Promise<TransportCiphers | null>((resolve) => (this.#resolveSession = resolve));
  #receiving: Promise<unknown> = Promise.resolve();
  #waitingBytes = 0;
  #hasMoved = false;
  #hasOtherMoved = false;
  #hasDirectEnded = false;
  /** Texts from the data channel wait until both ends have moved. */
  readonly #early: string[] = [];

  constructor(
    protected readonly web: Web,
    readonly route: Route,
    private readonly iceServers: IceServers,
    /** Called once, whichever end closes the wire. */
    private readonly onGone: () => void,
  ) {
    this.path = route.carrier.kind;
  }

  abstract admit(): Promise<boolean>;
  protected abstract onSignal(signal: string): void;
  /** The wire has moved to its data channel, or the attempt has ended. */
  protected onDirect?(isOpen: boolean): void;

  /** The handshake is done. */
  begin(session: TransportCiphers): void {
    this.#resolveSession(session);
  }

  send(text: string): void {
    if (!this.#hasMoved) this.#sendRecord(Record.text + text);
    // The owner does not expect `onClose` within its own call.
    else if (!this.isClosed && this.direct?.send(text) !== true) {
      this.direct?.close();
      this.web.clock.soon(this.fail);
    }
  }

  receive(type: number | undefined, body: Bytes): void {
    if (type !== Payload.more) {
      this.#afterRecords(() => this.#onCarrierEnd());
      return;
    }
    if (!this.#reserve(body.length)) return;
    const record = this.#session.then((session) => session?.receiving.run('decrypt', body)).catch(() => null);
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
    this.#resolveSession(null);
    this.direct?.close();
    if (!this.#hasMoved) this.sending = this.sending.then(() => sendPayload(this.route, Payload.close));
    this.onDirect?.(false);
    this.onGone();
  }

  /** Closes the wire, and tells the owner. */
  readonly fail = (): void => {
    if (this.isClosed) return;
    this.close();
    this.onClose();
  };

  protected connect(isOfferer: boolean): DirectPath {
    return (this.direct ??= new DirectPath(this.web, isOfferer, this.iceServers, {
      onSignal: (signal) => {
        if (!this.#hasMoved) this.#sendRecord(Record.signal + signal);
      },
      onOpen: (kind) => {
        if (!this.#hasMoved) this.#sendRecord(Record.moved);
        this.#hasMoved = true;
        if (kind !== this.path) {
          this.path = kind;
          this.onPath();
        }
        this.onDirect?.(true);
        this.#flush();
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
    }));
  }

  #onRecord(record: string): void {
    const body = record.slice(1);
    if (this.#hasOtherMoved || body.length > MAX_WIRE_CHARS) this.fail();
    else if (record.startsWith(Record.text)) this.onText(body);
    else if (record.startsWith(Record.signal)) this.onSignal(body);
    else if (record === Record.moved && this.direct !== undefined) {
      this.#hasOtherMoved = true;
      this.#flush();
    } else this.fail();
  }

  /** A goodbye on the data channel may overtake the other end's `moved`. The wire then ends after that record. */
  #flush(): void {
    if (!this.#hasOtherMoved || !(this.#hasMoved || this.#hasDirectEnded)) return;
    for (const text of this.#early.splice(0)) {
      this.#waitingBytes -= text.length + OVERHEAD_BYTES;
      if (text.length > MAX_WIRE_CHARS) this.fail();
      if (!this.isClosed) this.onText(text);
    }
    if (this.#hasDirectEnded) this.fail();
  }

  #onCarrierEnd(wasCut = false): void {
    if (this.isClosed || (this.#hasMoved && this.#hasOtherMoved)) return;
    this.wasCut = wasCut;
    this.fail();
  }

  /** The records that have arrived are still read. */
  #afterRecords(work: () => void): void {
    if (this.#waitingBytes === 0) work();
    else this.#inOrder(work);
  }

  /** False: too much waits, and the wire is closed. */
  #reserve(bytes: number): boolean {
    this.#waitingBytes += bytes + OVERHEAD_BYTES;
    if (this.#waitingBytes > this.maxWaitingBytes) this.fail();
    return !this.isClosed;
  }

  /** An error of the owner's handler closes the wire, and is reported as uncaught. */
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
    const sealed = this.#session.then((session) => session?.sending.run('encrypt', bytes));
    this.sending = this.sending.then(async () => {
      const body = await sealed;
      if (body && !sendPayload(this.route, Payload.more, body)) this.fail();
    });
  }
}
