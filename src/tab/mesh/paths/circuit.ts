import { assert } from '../../../core/common/assert.ts';
import { concatenate } from '../../../core/common/bytes.ts';
import { createId } from '../../../shared/base/base64url.ts';
import { MAX_BUFFERED_BYTES } from '../../../node/transport/data-channel.ts';
import type { PortMessage } from '../../../node/transport/port.ts';
import type { Web } from '../../net/web.ts';
import { CreditWindow } from '../../../node/transport/credit-window.ts';
import { Path } from '../../net/path.ts';
import type { ClusterKeys, SignalEnvelope } from '../../net/secret.ts';
import { CircuitHandshake, hasEphemeralKey, type CircuitKeys } from './circuit-handshake.ts';

/**
 * The payload types, stored in a payload's first byte. `open` and `answer` form the handshake, and each carries its
 * sender's share. `sealed` and `last` carry a record, which is a message encrypted with AES-GCM.
 *
 * Both ends count the `sealed` records and use the count as the IV, so a replayed or reordered record fails to decrypt.
 */
const Payload = { open: 0, answer: 1, sealed: 2, last: 3 } as const;
/**
 * The record types, stored in a decrypted record's first byte. The sender adds the `WANTS_ACK` bit to request an ack.
 */
const Record = { empty: 0, ack: 1, frame: 2, control: 3, preview: 4 } as const;
const WANTS_ACK = 0x80;
/**
 * The fixed record number, and therefore the IV, of the goodbye. Several goodbyes may be encrypted with this IV, which
 * is safe because at most one of them is sent.
 */
const LAST_NUMBER = -1;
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
  /** The ids of this page (`from`) and of the other page (`to`). */
  readonly envelope: SignalEnvelope;
  /** The `open` payload received from the other page, or null if this page initiates the circuit. */
  readonly opening: Bytes | null;
  /** Sends a payload through the signaling server. An empty payload tells the other page to close the circuit. */
  send(payload: Bytes): void;
  /** Adds the link to the worker, and returns the port for its frames. Returns null if there is no worker. */
  addPort(link: string): MessagePort | null;
  /**
   * An early copy of this page's greeting. The page that accepts a circuit sends it during the handshake, so that the
   * peer's node learns this node's capabilities sooner.
   */
  readonly preview?: string;
  onPreview?(link: string, text: string): void;
}

/** Whether a payload is the first one of a circuit. */
export function isOpening(payload: Bytes): boolean {
  return payload[0] === Payload.open;
}

/**
 * A path through the signaling server (docs/decisions/network.md). It opens once the other page has proved that it
 * has the cluster's secret. It closes at the first payload that is missing, repeated, altered or out of order. Only its
 * check for silence uses a timer, so it works at full speed in a hidden page.
 */
export class Circuit extends Path {
  readonly link: string;
  readonly kind = 'server';
  channel: 'relay' | null = null;
  isOpen = false;
  bufferedBytes = 0;

  readonly #handshake: CircuitHandshake;
  /** Null until the other page's share arrives. */
  #keys: Promise<CircuitKeys> | null = null;
  #sent = 0;
  #received = 0;
  /** WebCrypto is asynchronous. These promises keep the records in order. */
  #sending: Promise<void>;
  #receiving = Promise.resolve();
  readonly #window: CreditWindow;
  /** Records that are queued until the flow control window has room for them. */
  readonly #waiting: Bytes[] = [];
  #port: MessagePort | null = null;
  /**
   * The encrypted goodbye. `payload` is null while the newest goodbye is being encrypted. The previous goodbye is not
   * kept as a fallback, because its lease id may refer to a log that this tab no longer uses.
   */
  #lastWords: { payload: Bytes | null } = { payload: null };
  #silentPeriods = 0;
  #cancelPeriod: () => void;
  #isClosed = false;

  constructor(private readonly options: CircuitOptions) {
    super();
    const { opening, web, keys, envelope } = options;
    this.#window = new CreditWindow(web.clock, { minBytes: MIN_WINDOW_BYTES });
    web.clock.watchCounters?.(() =>
      this.isOpen
        ? { circuitBytes: this.bufferedBytes, circuitWindowBytes: this.#window.unacknowledgedBytes }
        : null,
    );
    this.link = createId(web.crypto);
    this.#handshake = new CircuitHandshake(keys, envelope, opening === null);
    this.#cancelPeriod = web.clock.after(PERIOD_MS, () => this.#onPeriod());
    const type = opening === null ? Payload.open : Payload.answer;
    this.#sending = this.#handshake.share.then((share) => options.send(prefixed(type, share)));
    if (opening === null) return;
    const share = opening.subarray(1);
    this.#begin(share);
    // The server may have sent this nonce, in order to decrypt the response once it has the cluster's secret.
    if (!hasEphemeralKey(share)) return;
    // Send the greeting without waiting for the peer's first record. Only the author of the share can decrypt it.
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
      if (type === Payload.answer) this.#begin(body);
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
  #begin(share: Bytes): void {
    this.#keys = this.#handshake.agree(share);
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
        // A page that is too old sends no timestamp, and must still get as far as its greeting.
        this.#window.onAck(body.byteLength === TIME_BYTES ? new DataView(body).getFloat64(0) : undefined);
        this.#drain();
        return;
      case Record.frame:
        this.#port?.postMessage(body, [body]);
        return;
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
