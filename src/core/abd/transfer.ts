import type { MemberId } from '../common/ids.ts';
import type { RegisterTransferResponse } from './message.ts';
import type { Register } from './register.ts';

/** The progress of copying the registers from one member. `after` is the last key received. */
export interface TransferProgress {
  after: string | null;
  isDone: boolean;
}

/**
 * Fetches all registers, page by page, from each of `members` until `quorum()` of them have finished. `epoch` is the
 * epoch field of its messages.
 */
export class RegisterTransfer {
  readonly #sources: Map<MemberId, TransferProgress>;

  constructor(
    readonly epoch: number,
    members: readonly MemberId[],
    private readonly quorum: () => number,
    private readonly request: (to: MemberId, after: string | null) => void,
    sources: ReadonlyMap<MemberId, TransferProgress> | null = null,
  ) {
    this.#sources = new Map(
      members.map((id) => [id, { ...(sources?.get(id) ?? { after: null, isDone: false }) }]),
    );
  }

  image(): Map<MemberId, TransferProgress> {
    return new Map([...this.#sources].map(([id, progress]) => [id, { ...progress }]));
  }

  get isDone(): boolean {
    const done = [...this.#sources.values()].filter((source) => source.isDone).length;
    return done >= this.quorum();
  }

  /** Asks every source for its next page. */
  ask(): void {
    for (const [id, { after, isDone }] of this.#sources) if (!isDone) this.request(id, after);
  }

  /** Records the source's progress and returns the page's registers. Returns none for a duplicate or stale page. */
  receive({ from, epoch, after, registers, isLast }: RegisterTransferResponse): readonly Register[] {
    const source = this.#sources.get(from);
    if (source === undefined || source.isDone || epoch !== this.epoch || source.after !== after) return [];
    source.isDone = isLast;
    source.after = registers.at(-1)?.key ?? after;
    if (!isLast) this.request(from, source.after);
    return registers;
  }
}
