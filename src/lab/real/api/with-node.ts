import type { Remote } from 'comlink';
import type { Failure } from '../../model/api.ts';
import type { LabNodeApi } from '../../node/contract.ts';

export type RemoteNode = Remote<LabNodeApi>;

/** Makes a call to this tab's worker. Resolves with a failure if there is no node, or it does not answer in time. */
export type WithNode = <T>(
  timeoutMs: number,
  call: (node: RemoteNode) => Promise<T | Failure>,
) => Promise<T | Failure>;
