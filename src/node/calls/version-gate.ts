import { checkTransaction } from '../../core/kv/instruction.ts';
import { withStringConditions } from '../../core/kv/json-fallback.ts';
import { CLUSTER_VERSION, NotYetError } from '../../core/common/cluster-version.ts';
import { versionInForce, versionOf } from '../../core/raft/cluster-versions.ts';
import { allMembers } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Failure } from '../../shared/base/results.ts';

/**
 * Returns a failure if the transaction needs a higher cluster version than the current one, and null otherwise. The
 * check runs before the command is sent, so the outcome is `failed` rather than `unknown`.
 */
export function rejectTooNew(raft: Pick<Raft, 'versions'>, command: Uint8Array): Failure | null {
  const clusterVersion = versionInForce(raft);
  if (clusterVersion >= CLUSTER_VERSION) return null;
  try {
    // Ignore JSON conditions in this check, because `NodeSession` rewrites them for an older cluster.
    checkTransaction(
      withStringConditions(command, () => null),
      clusterVersion,
    );
  } catch (error) {
    if (!(error instanceof NotYetError)) return null;
    const reason = `${error.message.charAt(0).toUpperCase()}${error.message.slice(1)}.`;
    return { outcome: 'failed', code: 'older-tabs', reason };
  }
  return null;
}

/** Whether all members have announced a version above the cluster's, so that the leader is about to raise it. */
export function isUpgradeDue(raft: Raft): boolean {
  return allMembers(configurationInForce(raft).configuration).every(
    ({ id }) => (id === raft.id ? raft.options.level : versionOf(raft, id)) > versionInForce(raft),
  );
}
