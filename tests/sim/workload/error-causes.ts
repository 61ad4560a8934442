/** The causes that docs/troubleshooting.md gives for some errors. Such an error without its cause is a bug, even under faults. */

import type { App, ErrorCauses } from '../../../src/sim/workload/app.ts';

export function commonCauses(app: App<unknown>): ErrorCauses {
  const { referee } = app;
  const { pendingRequests, sessionTtlMs } = referee.limits;
  return {
    closed: () => app.isClosed,
    'too-large': (calledAt) => referee.hasStruck('storage-full', calledAt),
    overloaded: () => pendingRequests !== undefined,
    // A write fails for certain if the lease of its ephemeral key has ended.
    'session-expired': (calledAt, { outcome }) =>
      !referee.isCalmSince(calledAt) && (outcome === 'failed' || sessionTtlMs !== undefined),
  };
}

/** `pending`: how many of the tab's actions had not settled when this one was called. */
export function causesOfAction(
  { referee }: App<unknown>,
  pending: number,
): Required<Pick<ErrorCauses, 'overloaded' | 'session-expired'>> {
  const { pendingCalls = Infinity, receiptAgeMs = Infinity } = referee.limits;
  return {
    overloaded: () => pending >= pendingCalls,
    // Setting the date forward can look like hours of sleep. A stalled mirror is as stale as one after a sleep.
    'session-expired': (calledAt) =>
      referee.time.now - calledAt >= receiptAgeMs / 2 ||
      referee.hasStruck('date-set') ||
      // An executor that stalls for this long may afterwards commit a receipt that is already old enough to delete.
      referee.hasStruck('host-stall', calledAt, receiptAgeMs) ||
      referee.hasStruck('watches-stalled', calledAt) ||
      referee.hasStruck('ports-stalled', calledAt),
  };
}
