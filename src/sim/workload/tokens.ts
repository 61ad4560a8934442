import type { Lock } from '../../library/index.ts';

/** Only this lock is ever stolen. Its holder may hear of that after the thief, so it is not checked for a second holder. */
export const STOLEN = 'stolen';

type Grant = Pick<Lock, 'name' | 'mode' | 'token'>;

/** The highest token with which each lock was granted, in each mode. */
export class Tokens {
  readonly #highest = new Map<string, number>();

  /** The highest token of a holder that must not overlap with this one. 0: there was none. */
  rivalOf({ name, mode }: Grant): number {
    const shared = mode === 'shared' ? 0 : this.#of(name, 'shared');
    return Math.max(shared, this.#of(name, 'exclusive'));
  }

  add({ name, mode, token }: Grant): void {
    if (name !== STOLEN) this.#highest.set(`${mode} ${name}`, Math.max(token, this.#of(name, mode)));
  }

  #of(name: string, mode: Lock['mode']): number {
    return this.#highest.get(`${mode} ${name}`) ?? 0;
  }
}
