import type { LogEvent } from '../../../src/library/index.ts';

export interface Elections {
  readonly term: number;
  /** How often this tab followed a leader, and then had no leader or another one. */
  readonly leadersLost: number;
}

/** Counts the elections that the library logs. */
export class ElectionCounter {
  counts: Elections = { term: 0, leadersLost: 0 };
  #followed: string | null = null;

  readonly logger = (event: LogEvent): void => {
    if (event.type !== 'election') return;
    const isLost = this.#followed !== null && event.leader !== this.#followed;
    this.counts = { term: event.term, leadersLost: this.counts.leadersLost + Number(isLost) };
    this.#followed = event.role === 'leader' ? null : event.leader;
  };
}
