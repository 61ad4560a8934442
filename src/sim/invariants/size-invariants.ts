import { sameBytes } from '../../core/common/bytes.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { KeyValueMachine } from '../../core/kv/machine.ts';
import { laterMachineFrom } from '../nodes/later-release.ts';
import type { SimNode } from '../nodes/node.ts';
import type { InvariantName } from '../common/invariant-names.ts';

/** How much commands in flight may add to a full state. The leader accepted them before the state was full. */
const IN_FLIGHT_BYTES = 200;

/** Checks that no state grows past its limit, and that every snapshot can be read. */
export class SizeInvariants {
  constructor(
    private readonly maxStateBytes: number,
    private readonly violate: (invariant: InvariantName, detail: string) => void,
  ) {}

  onState({ id, machine, parts }: SimNode, index: number, snapshot: Uint8Array): void {
    // For forwarded commands, a leader lets the state exceed its limit by an eighth.
    if (machine.bytes > 1.125 * this.maxStateBytes + IN_FLIGHT_BYTES)
      this.violate('the state has a limit', `${id} has ${machine.bytes} bytes after entry ${index}`);
    // Use the later release's state machine, which can read the snapshots of both releases.
    const copy = laterMachineFrom(parts.laterLevel)(new KeyValueMachine());
    try {
      copy.restore(snapshot);
    } catch (error) {
      this.violate('every snapshot can be read', `${id}, after entry ${index}: ${messageOf(error)}`);
      return;
    }
    if (!sameBytes(copy.snapshot(), snapshot) || copy.bytes !== machine.bytes)
      this.violate('a restored state is the same', `${id}, after entry ${index}`);
  }
}
