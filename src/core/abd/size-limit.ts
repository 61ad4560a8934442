import { utf8Bytes } from '../common/bytes.ts';
import { inWords } from '../raft/size-limit.ts';
import type { RegisterOperation } from './interface.ts';
import type { Register } from './register.ts';

/** The fixed size added to each register's key and value, so that the size limit also bounds their number. */
const REGISTER_OVERHEAD_BYTES = 64;

type Texts = Pick<Register, 'key' | 'value'>;

function bytesOf({ key, value }: Texts): number {
  return REGISTER_OVERHEAD_BYTES + utf8Bytes(key) + (value === null ? 0 : utf8Bytes(value));
}

/**
 * Tracks the size of a replica, and rejects this member's writes if they do not fit. Only the writer can enforce the
 * limit, because registers have no leader, and a replica must store whatever other members send it.
 */
export class RegisterSpace {
  #bytes = 0;
  /** The disk has hardly any space left. */
  isDiskShort = false;

  constructor(private readonly maxBytes = Number.POSITIVE_INFINITY) {}

  replace(former: Texts | undefined, next: Texts): void {
    this.#bytes += bytesOf(next) - (former === undefined ? 0 : bytesOf(former));
  }

  /** Returns why there is no space for the operation, or null if it fits. */
  whyNone(operation: RegisterOperation, held: Texts | undefined): string | null {
    // Reads and deletes of existing registers always fit. Deleting a missing one needs space for a tombstone.
    if (operation.kind === 'read' || (operation.value === null && held !== undefined)) return null;
    const growth = bytesOf(operation) - (held === undefined ? 0 : bytesOf(held));
    if (growth <= 0) return null;
    if (this.isDiskShort)
      return 'A browser of this cluster has hardly any space left for this site. Until it has, no register can grow.';
    if (this.#bytes + growth <= this.maxBytes) return null;
    return `The registers have reached their limit of ${inWords(this.maxBytes)}. Write shorter values to make room.`;
  }
}
