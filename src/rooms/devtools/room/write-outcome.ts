import { messageOf } from '../../../core/common/error-text.ts';
import { ClusterError } from '../../library/addon.ts';

export interface WriteFailure {
  readonly outcome: 'failed' | 'unknown';
  readonly reason: string;
}

/** Any error other than a `ClusterError` is thrown before the write is sent. */
export function failureOf(error: unknown): WriteFailure {
  return { outcome: error instanceof ClusterError ? error.outcome : 'failed', reason: messageOf(error) };
}
