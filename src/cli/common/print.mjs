import { printable } from '../../shared/text/printable.mjs';

/** Prints text to standard output, with its control characters escaped. Commands use this instead of `console.log`. */
export function print(text) {
  console.log(printable(text));
}

/** Prints text to standard error, with its control characters escaped. */
export function printError(text) {
  console.error(printable(text));
}
