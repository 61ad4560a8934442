export const starting = 'Starting: reading the configuration and opening this tab’s storage…';
export const eventGone =
  'That event is no longer in memory. Export the trace and open it with npm run monitor.';
export const skip = 'Skip to content';
export const reading = 'Collecting traces…';
export const saved = 'Trace saved.';

export function notLoaded(problem: string): string {
  return `Could not load part of the page: ${problem}. Reload the page.`;
}

export function notPresented(problem: string): string {
  return `Could not start the presentation: ${problem}. Reload the page.`;
}

export function notExported(problem: string): string {
  return `Export failed: ${problem}`;
}

/** Shown above a section that is about Raft, while another algorithm is selected. */
export const showsRaft = {
  abd: 'This panel shows Raft, not ABD. Both run in the same tabs.',
  custom: 'This panel shows Raft, not your algorithm. Both run in the same tabs.',
};
