import { messageOf } from '../core/error-text.ts';
import { KeyValueMachine } from '../core/kv/machine.ts';
import { createLaterMachine } from './later-release.ts';
import { sameBytes } from './machine-invariants.ts';
import type { SimNode } from './node.ts';

/** What commands in flight may add to a state that is at its limit: they were accepted before it was. */
const IN_FLIGHT_BYTES = 200;

/** Checks that no state grows past its limit, and that every snapshot can be read. */
export class SizeInvariants {
  constructor(
    private readonly maxStateBytes: number,
    private readonly violate: (invariant: string, detail: string) => void,
  ) {}

  onState({ id, machine }: SimNode, index: number, snapshot: Uint8Array): void {
    // A leader takes an eighth more of what other nodes forward to it.
    if (machine.bytes > 1.125 * this.maxStateBytes + IN_FLIGHT_BYTES)
      this.violate('the state has a limit', `${id} has ${machine.bytes} bytes after entry ${index}`);
    // It reads the snapshots of both releases.
    const copy = createLaterMachine(new KeyValueMachine());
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
