import { messageOf } from '../../core/common/error-text.ts';

/** An error that prevents the page from starting, with a title and one line per problem. */
export class StartError extends Error {
  constructor(
    readonly title: string,
    readonly problems: string[],
    readonly advice?: string,
  ) {
    super(problems.join('\n'));
  }
}

/** The server is stopped, or cannot be reached. */
export class UnreachableError extends StartError {}

/** Converts a startup error to the message that the page shows instead of the cluster. */
export function fatalOf(error: unknown): Fatal {
  if (!(error instanceof StartError)) return { title: 'This tab cannot start', problems: [messageOf(error)] };
  const { title, problems, advice } = error;
  return { title, problems, ...(advice === undefined ? {} : { advice }) };
}

/** Why the page could not start. */
export interface Fatal {
  title: string;
  problems: string[];
  /** What to do about it, if that is not obvious. */
  advice?: string;
}
