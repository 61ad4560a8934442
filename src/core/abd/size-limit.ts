import { utf8Bytes } from '../common/bytes.ts';
import { inWords } from '../raft/size-limit.ts';
import type { RegisterOperation } from './interface.ts';
import type { Register } from './register.ts';

/** The bytes that a register counts besides its strings. This also limits the number of registers. */
const REGISTER_OVERHEAD_BYTES = 64;

type Texts = Pick<Register, 'key' | 'value'>;

function bytesOf({ key, value }: Texts): number {
  return REGISTER_OVERHEAD_BYTES + utf8Bytes(key) + (value === null ? 0 : utf8Bytes(value));
}

/**
 * Counts the size of a replica, and rejects this member's writes if they do not fit. No leader could reject them
 * instead, and a replica must store the writes of other members.
 */
export class RegisterSpace {
  #bytes = 0;
  /** The disk has hardly any space left. */
  isDiskShort = false;

  constructor(private readonly maxBytes = Number.POSITIVE_INFINITY) {}

  replace(former: Texts | undefined, next: Texts): void {
    this.#bytes += bytesOf(next) - (former === undefined ? 0 : bytesOf(former));
  }

  /** Why the operation does not fit. Null: it fits. */
  whyNone(operation: RegisterOperation, held: Texts | undefined): string | null {
    // A deleted register stays as a tombstone, so deleting one that does not exist would add something.
    if (operation.kind === 'read' || (operation.value === null && held !== undefined)) return null;
    const growth = bytesOf(operation) - (held === undefined ? 0 : bytesOf(held));
    if (growth <= 0) return null;
    if (this.isDiskShort)
      return 'A browser of this cluster has hardly any space left for this site. Until it has, no register can grow.';
    if (this.#bytes + growth <= this.maxBytes) return null;
    return `The registers have reached their limit of ${inWords(this.maxBytes)}. Write shorter values to make room.`;
  }
}
