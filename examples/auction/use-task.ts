import { useActionState } from 'react';

/** Runs some work when a form is submitted. `error` says why the last run has failed, or is null. */
export function useTask(work: () => Promise<void>) {
  async function run(): Promise<string | null> {
    try {
      await work();
      return null;
    } catch (error) {
      return String(error);
    }
  }

  const [error, submit, isBusy] = useActionState(run, null);
  return { error, submit, isBusy };
}
