import type { OperationResult } from '../core/raft/message.ts';

/** `revision`: the entry with which the command was applied, if the result's own entry has only repeated it. */
export type CommandResult = OperationResult & { readonly revision?: number };
export type OnResult = (result: CommandResult) => void;

/** A command of this node that has no result yet. */
export interface QueuedCommand {
  readonly sequence: number;
  bytes: Uint8Array;
  readonly deadline: number;
  readonly onResult: OnResult;
  /** How often it was given to the driver. */
  attempts: number;
  /** How many requests for it the driver has not answered yet. */
  inFlight: number;
  /** Cancels the timer for its deadline. Null: there is none, because the driver watches the deadline. */
  cancelTimer: (() => void) | null;
  isEnded: boolean;
  previous: QueuedCommand | null;
  next: QueuedCommand | null;
}

/** Commands in the order of their calls. It is a linked list, because thousands of them may end in any order. */
export class CommandQueue {
  first: QueuedCommand | null = null;
  /** The next command to send. Null: all are sent. */
  cursor: QueuedCommand | null = null;
  size = 0;
  /** The size of the commands that were sent at least once. */
  sentBytes = 0;
  #last: QueuedCommand | null = null;
  lastSequence = 0;

  /** Sequence numbers continue from one session to the next. The state machine accepts gaps between them. */
  takeSequence(): number {
    this.lastSequence += 1;
    return this.lastSequence;
  }

  add(bytes: Uint8Array, deadline: number, onResult: OnResult): QueuedCommand {
    const previous = this.#last;
    const command: QueuedCommand = {
      sequence: this.takeSequence(),
      bytes,
      deadline,
      onResult,
      attempts: 0,
      inFlight: 0,
      cancelTimer: null,
      isEnded: false,
      previous,
      next: null,
    };
    if (previous === null) this.first = command;
    else previous.next = command;
    this.#last = command;
    this.cursor ??= command;
    this.size += 1;
    return command;
  }

  /** Counts an attempt, and moves the cursor past the command. */
  onSent(command: QueuedCommand): void {
    if (command.attempts === 0) this.sentBytes += command.bytes.length;
    command.attempts += 1;
    command.inFlight += 1;
    this.cursor = command.next;
  }

  remove(command: QueuedCommand): void {
    const { previous, next } = command;
    if (previous === null) this.first = next;
    else previous.next = next;
    if (next === null) this.#last = previous;
    else next.previous = previous;
    if (this.cursor === command) this.cursor = next;
    this.size -= 1;
    if (command.attempts > 0) this.sentBytes -= command.bytes.length;
    command.cancelTimer?.();
    command.isEnded = true;
    command.previous = null;
    command.next = null;
  }

  /** Whether the cursor has yet to pass the command. */
  isToBeSent({ sequence }: QueuedCommand): boolean {
    return this.cursor !== null && this.cursor.sequence <= sequence;
  }

  /** A new list, so the queue may change while the caller reads it. */
  all(): QueuedCommand[] {
    const commands: QueuedCommand[] = [];
    for (let command = this.first; command !== null; command = command.next) commands.push(command);
    return commands;
  }
}
