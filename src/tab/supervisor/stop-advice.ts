import type { StopCode } from '../../node/driver/stop-code.ts';

/** Advice for the user when a stopped node does not restart automatically. */
export interface StopAdvice {
  /** The value of `status.advice`. */
  readonly code: 'reload' | 'follow-message';
  /** The sentence to append to the stop reason. It is empty if the reason already includes the advice. */
  readonly text: string;
}

export const RELOAD: StopAdvice = { code: 'reload', text: 'Reload the page.' };

const WIPE = 'If most other tabs of the cluster have its data, wipe the storage to rejoin as a new member.';

const ADVICE_CODES = {
  'newer-version': 'reload',
  // A reload alone may not help, because the site may have to deploy a newer release first.
  'newer-storage': 'follow-message',
  'storage-failed': 'reload',
  'no-space': 'follow-message',
  corrupt: 'follow-message',
} as const satisfies Record<StopCode, StopAdvice['code']>;

/** The advice for a stop that the node has reported. */
export function adviceOfStop(code: StopCode | null, canRestart: boolean): StopAdvice {
  // Don't advise a reload for a full disk, because reloading frees no space.
  if (canRestart && code !== 'no-space') return RELOAD;
  return {
    code: code === null ? 'follow-message' : ADVICE_CODES[code],
    text: code === 'corrupt' ? WIPE : '',
  };
}

/**
 * Returns the advice for an error thrown by the worker. It checks the error's name, because errors lose their class
 * when they are sent to the page.
 */
export function adviceOfError(error: unknown): StopAdvice {
  const isNewer = error instanceof Error && error.name === 'NewerVersionError';
  return adviceOfStop(isNewer ? 'newer-version' : null, false);
}
