import { ActionCaller } from '../../../../src/rooms/library/actions/caller/caller.ts';
import { ReceiptQuota } from '../../../../src/rooms/library/actions/executor/receipt-quota.ts';
import { TimerSuspects } from '../../../../src/rooms/library/actions/executor/suspects.ts';
import { hasLastingFaults } from '../../workload/schedule.ts';
import { both, patch, type TabMutant } from '../tabs/patch.ts';

function stampAnew(send: () => void, { pending, recentRevision }: ActionCaller): () => void {
  return () => {
    for (const call of pending.values())
      if (call.since !== null) call.since = recentRevision.value ?? call.since;
    send();
  };
}

/** Bugs in guests' receipts. A real app would hit them only after hours of use or megabytes of results. */
export const RECEIPT_MUTANTS: readonly TabMutant[] = [
  {
    name: 'quota-only-grows',
    breaks: 'an error has its cause',
    bug: 'the executor never recounts an invitation’s stored results',
    patchTabs: patch(ReceiptQuota.prototype, 'forget', () => () => undefined),
  },
  {
    name: 'resend-is-new-call',
    breaks: 'the actions of a guest take effect once, in order',
    bug: 'a resent call gets a newer revision, so the deletion of its receipt goes undetected',
    patchTabs: both(
      patch(ActionCaller.prototype, 'ask', stampAnew),
      patch(ActionCaller.prototype, 'resend', stampAnew),
    ),
    suits: hasLastingFaults,
  },
];

/** Bugs in the search for a timer that blocks its executors. */
export const TRIAL_MUTANTS: readonly TabMutant[] = [
  {
    name: 'timer-always-trusted',
    breaks: 'a timer that blocks its executors fails, and no other does',
    bug: 'each executor runs the timer that blocked the previous executor',
    patchTabs: patch(TimerSuspects.prototype, 'standingOf', () => () => 'trusted'),
  },
  {
    name: 'suspect-is-guilty',
    breaks: 'a timer that blocks its executors fails, and no other does',
    bug: 'every timer left by a lost executor fails without being tried',
    patchTabs: patch(TimerSuspects.prototype, 'standingOf', (standingOf) => (runId, at) => {
      const standing = standingOf(runId, at);
      return standing === 'suspect' ? 'guilty' : standing;
    }),
  },
];
