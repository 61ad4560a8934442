// Texts for guests, whom the library's messages for developers and site owners would confuse.

import { ClusterError, type AnyRoom } from 'tabraft/guest';

const HOSTS_BEHIND = 'The hosts need to update the app. Please try again later.';
const PAGE_BEHIND = 'This page is out of date. Reload it, or tell a host if that does not help.';
const FAILED = 'That did not work. Please try again.';

/** Your actions' plain errors are shown as they are. If yours have their own `name`, add it here. */
export function errorText(error: unknown): string {
  if (!(error instanceof ClusterError))
    return error instanceof Error && error.name === 'Error' ? error.message : FAILED;
  if (error.outcome === 'unknown') return 'This may have been saved. Please check before you try again.';
  if (error.code === 'bad-invitation') return 'This link does not work. Ask a host for a new one.';
  if (error.code === 'forbidden') return 'Your link does not allow this, or is no longer valid.';
  if (error.code === 'invalid') return 'Please check what you entered.';
  if (error.code === 'older-tabs') return HOSTS_BEHIND;
  if (error.code === 'outdated') return PAGE_BEHIND;
  return FAILED;
}

export function statusText(status: AnyRoom['status']): string {
  if (!('code' in status)) return status.message ?? ''; // only guests have a code
  const { advice, code, invitation, message, phase } = status;
  // Reads keep working after a deploy, so a guest who calls no action is not affected.
  const onlyReads = phase === 'ready' && invitation?.actions.length === 0;
  if (onlyReads && (code === 'older-tabs' || code === 'version')) return '';
  if (code === 'older-tabs') return HOSTS_BEHIND;
  if (code === 'version')
    return advice === 'follow-message' ? 'Close all tabs of this site, and open it again.' : PAGE_BEHIND;
  return message ?? '';
}
