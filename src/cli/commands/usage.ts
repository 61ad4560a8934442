import { stripVTControlCharacters } from 'node:util';
import { reportUsageError, USAGE_STATUS, UsageError } from '../common/usage-error.mjs';
import { messageOf } from '../../core/common/error-text.ts';
import { printError } from '../common/print.mjs';
import { HOME } from './home/checkout.ts';

export { UsageError };

/** The largest count that an option accepts. */
const MAX_COUNT = 999_999_999;

/** Parses an option's value as an integer from `least` to `most`. */
export function integerOf(option: string, text: string, least: number, most = MAX_COUNT): number {
  if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
  const range = most === MAX_COUNT ? `of at least ${least}` : `from ${least} to ${most}`;
  throw new UsageError(`${option}: expected a number ${range}, received "${text}"`);
}

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Parses an option's value as a duration, such as `30s`, and returns it in milliseconds. */
export function durationOf(option: string, text: string, leastMs: number, mostMs: number): number {
  const [, count, unit = ''] = /^(\d{1,9})(ms|s|m|h)$/.exec(text) ?? [];
  const ms = Number(count) * (UNITS[unit] ?? Number.NaN);
  if (ms >= leastMs && ms <= mostMs) return ms;
  throw new UsageError(
    `${option}: expected a time such as 500ms, 30s or 2m, from ${leastMs} ms to ${mostMs / 60_000} minutes, received "${text}"`,
  );
}

/** Formats a tool's usage lines, one per form. Continuation lines are aligned with the first argument. */
export function usageOf(tool: string, ...forms: readonly string[]): string {
  const start = 'Usage: ';
  const indent = ' '.repeat(start.length + HOME.command(tool, '|').indexOf('|'));
  const lines = forms.map((form) => HOME.command(tool, form.replaceAll('\n', `\n${indent}`)));
  return start + lines.join(`\n${' '.repeat(start.length)}`);
}

// Exit quietly if the reader closes the pipe early, as `| head` does.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit();
  throw error;
});

/** Runs a command and returns its exit status. If it fails, prints the reason to standard error. */
export async function exitStatusOf(command: string, main: () => Promise<number>): Promise<number> {
  try {
    return await main();
  } catch (error) {
    if (reportUsageError(error, HOME.command(command, '--help'))) return USAGE_STATUS;
    // Playwright colors its errors.
    printError(stripVTControlCharacters(messageOf(error)));
    return 1;
  }
}
