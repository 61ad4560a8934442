import { byKey, type ItemView } from '../../../../../node/contract/item-view.ts';
import { isCurrent, keysOfGrant, type SessionGrant } from '../../protocol/grants.ts';

interface ConfirmerDeps {
  /** Reads keys from this tab's replica, without consulting the leader. */
  read(keys: readonly string[]): Promise<readonly ItemView[]>;
  now(): number;
}

/**
 * Ensures that no data written after a revocation reaches the guest. A member first reads the data, and then checks the
 * guest's grant in its own replica. The replica applies writes in order, so if the data was written after a revocation,
 * the check sees that revocation. This needs no quorum, and also works during a partition. Concurrent checks share one
 * read.
 */
export class Confirmer {
  readonly #waiting: { readonly grant: SessionGrant; readonly resolve: (holds: boolean) => void }[] = [];
  #isReading = false;

  constructor(private readonly deps: ConfirmerDeps) {}

  /**
   * Resolves with true if the grant is valid, or false if it has ended or the node does not respond. The promises
   * resolve in call order.
   */
  confirm(grant: SessionGrant): Promise<boolean> {
    return new Promise((resolve) => {
      this.#waiting.push({ grant, resolve });
      if (!this.#isReading) void this.#read();
    });
  }

  /**
   * Checks the waiting grants in batches. A check that is requested during a read waits for the next read, because the
   * data that it protects may be newer than the read in flight.
   */
  async #read(): Promise<void> {
    this.#isReading = true;
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting.splice(0);
      const keys = new Set(waiting.flatMap(({ grant }) => keysOfGrant(grant)));
      // If the read fails, no grant is confirmed.
      const items = byKey(await this.deps.read([...keys]).catch(() => []));
      const now = this.deps.now();
      for (const { grant, resolve } of waiting) resolve(isCurrent(grant, items, now));
    }
    this.#isReading = false;
  }
}
