// Compatibility exports for translations written for earlier releases. The page itself no longer uses them.

/** Whether a node has stopped because its cluster or its storage is newer than its page. */
export function isNewerVersion(reason: string): boolean {
  return reason.includes('newer version');
}

/** Returns its argument, because the page now converts times before passing them to the `texts` modules. */
export function deviceTime(at: number): number {
  return at;
}
