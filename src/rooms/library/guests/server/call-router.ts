import {
  GUEST_RESPONSE_TOPIC,
  GUESTS_WAIT_TOPIC,
  REQUEST_TOPIC,
  RESPONSE_TOPIC,
  type CallRequest,
  type ExecutorResponse,
} from '../../seam/action-protocol.ts';
import type { Topics } from '../../../../tab/supervisor/topics.ts';
import { PROGRESS_TOPIC } from '../protocol/messages.ts';
import type { GuestSession } from './session/guest-session.ts';

/**
 * The destination of guests' calls. It is `unknown` until this tab calls `withActions`, because only that add-on tracks
 * the executor. Until then, requests are broadcast: every page queues them, and only the executor runs them.
 */
type Executor = { readonly kind: 'unknown' } | { readonly kind: 'named'; page(): string | null };

/** Carries the requests of this member's guests to the executor of actions, and its responses back. */
export class CallRouter<V> {
  #executor: Executor = { kind: 'unknown' };
  /** True if a guest has polled the executor since the last tick. */
  #doGuestsWait = false;

  constructor(
    readonly topics: Topics,
    /** The guest sessions, keyed by tab id. That id is also the `opening` field of a guest's calls. */
    private readonly sessions: ReadonlyMap<string, GuestSession<V>>,
  ) {
    topics.on(GUEST_RESPONSE_TOPIC, (response: ExecutorResponse) => this.#onResponse(response));
    topics.greetingListeners.add((page) => this.#onGreeted(page));
  }

  /** Sets the function that returns the executor's page id, or null while there is no executor. */
  routeTo(page: () => string | null): void {
    this.#executor = { kind: 'named', page };
  }

  forward(request: CallRequest): void {
    if (request.wantsResponse) this.#doGuestsWait = true;
    if (this.#executor.kind === 'unknown') {
      this.topics.broadcast(REQUEST_TOPIC, request);
      return;
    }
    const page = this.#executor.page();
    if (page !== null) this.topics.deliver(page, REQUEST_TOPIC, request);
  }

  /** Tells the members that guests are waiting, because a guest cannot replace a missing executor itself. */
  tick(): void {
    const { topics } = this;
    if (this.#doGuestsWait && topics.page !== null) {
      topics.broadcast(GUESTS_WAIT_TOPIC, null);
      topics.deliver(topics.page, GUESTS_WAIT_TOPIC, null);
    }
    this.#doGuestsWait = false;
  }

  /** Forwards only the responses that reject or acknowledge a call. Guests do not monitor the executor's liveness. */
  #onResponse(response: ExecutorResponse): void {
    if (response.error === undefined && response.received === undefined) return;
    const session = this.sessions.get(response.opening);
    void session?.send({ type: 'topic', topic: RESPONSE_TOPIC, body: response });
    // The guest's other calls wait for the same transfer.
    if (response.isTransferring === true)
      session?.sendLossy({ type: 'topic', topic: PROGRESS_TOPIC, body: null });
  }

  /** Resends recent calls, which may have been lost before the page connected. */
  #onGreeted(page: string): void {
    const mayExecute = this.#executor.kind === 'unknown' || this.#executor.page() === page;
    if (mayExecute) for (const session of this.sessions.values()) session.calls.resend();
  }
}
