import { timeoutUntil } from '../../shared/base/deadline.ts';
import type { SessionResult } from '../../shared/base/results.ts';
import { openingRequest, requestInSession, type SessionPlace } from '../../core/session/client.ts';
import { ReplyDecoder } from '../../core/session/envelope.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Command } from './command-queue.ts';
import { rejection, resultOf, SESSION_TTL_MS, type Request } from './session.ts';

/**
 * Sessions of clients outside this node. Such a client may repeat a write at another node. It numbers its writes
 * itself, so the state machine recognises the repeated ones (dissertation §6.3).
 */
export class ClientSessions {
  readonly #replies = new ReplyDecoder();

  constructor(
    private readonly clock: Clock,
    private readonly request: Request,
  ) {}

  /** `done` gets the session's id. A client that got no response may open another session: the unused one expires. */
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

  /** Like `NodeSession.add`, but the command keeps no order with others, and the core retries it. */
  add(place: SessionPlace, command: Command): void {
    const timeout = timeoutUntil(command.deadline, this.clock.now());
    this.request(requestInSession(place, command.bytes), timeout, (result) => {
      if (result.outcome !== 'ok') {
        command.onResult(result);
        return;
      }
      const reply = this.#replies.decode(result.value);
      command.onResult(reply.kind === 'done' ? resultOf(result, reply) : rejection(reply, 'The client’s'));
    });
  }
}
