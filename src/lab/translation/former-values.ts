// Released translations import these values, which the page no longer has in this form.

/** Whether a node has stopped because its cluster or its storage is newer than its page. */
export function isNewerVersion(reason: string): boolean {
  return reason.includes('newer version');
}

/** Returns its argument, because the page already converts times before it passes them to texts. */
export function deviceTime(at: number): number {
  return at;
}
