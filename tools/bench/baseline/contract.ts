import type { LoadResult } from '../samples.ts';

/**
 * A load for the baseline, which is the same tabs, channels and storage without Raft. Worker 0 drives. The others write
 * and respond.
 */
export type BaselineLoad =
  /** Bare replication, or round trips between two workers. The requests come from the worker or from the page. */
  | {
      readonly kind: 'replicate' | 'round-trip';
      readonly inFlight: number;
      readonly bytes: number;
      readonly durationMs: number;
      readonly from: 'worker' | 'page';
    }
  /** Strict writes in this tab alone, one after the other. */
  | { readonly kind: 'write'; readonly bytes: number; readonly durationMs: number }
  /** Sends this many bytes one way, as fast as the channel allows. */
  | { readonly kind: 'transfer'; readonly bytes: number };

export interface BaselineApi {
  /** Resolves with the time at which all channels were open, in milliseconds since the epoch. */
  ready(): Promise<number>;
  run(load: BaselineLoad): Promise<LoadResult>;
  /** Deletes what this tab has stored. */
  end(): Promise<void>;
}

export interface BaselinePlace {
  readonly room: string;
  readonly index: number;
  readonly tabs: number;
}

/**
 * A request of the page. The port carries lists of all requests that one task of the event loop makes. The responses
 * are lists of the numbers of completed requests. An empty list is the last one.
 */
export interface PageRequest {
  readonly number: number;
  readonly command: Uint8Array;
}
