// How commands report invalid arguments. `npm start` runs this file before any package is installed.

import { printError } from './print.mjs';

/** The arguments are invalid. The message says why. */
export class UsageError extends Error {}

export const USAGE_STATUS = 2;

/** Prints a `UsageError` or an error of `parseArgs`, and points to the help. Returns false for any other error. */
export function reportUsageError(error, helpCommand) {
  const isFromParseArgs = error instanceof TypeError && String(error.code).startsWith('ERR_PARSE_ARGS');
  if (!isFromParseArgs && !(error instanceof UsageError)) return false;
  // Keep only the first sentence of a `parseArgs` error. The rest explains how to pass values that look like options.
  const message = isFromParseArgs ? error.message.split('. ')[0] : error.message;
  printError(`${message}\nSee ${helpCommand}`);
  return true;
}
