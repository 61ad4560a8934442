import type { HistoryEvent, OperationName, OperationValue } from './history.ts';

/** An operation, in the form of a history. */
export interface Asked {
  readonly f: OperationName;
  readonly key: string;
  readonly value: OperationValue;
}

/** Records the operations of one client, and their outcomes. */
export class Recorder {
  #generation = 0;

  constructor(
    private readonly name: string,
    private readonly history: HistoryEvent[],
    /** Milliseconds from an arbitrary origin. */
    private readonly now: () => number,
  ) {}

  /** Returns the event's position in the history. */
  record(
    type: HistoryEvent['type'],
    asked: Asked,
    more: Pick<HistoryEvent, 'applied'> & { value?: string | null } = {},
  ): number {
    const { history, name } = this;
    const process = this.#generation === 0 ? name : `${name}.${this.#generation}`;
    const time = Math.round(this.now() * 1e6);
    const index = history.length;
    history.push({ index, time, process, type, ...asked, ...more });
    // After an unknown outcome, the client continues as another process.
    if (type === 'info') this.#generation += 1;
    return index;
  }
}
