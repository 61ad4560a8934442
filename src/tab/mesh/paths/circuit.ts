import { assert } from '../../../core/common/assert.ts';
import { concatenate } from '../../../core/common/bytes.ts';
import { createId } from '../../../shared/base/base64url.ts';
import { MAX_BUFFERED_BYTES } from '../../../node/transport/data-channel.ts';
import { MAX_FRAME_BYTES } from '../../../node/transport/link.ts';
import type { PortMessage } from '../../../node/transport/port.ts';
import type { Web } from '../../net/web.ts';
import { CreditWindow } from '../../../node/transport/credit-window.ts';
import { Path } from '../../net/path.ts';
import { deriveCircuitKey, type ClusterKeys, type SignalEnvelope } from '../../net/secret.ts';

/**
 * The first byte of a payload. `open` and `answer` carry the nonces of the two ends. `sealed` and `last` carry a
 * record, encrypted with AES-GCM. A record's number is its IV and is not sent. So only the next record can be
 * decrypted.
 */
const Payload = { open: 0, answer: 1, sealed: 2, last: 3 } as const;
/** The first byte of a record. `WANTS_ACK` may be added to it. */
const Record = { empty: 0, ack: 1, frame: 2, control: 3, preview: 4 } as const;
const WANTS_ACK = 0x80;
/** The number of the `last` record. A circuit may encrypt several records with it, but sends at most one. */
const LAST_NUMBER = -1;
const NONCE_BYTES = 16;
/** The size of the timestamp in an ack. */
const TIME_BYTES = 8;
const MIN_WINDOW_BYTES = 32 * 1024;

/** Each end asks for an ack this often. A circuit closes if it has received nothing for `MAX_SILENT_PERIODS`. */
const PERIOD_MS = 5000;
const MAX_SILENT_PERIODS = 2;

type Bytes = Uint8Array<ArrayBuffer>;

export interface CircuitOptions {
  readonly web: Web;
  readonly keys: ClusterKeys;
  /** From this page to the other one. */
  readonly envelope: SignalEnvelope;
  /** The payload with which the other page has opened the circuit. Null: this page opens it. */
  readonly opening: Bytes | null;
  /** Hands a payload to the signaling server. An empty one closes the other end. */
  send(payload: Bytes): void;
  /** Gives the link to the worker. Null: there is no worker. */
  addPort(link: string): MessagePort | null;
  /**
   * This page's greeting. The answering side sends it before the circuit opens, because the peer's node is waiting for
   * the capabilities in it.
   */
  readonly preview?: string;
  onPreview?(link: string, text: string): void;
}

/** Whether a payload is the first one of a circuit. */
export function isOpening(payload: Bytes): boolean {
  return payload[0] === Payload.open;
}

/**
 * A path through the signaling server (docs/decisions/connections.md). It opens once the other page has proved that it
 * has the cluster's secret. It closes at the first payload that is missing, repeated, altered or out of order. Only its
 * check for silence uses a timer, so it works at full speed in a hidden page.
 */
export class Circuit extends Path {
  readonly link: string;
  readonly kind = 'server';
  readonly maxMessageBytes = MAX_FRAME_BYTES;
  channel: 'relay' | null = null;
  isOpen = false;
  bufferedBytes = 0;

  readonly #nonce: Bytes;
  /** The keys for sending and for receiving. Null: the other page has not responded yet. */
  #keys: Promise<[CryptoKey, CryptoKey]> | null = null;
  #sent = 0;
  #received = 0;
  /** WebCrypto is asynchronous. These promises keep the records in order. */
  #sending = Promise.resolve();
  #receiving = Promise.resolve();
  readonly #window: CreditWindow;
  /** Records that wait for credit. */
  readonly #waiting: Bytes[] = [];
  #port: MessagePort | null = null;
  /**
   * The encrypted goodbye, or null while the newest one is being encrypted. An older goodbye must not be sent instead,
   * because it may name a lease from another history.
   */
  #lastWords: { payload: Bytes | null } = { payload: null };
  #silentPeriods = 0;
  #cancelPeriod: () => void;
  #isClosed = false;

  constructor(private readonly options: CircuitOptions) {
    super();
    const { opening, web } = options;
    this.#window = new CreditWindow(web.clock, { minBytes: MIN_WINDOW_BYTES });
    web.clock.watchCounters?.(() =>
      this.isOpen
        ? { circuitBytes: this.bufferedBytes, circuitWindowBytes: this.#window.unacknowledgedBytes }
        : null,
    );
    this.link = createId(web.crypto);
    this.#nonce = web.crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
    this.#cancelPeriod = web.clock.after(PERIOD_MS, () => this.#onPeriod());
    options.send(prefixed(opening === null ? Payload.open : Payload.answer, this.#nonce));
    if (opening === null) return;
    this.#begin([opening.subarray(1), this.#nonce]);
    // Send the greeting without waiting for the peer to authenticate. Only a page with the secret can decrypt it.
    if (options.preview !== undefined)
      this.#send(prefixed(Record.preview, new TextEncoder().encode(options.preview)));
    this.#linkWorker();
  }

  /**
   * Handles a payload that the server has relayed. An empty payload closes the circuit after those that came before it.
   */
  receive(payload: Bytes): void {
    const type = payload[0];
    const body = payload.subarray(1);
    if (this.#keys === null) {
      // Only an answer or a close is expected now. Ignore other payloads, which belong to an earlier circuit.
      if (type === Payload.answer) this.#begin([this.#nonce, body]);
      else if (type === undefined) this.#end();
      return;
    }
    const number = type === Payload.last ? LAST_NUMBER : this.#received++;
    const isRecord = type === Payload.sealed || type === Payload.last;
    const record = this.#keys
      .then(([, key]) => (isRecord ? this.options.web.crypto.subtle.decrypt(gcm(number), key, body) : null))
      .catch(() => null);
    this.#receiving = this.#receiving.then(async () => {
      const plain = await record;
      if (plain !== null && !this.#isClosed) this.#onRecord(plain);
      if (type === undefined) this.#end();
      else if (plain === null || type === Payload.last) this.close();
    });
  }

  sendControl(text: string): boolean {
    if (!this.isOpen || this.bufferedBytes > MAX_BUFFERED_BYTES) return false;
    this.#enqueue(Record.control, new TextEncoder().encode(text));
    return true;
  }

  /** Encrypts a control message for `sayLastWords`, because a page that is unloaded cannot wait for WebCrypto. */
  setLastWords(text: string): void {
    const payload = this.#seal(
      Payload.last,
      LAST_NUMBER,
      prefixed(Record.control, new TextEncoder().encode(text)),
    );
    this.#lastWords = { payload: null };
    const lastWords = this.#lastWords;
    this.#sending = this.#sending.then(async () => void (lastWords.payload = await payload));
  }

  /** Sends the prepared last message within this task, and closes the circuit. */
  sayLastWords(): void {
    const { payload } = this.#lastWords;
    if (payload !== null && this.isOpen) this.options.send(payload);
    this.close();
  }

  /**
   * Closes the circuit. Records that are being encrypted are still sent, but those queued by flow control are dropped.
   */
  close(): void {
    if (this.#isClosed) return;
    void this.#sending.then(() => this.options.send(new Uint8Array()));
    this.#end();
  }

  #end(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.isOpen = false;
    this.#cancelPeriod();
    this.onClose();
  }

  /** Derives the keys and sends the first record, which proves to the peer that this page knows the secret. */
  #begin(nonces: Bytes[]): void {
    const { keys, envelope } = this.options;
    const salt = concatenate(nonces);
    const back = { from: envelope.to, to: envelope.from };
    this.#keys = Promise.all([deriveCircuitKey(keys, envelope, salt), deriveCircuitKey(keys, back, salt)]);
    this.#askForAck();
  }

  #onRecord(plain: ArrayBuffer): void {
    if (!this.isOpen) this.#open();
    this.#silentPeriods = 0;
    const [header = 0] = new Uint8Array(plain);
    if (header >= WANTS_ACK) this.#sendAck();
    const body = plain.slice(1);
    switch (header % WANTS_ACK) {
      case Record.ack:
        // Releases before 0.7.0 send no time.
        this.#window.onAck(body.byteLength === TIME_BYTES ? new DataView(body).getFloat64(0) : undefined);
        this.#drain();
        return;
      case Record.frame:
        this.#port?.postMessage(body, [body]);
        return;
      // Earlier releases ignore this kind.
      case Record.preview:
        if (this.isOpen) this.options.onPreview?.(this.link, new TextDecoder().decode(body));
        return;
      case Record.control:
        this.onControl?.(new TextDecoder().decode(body));
    }
  }

  #open(): void {
    this.isOpen = true;
    if (this.#port === null) this.#linkWorker();
    this.onOpen();
  }

  /** Connects the circuit to the worker. The port needs no cleanup here: it closes when the owner removes the link. */
  #linkWorker(): void {
    this.#port = this.options.addPort(this.link);
    if (this.#port === null) return;
    this.channel = 'relay';
    this.#port.onmessage = ({ data }: MessageEvent<PortMessage>) => {
      if (data instanceof ArrayBuffer && !this.#isClosed) this.#enqueue(Record.frame, new Uint8Array(data));
    };
    this.#tellWorker({ type: 'open' });
  }

  #enqueue(kind: number, body: Bytes): void {
    this.#waiting.push(prefixed(kind, body));
    this.bufferedBytes += body.length;
    this.#drain();
  }

  #drain(): void {
    while (this.#window.hasCredit) {
      const record = this.#waiting.shift();
      if (record === undefined) return;
      const [kind = 0] = record;
      const bytes = record.length - 1;
      this.bufferedBytes -= bytes;
      if (kind === Record.frame) this.#tellWorker({ type: 'taken', bytes });
      const needsAck = this.#window.needsAck(record.length);
      this.#window.onSent(record.length, needsAck);
      if (needsAck) record[0] = kind + WANTS_ACK;
      this.#send(record);
    }
  }

  #onPeriod(): void {
    this.#cancelPeriod = this.options.web.clock.after(PERIOD_MS, () => this.#onPeriod());
    this.#silentPeriods += 1;
    if (this.#silentPeriods > MAX_SILENT_PERIODS) this.close();
    else if (this.isOpen) this.#askForAck();
  }

  #sendAck(): void {
    const time = new DataView(new ArrayBuffer(TIME_BYTES));
    time.setFloat64(0, this.options.web.clock.now());
    this.#send(prefixed(Record.ack, new Uint8Array(time.buffer)));
  }

  #askForAck(): void {
    this.#window.onSent(0, true);
    this.#send(Uint8Array.of(Record.empty + WANTS_ACK));
  }

  #send(record: Bytes): void {
    const payload = this.#seal(Payload.sealed, this.#sent++, record);
    this.#sending = this.#sending.then(async () => this.options.send(await payload));
  }

  async #seal(type: number, number: number, record: Bytes): Promise<Bytes> {
    assert(this.#keys !== null, 'a circuit sends records only after the answer');
    const [key] = await this.#keys;
    const sealed = await this.options.web.crypto.subtle.encrypt(gcm(number), key, record);
    return prefixed(type, new Uint8Array(sealed));
  }

  #tellWorker(message: PortMessage): void {
    this.#port?.postMessage(message);
  }
}

function prefixed(first: number, rest: Bytes): Bytes {
  return concatenate([Uint8Array.of(first), rest]);
}

function gcm(number: number): AesGcmParams {
  const iv = new DataView(new ArrayBuffer(12));
  iv.setFloat64(0, number);
  return { name: 'AES-GCM', iv };
}
