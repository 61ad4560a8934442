import { printable } from '../../src/shared/text/printable.mjs';

/** The log for the server's operator. */
export interface ServerLog {
  info(message: string, facts?: object): void;
  warn(message: string, facts?: object): void;
  error(message: string, facts?: object): void;
}

/** Human-readable output, with only the messages. */
export const textLog: ServerLog = {
  info: (message) => console.log(printable(message)),
  warn: (message) => console.warn(printable(message)),
  error: (message) => console.error(printable(message)),
};

/** Machine-readable output, with one JSON object per line. It uses the same streams as `textLog`. */
export const jsonLog: ServerLog = {
  info: (message, facts) => console.log(lineOf('info', message, facts)),
  warn: (message, facts) => console.warn(lineOf('warn', message, facts)),
  error: (message, facts) => console.error(lineOf('error', message, facts)),
};

function lineOf(level: string, message: string, facts: object = {}): string {
  return printable(JSON.stringify({ time: new Date().toISOString(), level, message, ...facts }));
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
