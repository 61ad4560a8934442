import type { AgentCalls, NodeControl, Registration, Report } from '../contract/contract.ts';

/** The names and messages by which the test, its pages and their workers find each other. */

/** The global function through which each page calls the test. */
export const BINDING = '__tabraftReport';
/** The name of the global that holds the page's `AgentCalls`. */
export const AGENT = '__tabraftAgent';
/** The name of a global that is true in pages opened by `openKeeper`. */
export const KEEPER = '__tabraftKeeper';
/** The test serves the instrumented worker here, on whatever origin asks for it. */
export const WORKER_PATH = '/__tabraft__/worker.js';

/**
 * A message from a page to the test. `document` identifies one load of one frame. The test responds to a message that
 * has `member` with a `Registration`.
 */
export type PageMessage = { readonly document: string } & (
  | { readonly reports: readonly Report[] }
  | { readonly member: string }
  | { readonly page: string }
);

export interface Bridge {
  [BINDING](message: PageMessage): Promise<Registration>;
  [AGENT]?: AgentCalls;
  [KEEPER]?: true;
}

/** A worker's message outside comlink. It uses comlink's port, so it arrives before the response to a later `flush`. */
export interface WorkerMessage {
  readonly tabraftTest?: { readonly report: Report } | { readonly member: string };
}

export interface WorkerCalls {
  readonly test: NodeControl & { onRegistered(registration: Registration): void };
}
