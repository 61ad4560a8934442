import type { ReadResult, WriteResult } from '../../shared/base/results.ts';
import type { ClusterApi } from '../cluster/api.ts';
import type { InvokeResult } from '../workloads/workload.ts';

type Custom = ClusterApi['custom'];

/** The register's methods, with results like those of the built-in algorithms. */
export function keyCalls(invoke: Custom['invoke']): Pick<Custom, 'get' | 'put' | 'cas'> {
  return {
    get: async (key, o) => toKeyResult('get', await invoke('get', [key], o)) as ReadResult,
    put: async (key, value, o) => toKeyResult('put', await invoke('put', [key, value], o)) as WriteResult,
    cas: async (key, expected, value, o) =>
      toKeyResult('cas', await invoke('cas', [key, expected, value], o)) as WriteResult,
  };
}

/** The result of another workload's method is described like a read of its JSON. */
export function toKeyResult(f: string, response: InvokeResult): ReadResult | WriteResult {
  if (response.outcome !== 'ok') return response;
  const { result } = response;
  if (f === 'get') return { outcome: 'ok', value: result as string | null };
  if (f === 'cas' && result === false)
    return { outcome: 'failed', code: 'assertion', reason: 'The key has another value.' };
  return f === 'cas' || result === null
    ? { outcome: 'ok', index: 0, term: 0 }
    : { outcome: 'ok', value: JSON.stringify(result) };
}
