import { concatenate, Reader, Writer } from '../../src/core/common/bytes.ts';
import type { KeyValueMachine } from '../../src/core/kv/machine.ts';

/** The whole snapshot of a machine, as it is on `level`. */
export function captured(machine: KeyValueMachine, level: number): Uint8Array {
  const chunks = [...machine.capture(new Writer(), level, 1000)];
  return concatenate(chunks);
}

/** Gives a machine the state of a snapshot. */
export function restore(machine: KeyValueMachine, snapshot: Uint8Array, level: number): void {
  machine.restoring(level).finish(new Reader(snapshot));
}
