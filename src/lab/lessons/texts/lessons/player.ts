export function notLoaded(reason: string): string {
  return `Could not load the lesson: ${reason}. Reload the page.`;
}

export function otherRuns(name: string): string {
  return `${name}’s tab is already running a test or lesson. Only one can run at a time.`;
}
