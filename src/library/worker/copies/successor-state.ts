import { RANGE_VERSION } from '../../../core/common/cluster-version.ts';
import { encodeTransaction } from '../../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../../core/kv/machine.ts';
import { ANCESTORS_KEY, TRANSIENT } from '../../../core/kv/reserved.ts';
import { crc32 } from '../../../core/raft/checksum.ts';
import { parseAncestors } from '../../contract/ancestors.ts';
import { REVISION_GAP } from '../../contract/fingerprint.ts';
import type { SuccessorState } from '../../contract/room-contract.ts';
import type { BootstrapState } from '../../../node/replica/bootstrap-state.ts';
import type { Fingerprinter } from './fingerprinter.ts';
import { stateOfBootstrap } from './replica-state.ts';

/**
 * Turns a replica of the room `secret` into the initial state of a successor, which records that room as its ancestor.
 */
export async function successorStateOf(
  source: BootstrapState,
  { secret, id }: { readonly secret: string; readonly id: string },
  fingerprinter: Fingerprinter,
): Promise<SuccessorState> {
  const replica = stateOfBootstrap(source);
  const { machine, values, index, term } = replica;
  const fingerprint = await fingerprinter.take(replica);
  const base = { lastTerm: term, lastIndex: index, checksum: checksumOf(values) };
  const content = { id, digest: fingerprint.digest, lastWrite: fingerprint.lastWrite };
  const val = JSON.stringify([...parseAncestors(values.get(ANCESTORS_KEY)), { secret, base, content }]);
  const { clusterVersion } = machine;
  // Older cluster versions would show the key to the app. The page stores it after their upgrade.
  if (clusterVersion >= RANGE_VERSION) {
    const at = { clusterVersion, revision: index, hasSession: () => false };
    values.apply(encodeTransaction([{ op: 'SET', key: ANCESTORS_KEY, val }]), at);
  }
  return { state: { ...source, index: index + REVISION_GAP, data: machine.snapshot() }, base, fingerprint };
}

/**
 * Tabs of 0.6.0 and older compare their keys with this sum before they join. It can collide, so nothing else relies on
 * it.
 */
function checksumOf(values: KeyValueMachine): number {
  const encoder = new TextEncoder();
  let checksum = 0;
  for (const [key, read] of values.view().items()) {
    const { value, owner } = read();
    if (owner === 0 && !key.startsWith(TRANSIENT))
      checksum = (checksum + crc32(encoder.encode(JSON.stringify([key, value])))) % 2 ** 48;
  }
  return checksum;
}
