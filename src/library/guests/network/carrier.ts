import type { Bytes } from './noise.ts';

/** Carries the payloads of wires between the pages in a guests' room, in order. It is not trusted. */
export interface PayloadCarrier {
  readonly kind: 'server' | 'local';
  /** False: the carrier is only for a wire's first texts and its signals. */
  readonly allowsData: boolean;
  /** Returns false if the payload was dropped because this peer's queue is full. */
  send(peer: string, payload: Bytes): boolean;
  close(): void;
}

export interface CarrierHandlers {
  onPayload(carrier: PayloadCarrier, peer: string, payload: Bytes): void;
  /** Payloads from or to the peer may be lost. */
  onLost(carrier: PayloadCarrier, peer: string): void;
  /** The peer has a new socket to the server. */
  onJoined(peer: string): void;
  onAllLost(carrier: PayloadCarrier): void;
  /** The members or the state of the carrier have changed. */
  onChange(): void;
}

/** Bounds each queue of one wire. `MessageStream` keeps less than this in flight. */
export const MAX_WAITING_BYTES = 2 * 1024 * 1024;
