import type { RegisterEvent } from '../../instruments/check/history/history.ts';
import type { OperationResponse } from '../../node/contract/contract.ts';
import type { Process } from '../common/scheduler.ts';
import type { Done } from './actor.ts';
import type { Act } from './script.ts';

type Outcome = 'ok' | 'failed' | 'unknown';

/** A read or a write of the person's client. A transaction is recorded as its last write. */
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
  readonly #order: SteeredCall[] = [];
  readonly #open = new Map<Done, Process | undefined>();

  constructor(private readonly now: () => number) {}

  /** The number of calls and answers so far. */
  get events(): number {
    return this.#order.length;
  }

  /** Returns the function that takes the act's result. `process` runs the node that must answer. */
  follow(act: Act, process: Process | undefined, done: Done): Done {
    const asked = askedBy(act);
    const call = asked && { ...asked, askedMs: this.now(), answer: null };
    if (call !== null) {
      this.all.push(call);
      this.#order.push(call);
    }
    const finish: Done = (response) => {
      if (!this.#open.delete(finish)) return;
      if (call !== null && response !== null) this.#answer(call, response);
      done(response);
    };
    this.#open.set(finish, process);
    return finish;
  }

  /** Ends the pending calls at crashed nodes as `unknown`, because those nodes will never respond. */
  endCrashed(): void {
    for (const [finish, process] of this.#open) if (process?.isAlive === false) finish(CRASHED);
  }

  /** The chosen calls, for the checker. Each has a client of its own, and a local read counts as a read. */
  history(isChosen: (call: SteeredCall) => boolean): RegisterEvent[] {
    const invoked = new Set<SteeredCall>();
    return this.#order.filter(isChosen).map((call, index) => {
      const answer = invoked.has(call) ? call.answer : null;
      invoked.add(call);
      const isWrite = call.kind === 'write';
      return {
        index,
        time: Math.round((answer?.ms ?? call.askedMs) * 1e6),
        process: `call ${this.all.indexOf(call) + 1}`,
        type: answer === null ? 'invoke' : EVENT_TYPES[answer.outcome],
        f: isWrite ? 'put' : 'get',
        key: call.key,
        value: isWrite || answer !== null ? call.value : null,
      };
    });
  }

  #answer(call: SteeredCall, response: OperationResponse): void {
    const { outcome } = response;
    call.answer = { outcome: outcome === 'failed' || outcome === 'unknown' ? outcome : 'ok', ms: this.now() };
    if (call.kind !== 'write') call.value = valueIn(response);
    else if (outcome === 'ok' && 'index' in response) this.entries.set(call, response);
    this.#order.push(call);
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

function valueIn(response: OperationResponse): string | null {
  const value = 'items' in response ? response.items[0]?.value : 'value' in response ? response.value : null;
  return typeof value === 'string' ? value : null;
}
