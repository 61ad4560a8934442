import type { Clock } from '../../shared/base/clock.ts';
import type { NodeEvent } from '../contract/contract.ts';
import type { LeaseTerm } from '../session/lease.ts';

interface BlockedHoldersDeps {
  readonly clock: Clock;
  post(event: NodeEvent): void;
  /** Whether another tab is queued for the lock. */
  isContended(name: string): boolean;
  /** Tells the page that its request has lost the lock, and releases the lock. */
  revoke(id: number): void;
}

/**
 * Forwards lease terms (the periods for which the lease is guaranteed) to the page, and revokes locks if the page is
 * blocked. A lock is revoked only if another tab is waiting for it and its holder has taken its abort signal. Checking
 * that signal after the block would abort it, so keeping the lock would only delay the other tabs
 * (docs/decisions/time.md).
 *
 * The page cannot ask the worker for the lease instead, because a synchronous request needs cross-origin isolation.
 * Ending the whole lease would also delete the tab's ephemeral keys. A holder that first takes its signal after the
 * block looks like one that never does, so it can delay the other tabs and then still lose its lock.
 */
export class BlockedHolders {
  /** The names of the locks whose holders have taken their signals, by request id. */
  readonly abortable = new Map<number, string>();
  /** The time by which all lease terms sent to the page have expired. No lock may be revoked earlier. */
  #promisedUntil = -Infinity;
  /** Cancels the scheduled revocation. Null unless the worker is waiting for the page to acknowledge a lease term. */
  #cancelRevocation: (() => void) | null = null;
  /** The newest lease term, held back because the page has not acknowledged the previous one. */
  #withheld: { readonly term: LeaseTerm; readonly session: number; readonly at: number } | null = null;

  constructor(private readonly deps: BlockedHoldersDeps) {}

  onTerm(term: LeaseTerm, session: number): void {
    const { clock } = this.deps;
    const now = clock.now();
    if (this.#cancelRevocation !== null) {
      this.#withheld = { term, session, at: now };
      return;
    }
    this.#promisedUntil = Math.max(this.#promisedUntil, now + term.leftMs);
    const needsReceipt = this.#contended().length > 0;
    if (needsReceipt)
      this.#cancelRevocation = clock.after(Math.ceil(this.#promisedUntil - now), () => {
        for (const id of this.#contended()) this.deps.revoke(id);
        // Resume sending lease terms, which the page's remaining locks need. They arrive after the revocations.
        this.resume();
      });
    this.deps.post({ type: 'lease', session, term, ...(needsReceipt && { needsReceipt }) });
  }

  /** Cancels the scheduled revocation, and sends the page any lease term that was held back. */
  resume(): void {
    const withheld = this.#withheld;
    this.cancel();
    if (withheld === null) return;
    const { term, session, at } = withheld;
    this.onTerm({ ...term, leftMs: term.leftMs - (this.deps.clock.now() - at) }, session);
  }

  cancel(): void {
    this.#cancelRevocation?.();
    this.#cancelRevocation = null;
    this.#withheld = null;
  }

  #contended(): number[] {
    return [...this.abortable].filter(([, name]) => this.deps.isContended(name)).map(([id]) => id);
  }
}
