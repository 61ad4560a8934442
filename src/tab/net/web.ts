import type { DeviceClock } from '../../shared/base/clock.ts';

export type WebCrypto = Pick<Crypto, 'subtle' | 'getRandomValues'>;

/**
 * The browser APIs used by the mesh and the guest network. Neither uses global timers, clocks or randomness, so the
 * simulator can run both by replacing only this interface (docs/decisions/lab.md).
 */
export interface Web {
  readonly clock: DeviceClock;
  /** The WebCrypto implementation, used for encryption and for all ids and random choices. */
  readonly crypto: WebCrypto;
  /** Calls back after the tasks that are queued now. A timer would wait for a second in a hidden page. */
  inNextTask(callback: () => void): void;
  /** Adds a listener for page events. Returns a function that removes the listener. */
  listen(event: 'online' | 'pagehide', listener: () => void): () => void;
  /** Opens a WebSocket. Throws if the browser rejects the URL. */
  openSocket(url: string): WebSocket;
  openBroadcast(name: string): BroadcastChannel;
  /** Runs `use` with a Web Lock, until its result settles. `signal` cancels a request that still waits. */
  withLock(name: string, signal: AbortSignal | undefined, use: () => unknown): Promise<unknown>;
  /** Whether WebRTC is available. Without WebRTC, a page reaches other browsers only through the signaling server. */
  hasWebRtc(): boolean;
  createConnection(iceServers: RTCIceServer[]): RTCPeerConnection;
}
