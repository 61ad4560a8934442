import type { LockMode } from '../../core/kv/lock-mode.ts';
import type { LockRequest } from '../../core/kv/locks.ts';
import type { Process } from '../scheduler.ts';

/** A client believes that it holds a lock. */
export interface Claim {
  readonly name: string;
  readonly mode: LockMode;
  readonly token: number;
  /** The run of the node that told it so. */
  readonly process: Process;
  /** From now on, the lock may be free. Called again, it does nothing. */
  mayEnd(how: 'release' | 'lose'): void;
}

/** Anybody may steal this lock. So who held it may learn of that after the thief does. */
export const STOLEN = 'stolen';

/** What clients and nodes must agree on about locks. */
export class Claims {
  readonly #claims = new Set<Claim>();
  /** The highest token of each lock, and of its exclusive holders. */
  readonly #newest = new Map<string, { any: number; exclusive: number }>();
  /** The request that got a lock with a token. */
  readonly #holders = new Map<string, number>();

  constructor(private readonly violate: (invariant: string, detail: string) => void) {}

  /** Clients in tabs that run. Others cannot know that they have lost their locks. */
  get active(): Claim[] {
    for (const claim of this.#claims) if (!claim.process.isAlive) this.#claims.delete(claim);
    return [...this.#claims].filter(({ process }) => !process.isFrozen);
  }

  grant(claim: Claim): void {
    const { name, mode, token } = claim;
    for (const held of this.#claims) if (!held.process.isAlive || held.process.isFrozen) held.mayEnd('lose');
    if (name !== STOLEN) {
      const other = this.active.find(
        (held) => held.name === name && (held.mode === 'exclusive' || mode === 'exclusive'),
      );
      if (other !== undefined)
        this.violate(
          'a lock has one holder',
          `"${name}" is held with the tokens ${other.token} and ${token} at once`,
        );
      this.#checkRise(claim);
    }
    this.#claims.add(claim);
  }

  leave(claim: Claim): void {
    this.#claims.delete(claim);
  }

  #checkRise({ name, mode, token }: Claim): void {
    const newest = this.#newest.get(name) ?? { any: 0, exclusive: 0 };
    if (token <= (mode === 'exclusive' ? newest.any : newest.exclusive))
      this.violate('tokens rise', `"${name}" was held with ${newest.any} before ${token}`);
    newest.any = Math.max(newest.any, token);
    if (mode === 'exclusive') newest.exclusive = Math.max(newest.exclusive, token);
    this.#newest.set(name, newest);
  }

  /** A node has applied an entry that has changed this lock. */
  checkQueue(name: string, queue: readonly LockRequest[]): void {
    const holders = queue.filter(({ token }) => token !== null);
    const isShared = holders.every(({ mode }) => mode === 'shared');
    if (holders.length > 1 && !isShared)
      this.violate('a lock has one holder', `${holders.length} requests hold "${name}"`);
    for (const [at, { id, token, mode }] of queue.entries()) {
      const before = queue[at - 1];
      if (token === null && before?.token === null && before.id > id)
        this.violate('first come, first served', `request ${before.id} for "${name}" is ahead of ${id}`);
      if (token === null || mode === 'shared') continue;
      const known = this.#holders.get(`${name} ${token}`) ?? id;
      this.#holders.set(`${name} ${token}`, known);
      if (known !== id)
        this.violate('one holder a token', `requests ${known} and ${id} got "${name}" with ${token}`);
    }
  }
}
