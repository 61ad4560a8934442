const INTEGER = new Intl.NumberFormat('en');
const DAY = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium' });
export const SHOWN_CHARACTERS = 160;

/** Shown in place of a missing value. */
export const absent = 'absent';

export function formatCount(count: number): string {
  return INTEGER.format(count);
}

export function formatMs(ms: number): string {
  if (ms >= 1000) return `${(ms / 1000).toFixed(2)} s`;
  return `${ms.toFixed(ms < 100 ? 1 : 0)} ms`;
}

/** Formats a device timestamp as a 24-hour time of day. */
export function formatTime(timeMs: number): string {
  return new Date(timeMs).toLocaleTimeString('en-GB');
}

/** Formats a device timestamp as a date, such as `4 Jan 2027`. */
export function formatDay(timeMs: number): string {
  return DAY.format(timeMs);
}

/** Quotes a value and truncates it if it is long. If `value` is already truncated, pass its full `length`. */
export function formatValue(value: string | null, length = value?.length ?? 0): string {
  if (value === null) return absent;
  if (length <= SHOWN_CHARACTERS) return `"${value}"`;
  return `"${value.slice(0, SHOWN_CHARACTERS)}…" (${formatCount(length)} characters)`;
}

/** Formats a count with its noun, such as `3 voters` or `1 voter`. */
export function plural(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** Adds the full stop if it is missing. */
export function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** A call to a module, such as `add(1)`. */
export function callText({ f, args }: { readonly f: string; readonly args: readonly unknown[] }): string {
  return `${f}(${JSON.stringify(args).slice(1, -1)})`;
}

/** The result of such a call. A method without one returns null. */
export function resultText(result: unknown): string {
  return result === null ? '' : JSON.stringify(result);
}
