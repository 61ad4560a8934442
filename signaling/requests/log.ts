/** Tells the server's operator what happens. */
export interface ServerLog {
  info(message: string, facts?: object): void;
  warn(message: string, facts?: object): void;
  error(message: string, facts?: object): void;
}

/** For people: messages alone. */
export const textLog: ServerLog = {
  info: (message) => console.log(message),
  warn: (message) => console.warn(message),
  error: (message) => console.error(message),
};

/** For programs: one JSON object a line, on the same streams. */
export const jsonLog: ServerLog = {
  info: (message, facts) => console.log(lineOf('info', message, facts)),
  warn: (message, facts) => console.warn(lineOf('warn', message, facts)),
  error: (message, facts) => console.error(lineOf('error', message, facts)),
};

function lineOf(level: string, message: string, facts: object = {}): string {
  return JSON.stringify({ time: new Date().toISOString(), level, message, ...facts });
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
