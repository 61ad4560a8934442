import { byKey, type ItemView } from '../../../../node/contract/item-view.ts';
import { keysOfGrant, termsOf, type Grant } from '../../protocol/grants.ts';

interface ConfirmerDeps {
  /** Reads this tab's copy. */
  read(keys: readonly string[]): Promise<readonly ItemView[]>;
  now(): number;
}

/**
 * Ensures that no data written after a revocation reaches the guest. A member first reads the data, and then confirms
 * the guest's grant in its own replica. The replica only advances, so a grant that is still valid there was not revoked
 * before any write in the data. This needs no quorum, and also works during a partition. One read confirms all waiting
 * grants.
 */
export class Confirmer {
  readonly #waiting: { readonly grant: Grant; readonly resolve: (holds: boolean) => void }[] = [];
  #isReading = false;

  constructor(private readonly deps: ConfirmerDeps) {}

  /** Resolves in the order of the calls. False: the grant has ended, or the node does not respond. */
  confirm(grant: Grant): Promise<boolean> {
    return new Promise((resolve) => {
      this.#waiting.push({ grant, resolve });
      if (!this.#isReading) void this.#read();
    });
  }

  /** A grant that comes during a read waits for the next one, because its data may be newer than that read. */
  async #read(): Promise<void> {
    this.#isReading = true;
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting.splice(0);
      const keys = new Set(waiting.flatMap(({ grant }) => keysOfGrant(grant)));
      // If the read fails, no grant is confirmed.
      const items = byKey(await this.deps.read([...keys]).catch(() => []));
      const now = this.deps.now();
      for (const { grant, resolve } of waiting) resolve(termsOf(grant, items, now) !== null);
    }
    this.#isReading = false;
  }
}
