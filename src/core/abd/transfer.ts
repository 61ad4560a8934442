import type { MemberId } from '../common/ids.ts';
import type { RegisterTransferResponse } from './message.ts';
import type { Register } from './register.ts';
import type { RegisterRules } from './rules.ts';

/** The progress of copying the registers from one replica of the previous epoch. `after` is the last key received. */
export interface TransferProgress {
  after: string | null;
  isDone: boolean;
}

/**
 * Copies all registers, page by page, from the replicas of the previous epoch until `transferQuorum` of them have
 * finished. Every completed write was stored by a majority, so at least one of those replicas has it.
 */
export class RegisterTransfer {
  readonly #sources: Map<MemberId, TransferProgress>;

  constructor(
    private readonly epoch: number,
    private readonly previous: readonly MemberId[],
    private readonly rules: RegisterRules,
    private readonly request: (to: MemberId, after: string | null) => void,
    sources: ReadonlyMap<MemberId, TransferProgress> | null = null,
  ) {
    this.#sources = new Map(
      previous.map((id) => [id, { ...(sources?.get(id) ?? { after: null, isDone: false }) }]),
    );
  }

  image(): Map<MemberId, TransferProgress> {
    return new Map([...this.#sources].map(([id, progress]) => [id, { ...progress }]));
  }

  get isDone(): boolean {
    const done = [...this.#sources.values()].filter((source) => source.isDone).length;
    return done >= this.rules.transferQuorum(this.previous);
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
