import { EXECUTOR_KEY } from '../../library/addon.ts';
import { RESERVED } from '../../../core/kv/reserved.ts';
import { ANCESTORS_KEY } from '../../library/contract/room-keys.ts';
import { DIGEST, type Answer, type Call, type CallReport, type InitialItem } from '../contract/contract.ts';

/** The time of a page's report. `order` counts all reports, and keeps those of one page in order. */
export interface CallMoment {
  readonly atMs: number;
  readonly order: number;
  readonly page: number;
}

export function compareMoments(one: CallMoment, other: CallMoment): number {
  return one.atMs - other.atMs || one.order - other.order;
}

export interface RecordedCall {
  readonly tab: string;
  readonly call: Call;
  readonly calledAt: CallMoment;
  /**
   * The clusters that may have received the call. There can be several if `startAnew` ran while the call was queued.
   */
  clusters: readonly string[];
  /** The response and its time, or null while the call is pending. */
  ending: { readonly answer: Answer; readonly at: CallMoment } | null;
  /** When a lock's running callback last confirmed that it held the lock. */
  heldAt?: CallMoment;
  releasedAt: CallMoment | null;
}

/** The calls of all pages of a test. */
export class CallLog {
  /** The initial entries of each cluster. */
  readonly founded = new Map<string, readonly InitialItem[]>();
  readonly #calls = new Map<string, RecordedCall>();
  /** The id of each cluster, by the name that its guests report. */
  readonly #ids = new Map<string, string>();
  #order = 0;

  onCreated(cluster: string, items: readonly InitialItem[]): void {
    if (!this.founded.has(cluster)) this.founded.set(cluster, items);
  }

  onDigest(cluster: string, digest: string): void {
    this.#ids.set(DIGEST + digest, cluster);
  }

  add(tab: string, page: number, report: CallReport): RecordedCall {
    const { id, atMs } = report;
    const cluster = this.#ids.get(report.cluster) ?? report.cluster;
    const name = `${page} ${id}`;
    const at = { atMs, page, order: (this.#order += 1) };
    if (report.type === 'call') {
      const { call } = report;
      const started = { tab, call, calledAt: at, clusters: [cluster], ending: null, releasedAt: null };
      this.#calls.set(name, started);
      return started;
    }
    const recorded = this.#calls.get(name);
    if (recorded === undefined) throw new Error(`${tab} has reported the end of a call, but not its start.`);
    if (report.type === 'held') {
      recorded.heldAt = at;
      return recorded;
    }
    if (report.type === 'released') {
      recorded.releasedAt = at;
      return recorded;
    }
    const { answer } = report;
    recorded.ending = { answer, at };
    recorded.clusters =
      answer.outcome === 'unknown' ? [...new Set([...recorded.clusters, cluster])] : [cluster];
    return recorded;
  }

  /**
   * Whether the app has made a call that can be checked. A commit of actions counts unless it has failed, because its
   * callers can succeed even if the executor never learns the outcome.
   */
  get hasAppCall(): boolean {
    return [...this.#calls.values()].some(
      (recorded) =>
        !isBookkeeping(recorded.call) &&
        (hasSucceeded(recorded) || (isOfExecutor(recorded) && recorded.ending?.answer.outcome !== 'failed')),
    );
  }

  get hasPendingAppCall(): boolean {
    return [...this.#calls.values()].some(({ call, ending }) => ending === null && !isBookkeeping(call));
  }

  /** The unanswered calls that began in other clusters. Their pages may have sent them to this one after a recovery. */
  pendingOutside(cluster: string): RecordedCall[] {
    return [...this.#calls.values()].filter(
      ({ ending, clusters }) => ending === null && !clusters.includes(cluster),
    );
  }

  /** The calls of each cluster that has any, in the order in which they were reported. */
  byCluster(): Map<string, RecordedCall[]> {
    const grouped = new Map<string, RecordedCall[]>();
    for (const call of this.#calls.values())
      for (const cluster of call.clusters) {
        const calls = grouped.get(cluster) ?? [];
        grouped.set(cluster, calls);
        calls.push(call);
      }
    return grouped;
  }
}

export function hasSucceeded({ ending }: RecordedCall): boolean {
  return ending !== null && ending.answer.outcome !== 'failed' && ending.answer.outcome !== 'unknown';
}

/** Whether the call commits actions, or elects their executor. */
export function isOfExecutor({ call }: RecordedCall): boolean {
  return call.f === 'write' && call.instructions.some(({ key }) => key === EXECUTOR_KEY);
}

/** Whether the library makes this call by itself, even if the app does nothing. */
function isBookkeeping(call: Call): boolean {
  if (call.f === 'read') return !('limit' in call.of) && call.of.every((key) => key.startsWith(RESERVED));
  if (call.f === 'acquire') return false;
  return call.instructions.some(
    ({ op, key }) => op === 'SET' && (key === EXECUTOR_KEY || key === ANCESTORS_KEY),
  );
}
