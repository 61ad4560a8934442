import type { Deadline } from '../../shared/base/deadline.ts';
import { decodeResult, type Rejection } from '../../core/kv/transaction.ts';
import type { HeldWrite } from '../calls/applied-writes.ts';
import type { Command, CommandResult } from '../session/command-queue.ts';
import type { WriteCall } from '../calls/ordered-calls.ts';
import type { Failure, WriteResult } from '../../shared/base/results.ts';
import type { CallOf, Respond } from '../contract/contract.ts';
import type { Replica } from '../replica/replica.ts';

/**
 * Starts tracing an operation. `about` is its key or encoded transaction. The returned function takes the result and
 * calls `done`.
 */
export type Follow = <T, R extends { readonly outcome: string }>(
  operation: string,
  about: string | null | Uint8Array,
  responseOf: (result: T) => R,
  done: (response: R) => void,
) => (result: T) => void;

/**
 * Tracks a write from the page's call until the response. Thousands of writes may be in flight, so this one object
 * serves all stages, which avoids allocating closures.
 */
export class PageWrite implements WriteCall, Command, HeldWrite {
  bytes: Uint8Array;
  readonly needsOwner: boolean;
  /** The write's position in a client's session, or null to use the node's own session. */
  readonly #place: CallOf<'transact'>['session'];
  readonly #usesSideSession: boolean;
  #onTraced: ((result: CommandResult) => void) | undefined;

  constructor(
    private readonly node: Replica & { readonly follow: Follow | null },
    private readonly port: Respond<WriteResult>,
    private readonly id: number,
    call: CallOf<'transact'>,
    readonly deadline: Deadline,
  ) {
    this.bytes = call.command;
    this.needsOwner = call.needsOwner === true;
    this.#place = call.session;
    // A write that needs the lease must stay in order with the call that ends the lease.
    this.#usesSideSession = call.usesSideSession === true && !this.needsOwner;
  }

  send(): void {
    const { follow, applied, session, sideSession, clients } = this.node;
    if (follow !== null)
      this.#onTraced = follow('transact', this.bytes, writeResultOf, (result) => applied.hold(this, result));
    if (this.#place === null) (this.#usesSideSession ? sideSession : session).add(this);
    else clients.add(this.#place, this);
  }

  onResult(result: CommandResult): void {
    if (this.#onTraced === undefined) this.node.applied.hold(this, writeResultOf(result));
    else this.#onTraced(result);
  }

  fail(failure: Failure): void {
    this.respond(failure);
  }

  respond(result: WriteResult): void {
    this.port(this.id, result);
  }
}

function writeResultOf(result: CommandResult): WriteResult {
  if (result.outcome !== 'ok') return result;
  const { term, index: answered, revision: index = answered } = result;
  const transaction = decodeResult(result.value);
  if (transaction.applied) return { outcome: 'ok', index, term };
  if ('malformed' in transaction)
    return { outcome: 'failed', code: 'invalid', reason: transaction.malformed };
  // An expired session is not a failed condition: the transaction could succeed in a new session.
  const code =
    'measure' in transaction && transaction.measure === 'session' ? 'session-expired' : 'assertion';
  return { outcome: 'failed', code, reason: reasonOf(transaction), index };
}

/** Pages of any release recognize a failed fence by the start of its reason (`version-fence.ts`). */
function reasonOf(rejection: Rejection): string {
  const key = shown(rejection.key);
  if (!('measure' in rejection))
    return `${key} is ${shown(rejection.actual)}, not ${shown(rejection.expected)}: nothing was changed.`;
  const { measure, actual } = rejection;
  if (measure === 'session')
    return `This tab was out of touch with the cluster for too long to own ${key}: nothing was changed.`;
  if (measure === 'room') return 'Too many tabs wait for locks.';
  if (measure === 'range') return 'A range of keys has changed: nothing was changed.';
  if (measure === 'lock') return `The lock ${key} is no longer held with this token.`;
  return `${key} has ${measure} ${actual}, which is not the expected one: nothing was changed.`;
}

function shown(value: string | null): string {
  if (value === null) return 'absent';
  return value.length <= 60 ? `"${value}"` : `"${value.slice(0, 60)}…"`;
}
