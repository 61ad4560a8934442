import { hasLog } from '../../harness/cluster/algorithms.ts';
import { ClusterError } from '../../tab/index.ts';
import type { Algorithm, Tabraft } from '../model/api.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { PageOperation, PageOutcome } from '../model/operation.ts';
import { transientIsolation } from '../model/script-rules.ts';
import { onlyMembers } from '../texts/shell.ts';

export type { Algorithm };

export type Algorithms = Pick<Tabraft, Algorithm | 'cluster' | 'faults' | 'status'>;

/** The timeout for a write from an isolated member, which no other member can acknowledge. */
const CUT_OFF_MS = 2000;

export async function runOperation(operation: PageOperation, api: Algorithms): Promise<PageOutcome> {
  try {
    return await request(operation, api);
  } catch (error) {
    if (error instanceof ClusterError) {
      const { outcome, code, message } = error;
      return { outcome, code, reason: message };
    }
    // After an unexpected error, the request may or may not have been sent.
    return { outcome: 'unknown', code: 'error', reason: messageOf(error) };
  }
}

async function request(operation: PageOperation, api: Algorithms): Promise<PageOutcome> {
  const { raft, cluster } = api;
  switch (operation.kind) {
    case 'get':
      if (!hasLog(operation.algorithm)) return api[operation.algorithm].get(operation.key);
      return api[operation.algorithm].get(operation.key, { consistency: operation.consistency });
    case 'put':
      if (operation.isEphemeral === true && operation.value !== null)
        return { outcome: 'ok', ...(await cluster.put(operation.key, operation.value, { ephemeral: true })) };
      if (operation.isCutOff === true) return putCutOff(operation, api);
      return api[operation.algorithm].put(operation.key, operation.value);
    case 'cas':
      return api[operation.algorithm ?? 'raft'].cas(operation.key, operation.expected, operation.value);
    case 'delete':
      return api[operation.algorithm].put(operation.key, null);
    case 'invoke':
      return api.custom.invoke(operation.f, operation.args);
    case 'transaction':
      return raft.transact(operation.instructions);
  }
}

async function putCutOff(
  { algorithm, key, value }: PageOperation & { kind: 'put' },
  api: Algorithms,
): Promise<PageOutcome> {
  const { faults, status } = api;
  const { name } = await status();
  // An observer or a joining tab cannot be isolated, because it has no name for fault rules to refer to.
  if (name === null) return { outcome: 'failed', code: 'error', reason: onlyMembers };
  const cuts = transientIsolation(name);
  try {
    await Promise.all(cuts.map((rule) => faults.set(rule)));
    return await api[algorithm].put(key, value, { timeoutMs: CUT_OFF_MS });
  } finally {
    await faults.clear(cuts.map(({ id }) => id));
  }
}
