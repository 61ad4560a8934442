import { stripVTControlCharacters } from 'node:util';
import { Command } from 'commander';
import { reportUsageError, USAGE_STATUS, UsageError } from '../common/usage-error.mjs';
import { messageOf } from '../../core/common/error-text.ts';
import { printError } from '../common/print.mjs';
import { HOME } from './home/checkout.ts';

export { UsageError };

/** Starts the declaration of a tool's command. `notes` follow the flags in its help. */
export function toolCommand(tool: string, description: string, notes: string): Command {
  return new Command(HOME.command(tool, '').trimEnd())
    .description(description)
    .addHelpText('after', `\n${notes}`);
}

// Exit quietly if the reader closes the pipe early, as `| head` does.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit();
  throw error;
});

/** Runs a command and returns its exit status. If it fails, prints the reason to standard error. */
export async function exitStatusOf(
  command: string,
  main: () => Promise<number>,
  errorStatus = 1,
): Promise<number> {
  try {
    return await main();
  } catch (error) {
    if (reportUsageError(error, HOME.command(command, '--help'))) return USAGE_STATUS;
    // Playwright colors its errors.
    printError(stripVTControlCharacters(messageOf(error)));
    return errorStatus;
  }
}
