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
  /** How often the batch was given to the driver. */
  attempts = 0;
  /** The batch was sent, possibly as part of a larger one that was split. It occupies the send window until it ends. */
  isAdmitted = false;
  /** How many of its requests have no result and are not reported as lost. */
  inFlight = 0;
  /** The round of the `SendWindow` in which it was last sent. */
  round = 0;
  /** Each cancels a request that was reported as lost. Such a request may only be slow, so its reply still counts. */
  readonly lost: (() => void)[] = [];
  /** Cancels the timer for its deadline. Null: there is none, because the driver watches the deadline. */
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
  /** The size of the admitted batches. */
  sentBytes = 0;
  lastSequence = 0;

  /** Sequence numbers continue from one session to the next. The state machine accepts gaps between them. */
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

  /** The batch that the next command may join: it is unsent, and the next sequence number continues it. */
  openBatch(): Batch | null {
    const { last } = this;
    return last?.lastSequence === this.lastSequence && !last.isAdmitted ? last : null;
  }

  /** Adds to the open batch. */
  extend(batch: Batch, command: Command): void {
    this.takeSequence();
    batch.commands.push(command);
    batch.bytes += command.bytes.length;
    this.size += 1;
  }

  /** Replaces a batch by one for each of its commands. `attempts`: how many earlier attempts may still take effect. */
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

  /** Whether the cursor has yet to pass the batch. */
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
