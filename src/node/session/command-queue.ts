import type { Deadline } from '../../shared/base/deadline.ts';
import type { OperationResult } from '../../core/raft/message.ts';

/**
 * The result of a command. If its entry was a duplicate, `revision` is the index at which the command was first
 * applied.
 */
export type CommandResult = OperationResult & { readonly revision?: number };
export type OnResult = (result: CommandResult) => void;

/** A command of this node that has no result yet. */
export interface Command {
  bytes: Uint8Array;
  readonly deadline: Deadline;
  onResult(result: CommandResult): void;
}

/** Commands with consecutive sequence numbers and one deadline. They are sent, retried and ended together. */
export class Batch {
  readonly commands: [Command, ...Command[]];
  /** The size of the commands. */
  bytes: number;
  /** How many times the batch has been submitted to the driver. */
  attempts = 0;
  /** The batch was sent, possibly as part of a larger one that was split. It occupies the send window until it ends. */
  isAdmitted = false;
  /** The number of attempts that are still awaiting a result, excluding those reported as lost. */
  inFlight = 0;
  /** The value of `SendWindow.round` when the batch was last sent. */
  round = 0;
  /**
   * The cancel functions of the attempts reported as lost. These attempts stay pending, because they may only be slow
   * and a late reply can still complete the batch.
   */
  readonly lost: (() => void)[] = [];
  /** Cancels the batch's deadline timer. Null while a request is in flight, because the driver then times it out. */
  cancelTimer: (() => void) | null = null;
  isEnded = false;
  previous: Batch | null = null;
  next: Batch | null = null;

  /** `sequence` is the number of the first command. */
  constructor(
    readonly sequence: number,
    command: Command,
  ) {
    this.commands = [command];
    this.bytes = command.bytes.length;
  }

  get lastSequence(): number {
    return this.sequence + this.commands.length - 1;
  }

  get deadline(): Deadline {
    return this.commands[0].deadline;
  }
}

/** Batches in the order of their calls. It is a linked list, because thousands of them may end in any order. */
export class CommandQueue {
  first: Batch | null = null;
  last: Batch | null = null;
  /** The next batch to send. Null: all are sent. */
  cursor: Batch | null = null;
  /** The number of commands. */
  size = 0;
  /** The total size of the batches that have been sent and have not ended. */
  sentBytes = 0;
  lastSequence = 0;

  /** Allocates the next sequence number. Numbers do not restart in a new session, and the state machine allows gaps. */
  takeSequence(): number {
    this.lastSequence += 1;
    return this.lastSequence;
  }

  /** Starts a new batch. */
  add(command: Command): Batch {
    const batch = new Batch(this.takeSequence(), command);
    this.#insert(batch, this.last);
    this.cursor ??= batch;
    return batch;
  }

  /**
   * Returns the last batch if another command can join it, and null otherwise. The batch must be unsent and end with
   * the latest sequence number, so that its numbers stay consecutive.
   */
  openBatch(): Batch | null {
    const { last } = this;
    return last?.lastSequence === this.lastSequence && !last.isAdmitted ? last : null;
  }

  /** Appends a command to the batch that `openBatch` returned. */
  extend(batch: Batch, command: Command): void {
    this.takeSequence();
    batch.commands.push(command);
    batch.bytes += command.bytes.length;
    this.size += 1;
  }

  /** Splits a batch into single-command batches. `attempts` counts the earlier attempts that may still take effect. */
  split(batch: Batch, attempts: number): Batch[] {
    let { previous } = batch;
    this.remove(batch);
    return batch.commands.map((command, at) => {
      const single = new Batch(batch.sequence + at, command);
      single.attempts = attempts;
      this.#admit(single);
      this.#insert(single, previous);
      this.rewindTo(single);
      previous = single;
      return single;
    });
  }

  /** Counts an attempt, and moves the cursor past the batch. */
  onSent(batch: Batch): void {
    this.#admit(batch);
    batch.attempts += 1;
    batch.inFlight += 1;
    this.cursor = batch.next;
  }

  remove(batch: Batch): void {
    const { previous, next } = batch;
    this.#link(previous, next);
    if (this.cursor === batch) this.cursor = next;
    this.size -= batch.commands.length;
    if (batch.isAdmitted) this.sentBytes -= batch.bytes;
    batch.isEnded = true;
    batch.previous = null;
    batch.next = null;
    batch.cancelTimer?.();
    for (const cancel of batch.lost) cancel();
  }

  /** Whether the batch is at or after the cursor, and so is due to be sent or resent. */
  isToBeSent({ sequence }: Batch): boolean {
    return this.cursor !== null && this.cursor.sequence <= sequence;
  }

  rewindTo(batch: Batch): void {
    if (!this.isToBeSent(batch)) this.cursor = batch;
  }

  /** Returns a copy of the list, so the caller may modify the queue while iterating. */
  all(): Batch[] {
    const batches: Batch[] = [];
    for (let batch = this.first; batch !== null; batch = batch.next) batches.push(batch);
    return batches;
  }

  #admit(batch: Batch): void {
    if (!batch.isAdmitted) this.sentBytes += batch.bytes;
    batch.isAdmitted = true;
  }

  #insert(batch: Batch, previous: Batch | null): void {
    this.#link(batch, previous === null ? this.first : previous.next);
    this.#link(previous, batch);
    this.size += 1;
  }

  #link(previous: Batch | null, next: Batch | null): void {
    if (previous === null) this.first = next;
    else previous.next = next;
    if (next === null) this.last = previous;
    else next.previous = previous;
  }
}
