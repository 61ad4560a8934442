export const starting = 'Starting: reading the configuration and opening this tab’s storage…';
export const eventGone =
  'That event is not kept in this page any more. Export the trace, and look with npm run monitor.';
export const skip = 'Skip to content';
export const reading = 'Reading what the nodes recorded …';
export const saved = 'The trace is saved.';

export function notLoaded(problem: string): string {
  return `A part of the page could not be loaded: ${problem}. Reload the page.`;
}

export function notPresented(problem: string): string {
  return `Present: ${problem}. Reload the page.`;
}

export function notExported(problem: string): string {
  return `Export: ${problem}`;
}
