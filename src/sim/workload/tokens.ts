import type { Lock } from '../../tab/index.ts';

/**
 * The only lock that is ever stolen. It is exempt from the single-holder check, because the new holder may get it
 * before the old one learns of the steal.
 */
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
