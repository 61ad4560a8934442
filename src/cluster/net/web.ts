import type { DeviceClock } from '../../base/clock.ts';

export type WebCrypto = Pick<Crypto, 'subtle' | 'getRandomValues'>;

/**
 * All that the mesh and the guests' network take from their page. They use no global timer, time or random number. So the
 * simulator runs both, and replaces only this (docs/decisions/testing.md).
 */
export interface Web {
  readonly clock: DeviceClock;
  /** The cipher, and the source of all ids and random choices. */
  readonly crypto: WebCrypto;
  /** Calls back after the tasks that are queued now. A timer would wait for a second in a hidden page. */
  inNextTask(callback: () => void): void;
  /** Returns a function that removes the listener. */
  listen(event: 'online' | 'pagehide', listener: () => void): () => void;
  /** Throws if the browser rejects the URL. */
  openSocket(url: string): WebSocket;
  openBroadcast(name: string): BroadcastChannel;
  /** Runs `use` with a Web Lock, until its result settles. `signal` cancels a request that still waits. */
  withLock(name: string, signal: AbortSignal | undefined, use: () => unknown): Promise<unknown>;
  /** Without WebRTC, a page reaches other browsers only through the signaling server. */
  hasWebRtc(): boolean;
  createConnection(iceServers: RTCIceServer[]): RTCPeerConnection;
}
