// Released translations import these values, which the page no longer has in this form.

/** Whether a node has stopped because its cluster or its storage is newer than its page. */
export function isNewerVersion(reason: string): boolean {
  return reason.includes('newer version');
}

/** The page converts a time to the device's clock before it calls a text. */
export function deviceTime(at: number): number {
  return at;
}
