export function notLoaded(reason: string): string {
  return `The lesson could not be loaded: ${reason}. Reload the page.`;
}

export function otherRuns(name: string): string {
  return `The tab of ${name} runs a test or a lesson: two at a time would disturb each other.`;
}
