import type { StopCode } from '../../node/driver/stop-code.ts';

/** What the user can do if a stopped node does not restart by itself. */
export interface StopAdvice {
  /** The value of `status.advice`. */
  readonly code: 'reload' | 'follow-message';
  /** Appended to the stop reason. Empty: the reason already includes the advice. */
  readonly text: string;
}

export const RELOAD: StopAdvice = { code: 'reload', text: 'Reload the page.' };

const ADVICE_CODES = {
  'newer-version': 'reload',
  // The server may need an update first.
  'newer-storage': 'follow-message',
  'storage-failed': 'reload',
  'no-space': 'follow-message',
} as const satisfies Record<StopCode, StopAdvice['code']>;

/** The advice for a stop that the node has reported. */
export function adviceOfStop(code: StopCode | null, canRestart: boolean): StopAdvice {
  // A reload frees no space.
  if (canRestart && code !== 'no-space') return RELOAD;
  return { code: code === null ? 'follow-message' : ADVICE_CODES[code], text: '' };
}

/** The advice for an error that the worker has thrown. It reaches the page with its name, but not its class. */
export function adviceOfError(error: unknown): StopAdvice {
  const isNewer = error instanceof Error && error.name === 'NewerVersionError';
  return adviceOfStop(isNewer ? 'newer-version' : null, false);
}
