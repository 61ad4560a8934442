import { timeoutUntil } from '../../shared/base/deadline.ts';
import type { SessionResult } from '../../shared/base/results.ts';
import { openingRequest, requestInSession, type SessionPlace } from '../../core/session/client.ts';
import { ReplyDecoder } from '../../core/session/envelope.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Command } from './command-queue.ts';
import { rejection, resultOf, SESSION_TTL_MS, type Request } from './session.ts';

/**
 * Runs the sessions of external clients, which may retry a write on another node. Each client numbers its own writes,
 * so that the state machine can detect duplicates (dissertation §6.3).
 */
export class ClientSessions {
  readonly #replies = new ReplyDecoder();

  constructor(
    private readonly clock: Clock,
    private readonly request: Request,
  ) {}

  /** Opens a session and passes its id to `done`. Retrying is safe, because an unused session simply expires. */
  open(timeoutMs: number, done: (result: SessionResult) => void): void {
    this.request(openingRequest(SESSION_TTL_MS), timeoutMs, (result) => {
      if (result.outcome !== 'ok') {
        done(result);
        return;
      }
      const reply = this.#replies.decode(result.value);
      if (reply.kind === 'opened') done({ outcome: 'ok', session: reply.session });
      else done({ outcome: 'unknown', code: 'session-expired', reason: 'No session was opened.' });
    });
  }

  /**
   * Submits a client's command. Unlike `NodeSession.add`, this does not order commands, and the core does the retries.
   */
  add(place: SessionPlace, command: Command): void {
    const timeout = timeoutUntil(command.deadline, this.clock.now());
    this.request(requestInSession(place, command.bytes), timeout, (result) => {
      if (result.outcome !== 'ok') {
        command.onResult(result);
        return;
      }
      const reply = this.#replies.decode(result.value);
      command.onResult(
        reply.kind === 'done' ? resultOf(result.index, result.term, reply) : rejection(reply, 'The client’s'),
      );
    });
  }
}
