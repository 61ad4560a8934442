import type { SimConnection } from './connection.ts';
import type { SimDataChannel } from './data-channel.ts';

type Signal =
  | RTCSessionDescriptionInit
  | { readonly type: 'candidate'; readonly candidate: RTCIceCandidateInit };

/** The part of simple-peer that the mesh uses. The real one sets real timers, which virtual time cannot move. */
export class SimPeer {
  readonly _channel: SimDataChannel;
  readonly #listeners = new Map<string, (value?: unknown) => void>();

  constructor(
    readonly _pc: SimConnection,
    isInitiator: boolean,
  ) {
    this._channel = _pc.createDataChannel('control', { id: 0 });
    this._channel.onopen = () => this.#emit('connect');
    this._channel.onmessage = ({ data }) => this.#emit('data', data);
    this._channel.onclose = () => this.#emit('close');
    _pc.onicecandidate = ({ candidate }) => this.#emit('signal', { type: 'candidate', candidate });
    _pc.onconnectionstatechange = () => {
      this.#emit('iceStateChange', _pc.iceConnectionState);
      if (_pc.iceConnectionState === 'failed') this.#emit('close');
    };
    if (isInitiator) void this.#describe();
  }

  on(event: string, listener: (value?: unknown) => void): void {
    this.#listeners.set(event, listener);
  }

  signal(signal: Signal): void {
    if (signal.type === 'candidate') void this._pc.addIceCandidate();
    else void this._pc.setRemoteDescription(signal);
    if (signal.type === 'offer') void this.#describe();
  }

  send(text: string): void {
    this._channel.send(text);
  }

  destroy(): void {
    this._pc.close();
  }

  async #describe(): Promise<void> {
    await this._pc.setLocalDescription();
    this.#emit('signal', this._pc.localDescription);
  }

  #emit(event: string, value?: unknown): void {
    if (!this._pc.isClosed) this.#listeners.get(event)?.(value);
  }
}
