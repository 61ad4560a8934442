import type { MemberId, RequestId } from '../../core/common/ids.ts';
import type {
  ForwardRequest,
  OperationResult,
  RaftMessage,
  ReadIndexRequest,
} from '../../core/raft/message.ts';
import { isFirstCopy, rejected, whyUnreadable } from '../../core/raft/requests.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { Request } from './session.ts';

/**
 * A proxied request times out after this many election timeouts, but no sooner than `MIN_RELAY_MS`. The observer then
 * retries it.
 */
const RELAY_TIMEOUTS = 3;
const MIN_RELAY_MS = 3000;
/** A command also gets the time to cross the slowest line that the leader waits for, or each retry would start over. */
const SLOWEST_BYTES_PER_MS = 32;

/**
 * Runs observers' requests as if they came from this node's own clients, and sends back the responses
 * (docs/decisions/membership.md). The proxy never confirms a request by itself: like any other request, it goes to
 * this node's parent or leader.
 */
export class ObserverProxy {
  /** The newest attempt of each operation in progress, by observer and request. */
  readonly #attempts = new Map<string, number>();
  /** The configuration changes and leadership transfers received so far, kept so that duplicates are ignored. */
  readonly #once = new Set<string>();

  constructor(
    private readonly raft: Raft,
    private readonly request: Request,
    private readonly send: (message: RaftMessage) => void,
  ) {}

  /** Handles a request from one of this node's observers. Returns false for any other message. */
  receive(message: RaftMessage): boolean {
    if (!this.raft.observers.children.has(message.from)) return false;
    if (message.type === 'forwardRequest') this.#passOn(message);
    else if (message.type === 'readIndexRequest') this.#ask(message);
    else return false;
    return true;
  }

  get #timeoutMs(): number {
    const { election, options } = this.raft;
    return Math.max(MIN_RELAY_MS, RELAY_TIMEOUTS * election.timeoutRange[0] * options.tickMs);
  }

  #passOn({ from, request, attempt, operation }: ForwardRequest): void {
    const name = `${from} ${request}`;
    const isInFlight = this.#attempts.has(name);
    this.#attempts.set(name, Math.max(attempt, this.#attempts.get(name) ?? 0));
    // Ignore the observer's retry while the command is in flight, because this node does its own retries.
    if (isInFlight) return;
    if (operation.kind !== 'command' && !isFirstCopy(this.#once, `${name} ${attempt}`)) {
      this.#attempts.delete(name);
      return;
    }
    const unreadable = whyUnreadable(this.raft, operation);
    const respond = (result: OperationResult): void => this.#respond(from, request, result);
    const transferMs =
      operation.kind === 'command' ? Math.floor(operation.command.length / SLOWEST_BYTES_PER_MS) : 0;
    if (unreadable === null) this.request(operation, this.#timeoutMs + transferMs, respond);
    else respond(rejected(unreadable));
  }

  #respond(to: MemberId, request: RequestId, result: OperationResult): void {
    const name = `${to} ${request}`;
    const attempt = this.#attempts.get(name) ?? 0;
    this.#attempts.delete(name);
    if (hasNoResponse(result)) return;
    const envelope = { from: this.raft.id, to, term: this.raft.term };
    this.send({ type: 'forwardResponse', ...envelope, request, attempt, result });
  }

  #ask({ from: to, batch }: ReadIndexRequest): void {
    this.request({ kind: 'read' }, this.#timeoutMs, (result) => {
      if (hasNoResponse(result)) return;
      const readIndex = result.outcome === 'ok' ? result.index : null;
      const envelope = { from: this.raft.id, to, term: this.raft.term };
      this.send({ type: 'readIndexResponse', ...envelope, batch, readIndex });
    });
  }
}

/**
 * Whether to send no response, as if the request had been lost. The observer decides how long to retry, and finds
 * another parent if this node has stopped or was removed.
 */
function hasNoResponse(result: OperationResult): boolean {
  return result.outcome !== 'ok' && ['timed-out', 'not-running', 'not-a-member'].includes(result.code);
}
