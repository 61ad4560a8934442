import { byKey, type ItemView } from '../../../../node/contract/item-view.ts';
import { keysOfGrant, termsOf, type Grant } from '../../protocol/grants.ts';

interface ConfirmerDeps {
  /** Reads this tab's copy. */
  read(keys: readonly string[]): Promise<readonly ItemView[]>;
  now(): number;
}

/**
 * Makes revocation final. A member first has the data for a guest, and then confirms the guest's grant in its own copy. The
 * copy only moves forward, so a grant that still holds there was not revoked before any write in the data. That needs no
 * quorum, and is also true for a member that is cut off. One read confirms all grants that wait.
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
      // Without items, no grant holds.
      const items = byKey(await this.deps.read([...keys]).catch(() => []));
      const now = this.deps.now();
      for (const { grant, resolve } of waiting) resolve(termsOf(grant, items, now) !== null);
    }
    this.#isReading = false;
  }
}
