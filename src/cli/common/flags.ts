// How the commands use Commander, and the kinds of value that their flags share.

import { InvalidArgumentError, type CommanderError, type CommandUnknownOpts } from 'commander';
import { plural } from '../../shared/text/plural.ts';
import { UsageError } from './usage-error.mjs';

/** Checks and converts a flag's value. Commander adds the flag and the value to an `InvalidArgumentError`. */
type Parser<T> = (text: string) => T;

/** The largest count that a flag accepts. */
const MAX_COUNT = 999_999_999;
const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Parses the arguments, and returns the command. Throws a `UsageError`. `--help` and `--version` end the process. */
export function parse<C extends CommandUnknownOpts>(
  command: C,
  args: readonly string[] = process.argv.slice(2),
): C {
  expectValues(command, args);
  command
    .helpOption('-h, --help', 'print this text')
    // The caller prints errors, with their control characters escaped.
    .configureOutput({ outputError: () => undefined })
    .exitOverride((error) => {
      if (error.exitCode !== 0) throw new UsageError(reasonOf(error, command));
    })
    .parse(args, { from: 'user' });
  return command;
}

/** Commander would take the next flag for a missing value: `--html --json` would write a file named `--json`. */
function expectValues({ options }: CommandUnknownOpts, args: readonly string[]): void {
  for (const [at, arg] of args.entries()) {
    if (arg === '--') return;
    const option = options.find(({ long, required }) => required && long === arg);
    if (option !== undefined && /^-\D/.test(args[at + 1] ?? ''))
      throw new UsageError(
        `Option '${option.flags}' argument missing. If it starts with a dash, write ${arg}=-VALUE`,
      );
  }
}

function reasonOf({ code, message }: CommanderError, command: CommandUnknownOpts): string {
  if (code === 'commander.excessArguments')
    return `Unexpected argument '${command.args[command.registeredArguments.length] ?? ''}'`;
  const reason = message.replace(/^error: (.)/, (_, first: string) => first.toUpperCase());
  // The value of a misspelled flag may be a secret.
  return code === 'commander.unknownOption' ? reason.replace(/=.*'/s, "=…'") : reason;
}

/** Parses a value that Commander does not see, or whose check depends on other flags. `name` is its source. */
export function parseValue<T>(name: string, text: string, parser: Parser<T>): T {
  try {
    return parser(text);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw new UsageError(`${name} '${text}' is invalid. ${error.message}`);
  }
}

export function integer(least: number, most = MAX_COUNT): Parser<number> {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    const range = most === MAX_COUNT ? `of at least ${least}` : `from ${least} to ${most}`;
    throw new InvalidArgumentError(`Expected a number ${range}.`);
  };
}

/** A time such as `30s`, in milliseconds. */
export function duration(leastMs: number, mostMs: number): Parser<number> {
  return (text) => {
    const [, count, unit = ''] = /^(\d{1,9})(ms|s|m|h)$/.exec(text) ?? [];
    const ms = Number(count) * (UNITS[unit] ?? Number.NaN);
    if (ms >= leastMs && ms <= mostMs) return ms;
    throw new InvalidArgumentError(
      `Expected a time such as 500ms, 30s or 2m, from ${leastMs} ms to ${plural(mostMs / 60_000, 'minute')}.`,
    );
  };
}

export function oneOf<const Name extends string>(names: readonly Name[]): Parser<Name> {
  return (text) => {
    const name = names.find((each) => each === text);
    if (name === undefined) throw new InvalidArgumentError(`Expected one of ${names.join(', ')}.`);
    return name;
  };
}

/** Any text but the empty one, which an unset shell variable leaves. `what` names it, as in "a file". */
export function nonEmpty(what: string): Parser<string> {
  return (text) => {
    if (text === '') throw new InvalidArgumentError(`Expected ${what}.`);
    return text;
  };
}

/** Collects the values of a flag that may be repeated. */
export function repeated<T>(parser: Parser<T>): (text: string, earlier: T[] | undefined) => T[] {
  return (text, earlier = []) => [...earlier, parser(text)];
}
