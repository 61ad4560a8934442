import type { EncodedSourceMap } from '@jridgewell/trace-mapping';

/** The globals that a bundle takes from its caller, so that each node has its own, and a simulator can replace them. */
export const TIMERS = ['setTimeout', 'setInterval', 'clearTimeout', 'clearInterval'] as const;
export const GLOBALS = ['Math', 'Date', 'performance', 'crypto', 'console'] as const;

export type Timers = Record<(typeof TIMERS)[number], unknown>;
export type Globals = Record<(typeof GLOBALS)[number], unknown>;

/** A user's module may export anything, so each export is checked before it is used. */
export type ModuleExports = Partial<Record<'default' | 'workload' | 'invariant', unknown>>;

/** The ES module into which a user's module and its imports are bundled. */
export interface Bundle {
  /** Evaluates the user's module anew. This function's text begins on the bundle's first line. */
  readonly default: (scope: Timers & Globals) => Promise<ModuleExports>;
  readonly sourceMap: EncodedSourceMap;
}
