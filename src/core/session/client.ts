import type { CommandOperation } from '../raft/message.ts';
import { IntegerMap } from '../common/integer-map.ts';
import { encodeEnvelope } from './envelope.ts';

/** A command's place in its client's session. */
export interface SessionPlace {
  /** The session's id. */
  readonly id: number;
  readonly sequence: number;
  /** The lowest sequence number for which the client still awaits a reply. */
  readonly lowestPending: number;
}

/**
 * The client's side of a session. It numbers commands, and remembers which ones wait for a reply. Several commands
 * may be in flight, and they may end in any order.
 */
export class ClientSession {
  #nextSequence = 1;
  #lowestPending = 1;
  readonly #pending = new IntegerMap<true>();

  constructor(readonly id: number) {}

  /** Assigns the next command's sequence number, which all retries reuse. Call `end` once it has its reply. */
  begin(): SessionPlace {
    const sequence = this.#nextSequence;
    this.#nextSequence += 1;
    this.#pending.set(sequence, true);
    return { id: this.id, sequence, lowestPending: this.#lowestPending };
  }

  /** Ends a command that has its reply, or that the client has given up. */
  end({ sequence }: SessionPlace): void {
    this.#pending.delete(sequence);
    while (this.#lowestPending < this.#nextSequence && !this.#pending.has(this.#lowestPending))
      this.#lowestPending += 1;
  }
}

/** Wraps a command in a session envelope, and encodes it for the log. */
export function encodeInSession(place: SessionPlace, command: Uint8Array): Uint8Array {
  const { id: session, sequence, lowestPending } = place;
  return encodeEnvelope({ kind: 'session', session, sequence, lowestPending, command });
}

/** Creates the request that opens a session. A retry may open a second session, which simply expires unused. */
export function openingRequest(ttlMs: number): CommandOperation {
  return { kind: 'command', command: encodeEnvelope({ kind: 'open', ttlMs }), repeatable: true };
}

/** The request for a command that need not be ordered relative to others. The core retries it. */
export function requestInSession(place: SessionPlace, command: Uint8Array): CommandOperation {
  return { kind: 'command', command: encodeInSession(place, command), repeatable: true };
}
