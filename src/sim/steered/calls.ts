import type { RegisterEvent } from '../../instruments/check/history/history.ts';
import type { OperationResponse } from '../../node/contract/contract.ts';
import type { Process } from '../common/scheduler.ts';
import type { Done } from './actor.ts';
import type { Act } from './script.ts';
import { verdictOf, type HistoryVerdict } from './verdict.ts';

type Outcome = 'ok' | 'failed' | 'unknown';

/** A read or a write of the person's client. A transaction is shown as its last write. */
export interface SteeredCall {
  readonly at: string;
  readonly algorithm: 'raft' | 'abd';
  readonly kind: 'write' | 'read' | 'local-read';
  readonly key: string;
  /** The value that was written or read. */
  value: string | null;
  readonly askedMs: number;
  answer: { readonly outcome: Outcome; readonly ms: number } | null;
}

/** What a call writes or has read, by key. */
type Values = Map<string, string | null>;

interface Recorded {
  readonly call: SteeredCall;
  /** The call's position among all calls. */
  readonly client: number;
  readonly values: Values;
}

const CRASHED: OperationResponse = {
  outcome: 'unknown',
  code: 'not-running',
  reason: 'The node crashed before it answered.',
};
const EVENT_TYPES = { ok: 'ok', failed: 'fail', unknown: 'info' } as const;

/** Records the user's calls and their responses. A replay reproduces them. */
export class Calls {
  /** All calls, oldest first. */
  readonly all: SteeredCall[] = [];
  /** The log entry of each acknowledged write. */
  readonly entries = new Map<SteeredCall, { readonly index: number; readonly term: number }>();
  /** Lists each call twice: at its invocation and at its response. */
  readonly #order: Recorded[] = [];
  readonly #open = new Map<Done, Process | undefined>();

  constructor(
    private readonly now: () => number,
    private readonly onAnswer: () => void,
  ) {}

  /** The number of calls and answers so far. */
  get events(): number {
    return this.#order.length;
  }

  /** Returns the function that takes the act's result. `process` runs the node that must answer. */
  follow(act: Act, process: Process | undefined, done: Done): Done {
    const asked = askedBy(act);
    const call = asked && { ...asked, askedMs: this.now(), answer: null };
    const client = this.all.length;
    const recorded = call && { call, client, values: valuesIn(act) };
    if (recorded !== null) {
      this.all.push(recorded.call);
      this.#order.push(recorded);
    }
    const finish: Done = (response) => {
      if (!this.#open.delete(finish)) return;
      if (recorded !== null && response !== null) this.#answer(recorded, response);
      done(response);
    };
    this.#open.set(finish, process);
    return finish;
  }

  /** Ends the pending calls at crashed nodes as `unknown`, because those nodes will never respond. */
  endCrashed(): void {
    for (const [finish, process] of this.#open) if (process?.isAlive === false) finish(CRASHED);
  }

  /** The checker's verdict on the chosen calls. A local read counts as a read. `mention` names a node in the detail. */
  verdict(
    isChosen: (call: SteeredCall, key: string) => boolean,
    mention = (name: string) => name,
  ): HistoryVerdict {
    return verdictOf(this.#history(isChosen), (client) =>
      mention(this.all[Number.parseInt(client)]?.at ?? ''),
    );
  }

  /**
   * A call becomes one concurrent operation per key, and a transaction's conditions are left out. That only permits
   * more orders, so it causes no false alarm.
   */
  #history(isChosen: (call: SteeredCall, key: string) => boolean): RegisterEvent[] {
    const invoked = new Set<SteeredCall>();
    const events: RegisterEvent[] = [];
    for (const { call, client, values } of this.#order) {
      const answer = invoked.has(call) ? call.answer : null;
      invoked.add(call);
      const isWrite = call.kind === 'write';
      for (const [key, value] of values) {
        if (!isChosen(call, key)) continue;
        events.push({
          index: events.length,
          time: Math.round((answer?.ms ?? call.askedMs) * 1e6),
          process: `${client} ${key}`,
          type: answer === null ? 'invoke' : EVENT_TYPES[answer.outcome],
          f: isWrite ? 'put' : 'get',
          key,
          value: isWrite || answer !== null ? value : null,
        });
      }
    }
    return events;
  }

  #answer(recorded: Recorded, response: OperationResponse): void {
    const { call, values } = recorded;
    const { outcome } = response;
    call.answer = { outcome: outcome === 'failed' || outcome === 'unknown' ? outcome : 'ok', ms: this.now() };
    if (call.kind !== 'write') {
      for (const key of values.keys()) values.set(key, valueIn(response, key));
      call.value = valueIn(response, call.key);
    } else if (outcome === 'ok' && 'index' in response) this.entries.set(call, response);
    this.#order.push(recorded);
    this.onAnswer();
  }
}

/** The keys that a call writes, with their final values, or those that it reads, with null. */
function valuesIn(act: Act): Values {
  switch (act[0]) {
    case 'write':
      return new Map(act[2].filter(({ op }) => op === 'SET').map(({ key, val }) => [key, val]));
    case 'read':
    case 'local-read':
      return new Map(act[2].map((key) => [key, null]));
    case 'write-register':
      return new Map([[act[2], act[3]]]);
    case 'read-register':
      return new Map([[act[2], null]]);
    default:
      return new Map();
  }
}

/** Returns null if the act is not a client call. */
function askedBy(act: Act): Omit<SteeredCall, 'askedMs' | 'answer'> | null {
  switch (act[0]) {
    case 'write': {
      const { key = '', val = null } = act[2].findLast(({ op }) => op === 'SET') ?? {};
      return { at: act[1], algorithm: 'raft', kind: 'write', key, value: val };
    }
    case 'read':
    case 'local-read':
      return { at: act[1], algorithm: 'raft', kind: act[0], key: act[2][0] ?? '', value: null };
    case 'write-register':
      return { at: act[1], algorithm: 'abd', kind: 'write', key: act[2], value: act[3] };
    case 'read-register':
      return { at: act[1], algorithm: 'abd', kind: 'read', key: act[2], value: null };
    default:
      return null;
  }
}

function valueIn(response: OperationResponse, key: string): string | null {
  const item = 'items' in response ? response.items.find((one) => one.key === key) : response;
  return item !== undefined && 'value' in item && typeof item.value === 'string' ? item.value : null;
}
