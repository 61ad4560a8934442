import type { Bytes } from './noise.ts';

/** An ordered but untrusted transport for the payloads of wires between guests and members. */
export interface PayloadCarrier {
  readonly kind: 'server' | 'local';
  /** False if the carrier may be used only for admission and WebRTC signaling. */
  readonly allowsData: boolean;
  /** Returns false if the payload was dropped because this peer's queue is full. */
  send(peer: string, payload: Bytes): boolean;
  close(): void;
}

export interface CarrierHandlers {
  onPayload(carrier: PayloadCarrier, peer: string, payload: Bytes): void;
  /** Called when payloads to or from the peer may have been lost. */
  onLost(carrier: PayloadCarrier, peer: string): void;
  /** Called when the peer opens a new socket to the server. */
  onJoined(peer: string): void;
  onAllLost(carrier: PayloadCarrier): void;
  /** Called when the carrier's members or state change. */
  onChange(): void;
}

/** The size limit for each of a wire's queues. The flow control of `MessageStream` stays below it. */
export const MAX_WAITING_BYTES = 2 * 1024 * 1024;
