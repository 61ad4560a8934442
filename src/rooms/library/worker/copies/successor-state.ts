import { RANGE_VERSION } from '../../../../core/common/cluster-version.ts';
import { encodeTransaction } from '../../../../core/kv/instruction.ts';
import { ANCESTORS_KEY } from '../../contract/room-keys.ts';
import { parseAncestors } from '../../contract/ancestors.ts';
import { REVISION_GAP } from '../../contract/fingerprint.ts';
import type { SuccessorState } from '../../contract/room-contract.ts';
import type { BootstrapState } from '../../../../node/replica/bootstrap-state.ts';
import type { Fingerprinter } from './fingerprinter.ts';
import { stateOfBootstrap } from './replica-state.ts';

/**
 * Turns a replica into the initial state of a successor room, and records the old room as an ancestor. `secret` is the
 * old room's secret.
 */
export async function successorStateOf(
  source: BootstrapState,
  { secret, id }: { readonly secret: string; readonly id: string },
  fingerprinter: Fingerprinter,
): Promise<SuccessorState> {
  const replica = stateOfBootstrap(source);
  const { machine, values, index, term } = replica;
  const fingerprint = await fingerprinter.take(replica);
  const base = { lastTerm: term, lastIndex: index, checksum: 0 };
  const content = { id, digest: fingerprint.digest, lastWrite: fingerprint.lastWrite };
  const val = JSON.stringify([...parseAncestors(values.get(ANCESTORS_KEY)), { secret, base, content }]);
  const { clusterVersion } = machine;
  // Write the ancestor list only if the cluster version hides reserved keys from the app. Otherwise the page writes it
  // once the cluster has upgraded.
  if (clusterVersion >= RANGE_VERSION) {
    const at = { clusterVersion, revision: index, hasSession: () => false };
    values.apply(encodeTransaction([{ op: 'SET', key: ANCESTORS_KEY, val }]), at);
  }
  return { state: { ...source, index: index + REVISION_GAP, data: machine.snapshot() }, base, fingerprint };
}
