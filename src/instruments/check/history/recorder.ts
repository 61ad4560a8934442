import type { HistoryEvent } from './history.ts';

/** The fields of a request that are recorded in the history. */
export type RecordedRequest = Pick<HistoryEvent, 'f' | 'key' | 'value'>;

/** The fields of a result that are recorded in the history. */
export type RecordedAnswer = Partial<Pick<HistoryEvent, 'value' | 'applied' | 'revision'>>;

/** Records the operations of one client, and their outcomes. */
export class Recorder {
  #generation = 0;

  constructor(
    private readonly name: string,
    private readonly history: HistoryEvent[],
    /** Milliseconds from an arbitrary origin. */
    private readonly now: () => number,
  ) {}

  /**
   * Appends an event to the history, and returns its position. If `atMs` is in the past, the caller must sort the
   * history afterwards.
   */
  record(
    type: HistoryEvent['type'],
    asked: RecordedRequest,
    more: RecordedAnswer = {},
    atMs = this.now(),
  ): number {
    const { history, name } = this;
    const process = this.#generation === 0 ? name : `${name}.${this.#generation}`;
    const time = Math.round(atMs * 1e6);
    const index = history.length;
    // The cast relies on the caller to pass a value of the right type for the operation.
    history.push({ index, time, process, type, ...asked, ...more } as HistoryEvent);
    // An operation with an unknown outcome stays open forever, so the client continues under a new process name.
    if (type === 'info') this.#generation += 1;
    return index;
  }

  /**
   * Records a failed or unknown outcome. Reads are always recorded as failed, because they cannot have had an effect.
   */
  fail(asked: RecordedRequest, outcome: 'failed' | 'unknown'): number {
    const isRead = asked.f === 'get' || asked.f === 'entries';
    return this.record(isRead || outcome === 'failed' ? 'fail' : 'info', asked);
  }
}
