import { sameBytes } from '../../core/common/bytes.ts';
import { crc32 } from '../../core/raft/checksum.ts';
import type { Applied, SimNode } from '../nodes/node.ts';
import type { InvariantName } from '../common/invariant-names.ts';

/** Checks that all nodes apply the same commands, with the same results, and in the order of log time. */
export class MachineInvariants {
  /** The result of each applied command, from the first node that applied it. */
  readonly #responses = new Map<number, Applied>();
  /** The newest command that any node has applied. */
  #newest = { index: 0, timeMs: 0 };
  /** The checksum of the state after an entry, from the first node that reported it. */
  readonly #states = new Map<number, number>();
  /** Commands that were reported to a client as failed, by their bytes. */
  readonly #failed = new Set<string>();
  #firstKept = 0;

  constructor(private readonly violate: (invariant: InvariantName, detail: string) => void) {}

  forgetBefore(index: number): void {
    this.#firstKept = index;
    for (const known of [this.#responses, this.#states])
      for (const at of known.keys()) if (at < index) known.delete(at);
  }

  /** Records a command that was reported as failed, and checks that it has not been applied. It must never be. */
  onFailed(command: Uint8Array): void {
    this.#failed.add(command.join());
    for (const [index, applied] of this.#responses)
      if (sameBytes(applied.command, command)) this.#violateFailed(index);
  }

  #violateFailed(index: number): void {
    this.violate('what failed never happens', `the command at ${index} was reported as failed`);
  }

  onApply(node: SimNode, applied: Applied): void {
    const { index, timeMs, command, answer } = applied;
    if (this.#failed.size > 0 && this.#failed.has(command.join())) this.#violateFailed(index);
    this.#checkTime(node, index, timeMs);
    const known = this.#responses.get(index);
    if (known === undefined) this.#responses.set(index, applied);
    else if (!sameBytes(known.command, command))
      this.violate(
        'state machine safety',
        `${node.id} applies a different command at index ${index} than other nodes`,
      );
    else if (!sameBytes(known.answer, answer))
      this.violate(
        'deterministic state machine',
        `${node.id} returns a different result at index ${index} than other nodes`,
      );
  }

  /** Compares the whole state, including the parts that no result shows. */
  onState({ id }: SimNode, index: number, snapshot: Uint8Array): void {
    const checksum = crc32(snapshot);
    const known = this.#states.get(index);
    if (known === undefined) this.#states.set(index, checksum);
    if (known === undefined || known === checksum) return;
    this.violate(
      'same entries, same state',
      `${id} has a different state after entry ${index} than other nodes`,
    );
  }

  /** Sessions expire by log time, so it never runs backwards (dissertation §6.3). */
  #checkTime({ id }: SimNode, index: number, timeMs: number): void {
    if (index <= this.#newest.index) return;
    if (timeMs < this.#newest.timeMs)
      this.violate('monotonic log time', `${id} went from ${this.#newest.timeMs} to ${timeMs} at ${index}`);
    this.#newest = { index, timeMs };
  }

  /** The log time of the last command up to `index`. Null: it has been forgotten. */
  timeAt(index: number): number | null {
    let at = index;
    while (at > 0 && !this.#responses.has(at)) at -= 1;
    return at < this.#firstKept ? null : (this.#responses.get(at)?.timeMs ?? 0);
  }
}
