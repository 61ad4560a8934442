import { useActionState } from 'react';
import { auction } from './auction.ts';
import { useErrorUntil } from './use-error-until.ts';

/** Runs some work when a form is submitted. `error` says why the last run has failed, or is null. */
export function useTask(work: () => Promise<void>) {
  async function run(): Promise<Error | null> {
    try {
      await work();
      return null;
    } catch (error) {
      return error as Error;
    }
  }

  const [lastError, submit, isBusy] = useActionState(run, null);
  const error = useErrorUntil(lastError, auction.useStatus().hasQuorum);
  return { error, submit, isBusy };
}
