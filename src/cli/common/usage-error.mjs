// How commands report invalid arguments. Scripts import this file without a compiler.

import { printError } from './print.mjs';

/** The arguments are invalid. The message says why. */
export class UsageError extends Error {}

export const USAGE_STATUS = 2;

/** Prints a `UsageError`, and points to the help. Returns false for any other error. */
export function reportUsageError(error, helpCommand) {
  if (!(error instanceof UsageError)) return false;
  printError(`${error.message}\nSee ${helpCommand}`);
  return true;
}
