import { messageOf } from '../../core/common/error-text.ts';
import type { Bundle } from './bundle.ts';
import type { CallErrorCode } from './module.ts';
import { partsOf } from './path.ts';
import { placeOf } from './places.ts';

/** An error that every algorithm must expect, such as a timeout. It is reported only if nothing catches it. */
export class Expected extends Error {}
/** Thrown by `node.fail`. */
export class Failed extends Expected {}

/** The module could not be loaded. The message already names the place. */
export class LoadError extends Error {}

/** The rejection of `node.call`. */
export class CallError extends Expected {
  override readonly name = 'CallError';
  readonly #origin: unknown;

  /** `origin` has the stack of a call of this type. */
  constructor(
    message: string,
    readonly code: CallErrorCode,
    origin: unknown,
  ) {
    super(message);
    this.#origin = origin;
  }

  get origin(): unknown {
    return this.#origin;
  }
}

const MAX_LENGTH = 500;

/** Describes the errors of a user's module with their place in its files, and reports them. */
export class ModuleErrors {
  newest: string | null = null;
  /** Null until the module has been loaded. */
  bundle: Bundle | null = null;

  constructor(
    private readonly path: string,
    private readonly onError: (text: string, error: unknown) => void,
  ) {}

  /** Whether an uncaught error is the module's. Every error of tabraft's own has stack frames, all outside the module. */
  isOwn(error: unknown): boolean {
    if (!(error instanceof Error) || error instanceof Expected || error instanceof AggregateError)
      return true;
    return this.#placeOf(error) !== null || !/:\d+:\d+\)?$/m.test(String(error.stack));
  }

  /**
   * Reports an error that a caller receives, unless it is expected. Returns its description. `origin` is a function or
   * an error that supplies the place, if the error's own stack has none.
   */
  report(error: unknown, origin?: unknown): string {
    return this.#describe(error, (one) =>
      one instanceof Expected ? shortened(one.message) : this.#tell(one, origin),
    );
  }

  /** Reports an error that nothing has caught. Even a timeout may then have ended a background loop. */
  reportUncaught(error: unknown, origin?: unknown): void {
    this.#describe(error, (one) => this.#tell(one, one instanceof CallError ? one.origin : origin));
  }

  #describe(error: unknown, describeOne: (error: unknown) => string): string {
    if (!(error instanceof AggregateError) || error.errors.length === 0) return describeOne(error);
    return shortened([...new Set(error.errors.map((cause) => this.#describe(cause, describeOne)))].join(' '));
  }

  #tell(error: unknown, origin: unknown): string {
    const place = (error instanceof Error ? this.#placeOf(error) : null) ?? this.#placeOf(origin);
    const what = error instanceof Error ? textOf(error) : `threw ${textOf(error)}`;
    const placed = `${place ?? partsOf(this.path).file}: ${error instanceof Expected ? 'uncaught ' : ''}${what}`;
    const text = shortened(error instanceof LoadError ? error.message : placed);
    this.newest = text;
    this.onError(text, error);
    return text;
  }

  #placeOf(thing: unknown): string | null {
    return this.bundle === null ? null : placeOf(thing, this.bundle, partsOf(this.path).hash);
  }
}

/** Any value that a module throws, logs or returns, as text. */
export function textOf(value: unknown): string {
  try {
    if (value instanceof Error) return `${value.name}: ${messageOf(value)}`;
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value === 'object') return JSON.stringify(value, withCollections);
    return (value as string | undefined)?.toString() ?? 'undefined';
  } catch {
    return 'a value that cannot be shown';
  }
}

function withCollections(_: string, value: unknown): unknown {
  if (value instanceof Map || value instanceof Set) return { [value.constructor.name]: [...value] };
  return typeof value === 'bigint' ? String(value) : value;
}

/** Also replaces lone surrogates, which messages and traces cannot encode. */
export function shortened(text: string, maxLength = MAX_LENGTH): string {
  const cut = text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;
  return cut.replace(/\p{Surrogate}/gu, '\uFFFD');
}
