import { messageOf } from '../../core/common/error-text.ts';
import { partsOf } from './path.ts';

/** An error that every algorithm must expect, such as a timeout. It is not reported as a bug. */
export class Expected extends Error {}
/** Thrown by `node.fail`. */
export class Failed extends Expected {}

const MAX_LENGTH = 500;
/** Limits the notices if an error's text differs each time. */
const MAX_REPORTED = 20;

/** Describes the errors of a user's module with their place in its file, and reports each distinct one once. */
export class ModuleErrors {
  newest: string | null = null;
  readonly #reported = new Set<string>();

  constructor(
    private readonly path: string,
    private readonly onError: (text: string, error: unknown) => void,
  ) {}

  /** Whether the module threw this error, or made the call that threw it. */
  isOwn(error: unknown): boolean {
    return error instanceof Expected || this.#placeIn(error) !== null;
  }

  /** Returns the error's description. `place` is the line and column to show if its stack has none. */
  report(error: unknown, place = ''): string {
    if (error instanceof Expected) return shortened(error.message);
    if (error instanceof AggregateError && error.errors.length > 0)
      return shortened([...new Set(error.errors.map((cause) => this.report(cause)))].join(' '));
    const what = error instanceof Error ? `${error.name}: ${messageOf(error)}` : `threw ${String(error)}`;
    const text = shortened(`${partsOf(this.path).file}${this.#placeIn(error) ?? place}: ${what}`);
    this.newest = text;
    if (!this.#reported.has(text) && this.#reported.size < MAX_REPORTED) {
      this.#reported.add(text);
      this.onError(text, error);
    }
    return text;
  }

  /** The place in the module from which the running function was called. */
  caller(): string {
    return this.#placeIn(new Error('caller')) ?? '';
  }

  /** Returns `:LINE:COLUMN` of the innermost stack frame in the module. */
  #placeIn(error: unknown): string | null {
    const frames = error instanceof Error ? (error.stack ?? '').split('\n') : [];
    const frame = frames.find((line) => line.includes(partsOf(this.path).hash));
    return /(:\d+:\d+)\)?$/.exec(frame ?? '')?.[1] ?? null;
  }
}

/** Also replaces lone surrogates, which messages and traces cannot encode. */
export function shortened(text: string, maxLength = MAX_LENGTH): string {
  const cut = text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;
  return cut.replace(/\p{Surrogate}/gu, '\uFFFD');
}
