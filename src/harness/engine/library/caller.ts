import type { HistoryEvent } from '../../../instruments/check/history/history.ts';
import { Recorder, type RecordedRequest } from '../../../instruments/check/history/recorder.ts';
import type { StoreTransaction } from '../../../instruments/check/history/store-request.ts';
import type { TransactionResult } from '../../../tab/index.ts';
import type { TestRun } from '../test-run.ts';
import type { LibraryAgentCalls } from './agent.ts';

type Arguments<N extends keyof LibraryAgentCalls> =
  Parameters<LibraryAgentCalls[N]> extends [number, ...infer A] ? A : never;
export type LibraryAnswer<V> =
  | { readonly outcome: 'ok'; readonly value: V }
  | { readonly outcome: 'failed' | 'unknown' };

const TIMEOUT_MS = 2000;

/** One client of the library. It calls the agents of tabs, and never retries: the library does that. */
export class Caller {
  readonly recorder: Recorder;
  /**
   * Records lock releases under a separate process name, because one process's operations must not overlap. A release
   * is backdated to when the lock was last seen held, or else to the request, so it may overlap its `acquire`.
   */
  readonly releases: Recorder;
  #names = 0;

  constructor(
    readonly run: TestRun,
    readonly name: string,
    history: HistoryEvent[],
  ) {
    this.recorder = new Recorder(name, history, () => performance.now());
    this.releases = new Recorder(`${name} releases`, history, () => performance.now());
  }

  /** Returns a string that is unique within this run. */
  uniqueName(): string {
    this.#names += 1;
    return `${this.name}, ${this.#names}`;
  }

  async call<N extends keyof LibraryAgentCalls>(
    member: string,
    name: N,
    ...args: Arguments<N>
  ): Promise<LibraryAnswer<Awaited<ReturnType<LibraryAgentCalls[N]>>>> {
    const result = await this.run.at(member).tests.agent(name, args, { timeoutMs: TIMEOUT_MS });
    if (result.outcome !== 'ok') return result;
    return {
      outcome: 'ok',
      value: JSON.parse(result.value ?? 'null') as Awaited<ReturnType<LibraryAgentCalls[N]>>,
    };
  }

  /** Records a call and its outcome. `describe` extracts the fields that the history needs from the response. */
  async recorded<V>(
    asked: RecordedRequest,
    call: () => Promise<LibraryAnswer<V>>,
    describe: (value: V) => Parameters<Recorder['record']>[2],
  ): Promise<LibraryAnswer<V>> {
    this.recorder.record('invoke', asked);
    const response = await call();
    if (response.outcome === 'ok') this.recorder.record('ok', asked, describe(response.value));
    else this.recorder.fail(asked, response.outcome);
    return response;
  }

  transact(member: string, transaction: StoreTransaction): Promise<LibraryAnswer<TransactionResult>> {
    return this.recorded(
      { f: 'transact', key: '', value: transaction },
      () => this.call(member, 'transact', transaction),
      ({ applied, revision }) => ({ revision, ...(!applied && { applied }) }),
    );
  }
}
