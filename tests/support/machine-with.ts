import { KeyValueMachine } from '../../src/core/kv/machine.ts';
import { CLUSTER_VERSION } from '../../src/core/common/cluster-version.ts';

/** Sets a key with the next revision. Null deletes it. */
export function setIn(machine: KeyValueMachine, key: string, val: string | null): void {
  const at = { clusterVersion: CLUSTER_VERSION, revision: machine.revision + 1, hasSession: () => true };
  machine.transact([{ op: 'SET', key, val }], at);
}

export function machineWith(entries: Iterable<readonly [string, string]>): KeyValueMachine {
  const machine = new KeyValueMachine();
  for (const [key, value] of entries) setIn(machine, key, value);
  return machine;
}
