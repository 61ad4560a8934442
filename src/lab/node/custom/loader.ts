import { Expected, type ModuleErrors } from './errors.ts';
import type { AlgorithmModule } from './module.ts';

/** Imports a user's module into the worker, and catches the errors that escape from it. */
export class ModuleLoader {
  #loads = 0;

  constructor(
    private readonly path: string,
    private readonly errors: ModuleErrors,
  ) {
    // Without `preventDefault`, an error in one of the module's own timers would stop the whole node.
    self.addEventListener('error', (event) => {
      if (!errors.isOwn(event.error) && !event.filename.includes(path)) return;
      event.preventDefault();
      errors.report(event.error, `:${event.lineno}:${event.colno}`);
    });
    self.addEventListener('unhandledrejection', (event) => {
      if (!errors.isOwn(event.reason)) return;
      event.preventDefault();
      errors.report(event.reason);
    });
  }

  async load(): Promise<AlgorithmModule> {
    this.#loads += 1;
    // The worker's script is in `assets`. The query gives each instance its own copy of the top-level variables.
    const url = new URL(`../${this.path}?${this.#loads}`, self.location.href).href;
    const loaded: unknown = await import(/* @vite-ignore */ url).catch(async (error: unknown) => {
      throw new Expected(await this.#explain(error, url));
    });
    const { default: start } = loaded as { default?: unknown };
    if (typeof start !== 'function') throw new TypeError('expected `export default function start(node)`');
    return start as AlgorithmModule;
  }

  async #explain(error: unknown, url: string): Promise<string> {
    if (this.errors.isOwn(error)) return this.errors.report(error);
    if (error instanceof SyntaxError) return this.errors.report(error, placeOf(error));
    const response = await fetch(url).catch(() => null);
    if (response === null) return this.errors.report(new Error('the server is not responding'));
    const reason = response.ok ? 'it cannot be loaded; it must have no imports' : await response.text();
    return this.errors.report(new Error(reason.trim(), { cause: error }));
  }
}

/** A syntax error has no stack. The browser reveals its line and column only in an `error` event. */
function placeOf(error: SyntaxError): string {
  let place = '';
  const listener = (event: ErrorEvent): void => {
    event.preventDefault();
    event.stopImmediatePropagation();
    place = `:${event.lineno}:${event.colno}`;
  };
  self.addEventListener('error', listener, { capture: true, once: true });
  reportError(error);
  return place;
}
