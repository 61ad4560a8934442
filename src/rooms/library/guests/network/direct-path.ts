import { usesTurn } from '../../../../tab/webrtc/ice-report.ts';
import type { IceServers } from '../../../../tab/webrtc/ice-servers.ts';
import type { Web } from '../../../../tab/net/web.ts';
import { MAX_WAITING_BYTES } from './carrier.ts';

/**
 * The maximum number of signals accepted from the peer, because each ICE candidate makes the browser send packets. It
 * allows for one session description and the candidates of a device with many network interfaces.
 */
const MAX_SIGNALS = 50;
const CONNECT_TIMEOUT_MS = 15_000;
/** How long to keep the connection open after a goodbye, so that earlier messages can arrive. */
const GOODBYE_MS = 5000;
const GOODBYE = new Uint8Array(1);

export type SignalingRole = 'offerer' | 'answerer';

export interface DirectHandlers {
  onSignal(signal: string): void;
  /** Called when the data channel opens, and whenever ICE selects another candidate pair. */
  onOpen(kind: 'direct' | 'turn'): void;
  onText(text: string): void;
  /** Called once when the connection ends, unless this end has called `close`. */
  onClose(): void;
}

/**
 * A WebRTC connection with one data channel. DTLS is enough to protect its messages, because the certificate
 * fingerprints are exchanged over the encrypted wire. Data is sent as strings; a binary message (a goodbye) announces
 * that the sender is closing.
 */
export class DirectPath {
  /** The connection and its data channel are null until the ICE servers are known. */
  #connection: RTCPeerConnection | null = null;
  #channel: RTCDataChannel | null = null;
  /** A promise chain that runs the asynchronous signaling steps in order. */
  #steps: Promise<RTCPeerConnection>;
  #signals = 0;
  #cancelTimeout: () => void;
  #isClosed = false;

  constructor(
    private readonly web: Web,
    readonly role: SignalingRole,
    iceServers: IceServers,
    private readonly handlers: DirectHandlers,
  ) {
    this.#cancelTimeout = web.clock.after(CONNECT_TIMEOUT_MS, this.#fail);
    this.#steps = iceServers.renew().then(() => this.#connect(iceServers.list));
    this.#step(async (connection) => {
      if (role === 'offerer') await this.#describe(connection);
    });
  }

  /** Handles a signal from the other end. The first is the session description; an invalid one ends the attempt. */
  signal(signal: string): void {
    this.#signals += 1;
    if (this.#signals === 1) {
      this.#step(async (connection) => {
        // Strip embedded candidates, which would bypass `MAX_SIGNALS`.
        const sdp = signal.replace(/^a=candidate.*\r?\n?/gim, '');
        await connection.setRemoteDescription({ type: this.role === 'offerer' ? 'answer' : 'offer', sdp });
        if (this.role === 'answerer') await this.#describe(connection);
      });
    } else if (this.#signals <= MAX_SIGNALS) {
      // Errors are ignored, because a browser may reject a kind of candidate that another browser produces.
      const candidate = { candidate: signal, sdpMLineIndex: 0 };
      this.#step(async (connection) => connection.addIceCandidate(candidate).catch(() => undefined));
    }
  }

  /** Returns false if the message could not be sent. */
  send(text: string | Uint8Array<ArrayBuffer>): boolean {
    const channel = this.#channel;
    if (channel?.readyState !== 'open' || channel.bufferedAmount > MAX_WAITING_BYTES) return false;
    try {
      // The cast is needed because `send` has overloads for strings and for bytes, but none for their union.
      channel.send(text as string);
      return true;
    } catch {
      return false;
    }
  }

  /** Sends a goodbye and lets the other end close the connection, so that earlier messages are still delivered. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelTimeout();
    if (this.send(GOODBYE)) this.#cancelTimeout = this.web.clock.after(GOODBYE_MS, this.#fail);
    else this.#fail();
  }

  readonly #fail = (): void => {
    this.#cancelTimeout();
    this.#connection?.close();
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.handlers.onClose();
  };

  #step(work: (connection: RTCPeerConnection) => unknown): void {
    this.#steps = this.#steps.then(async (connection) => {
      await work(connection);
      return connection;
    });
    this.#steps.catch(this.#fail);
  }

  #connect(iceServers: RTCIceServer[]): RTCPeerConnection {
    if (this.#isClosed) throw new Error('the path is closed');
    const connection = this.web.createConnection(iceServers);
    this.#connection = connection;
    const channel = connection.createDataChannel('guest', { negotiated: true, id: 0 });
    this.#channel = channel;
    connection.onicecandidate = ({ candidate }) => {
      const text = candidate?.candidate;
      if (text) this.#step(() => this.#emit(text));
    };
    connection.onconnectionstatechange = () => {
      if (connection.connectionState === 'failed') this.#fail();
    };
    // Treat any additional data channel as a protocol violation.
    connection.ondatachannel = this.#fail;
    channel.onclose = this.#fail;
    channel.onmessage = ({ data }) => {
      if (typeof data !== 'string') this.#fail();
      else if (!this.#isClosed) this.handlers.onText(data);
    };
    const report = (): void =>
      this.#step(async () => {
        const kind = usesTurn(await connection.getStats()) ? 'turn' : 'direct';
        if (!this.#isClosed) this.handlers.onOpen(kind);
      });
    channel.onopen = () => {
      this.#cancelTimeout();
      const ice = connection.sctp?.transport.iceTransport;
      if (ice) ice.onselectedcandidatepairchange = report;
      report();
    };
    return connection;
  }

  async #describe(connection: RTCPeerConnection): Promise<void> {
    await connection.setLocalDescription();
    this.#emit(connection.localDescription?.sdp ?? '');
  }

  #emit(signal: string): void {
    if (!this.#isClosed) this.handlers.onSignal(signal);
  }
}
