import type { Mutant } from '../../../../src/sim/common/mutant.ts';

type Method = (...given: never[]) => unknown;
type Patch = () => () => void;

export interface TabMutant {
  readonly name: string;
  /** The invariant that must catch this bug, as the simulator prints it. */
  readonly breaks: string;
  readonly bug: string;
  readonly patchTabs: Patch;
  readonly suits?: NonNullable<Mutant['suits']>;
}

/** Replaces a method of a class for one run. `change` gets the real method, bound to the instance. */
export function patch<K extends string, T extends Record<K, Method>>(
  prototype: T,
  name: K,
  change: (real: T[K], self: T) => (...given: Parameters<T[K]>) => unknown,
): Patch {
  return () => {
    const real = prototype[name];
    prototype[name] = function (this: T, ...given: Parameters<T[K]>) {
      return change(real.bind(this) as T[K], this)(...given);
    } as Method as T[K];
    return () => {
      prototype[name] = real;
    };
  };
}

export function both(...patches: Patch[]): Patch {
  return () => {
    const undoes = patches.map((apply) => apply());
    return () => undoes.forEach((undo) => undo());
  };
}
