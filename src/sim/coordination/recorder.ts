import type { HistoryEvent } from '../../check/history.ts';
import { Recorder } from '../../check/recorder.ts';
import type { RequestedChange, Condition, LockParameters, Transaction } from '../../check/store/request.ts';
import type { Instruction } from '../../core/kv/instruction.ts';
import { decodeResult } from '../../core/kv/transaction.ts';
import type { Failure } from '../../runtime/results.ts';
import type { CommandResult } from '../../runtime/session.ts';

/** What a client asks of locks, or of several keys. */
type Asked =
  | { readonly f: 'transact'; readonly key: ''; readonly value: Transaction }
  | { readonly f: 'entries'; readonly key: string; readonly value: null }
  | { readonly f: 'acquire'; readonly key: string; readonly value: LockParameters }
  | { readonly f: 'release' | 'lose'; readonly key: string; readonly value: number };

type Answer = Partial<Pick<HistoryEvent, 'value' | 'applied' | 'revision'>>;

/** Records the answer to a call. The first one counts. */
export type Answered = (type: 'ok' | 'fail' | 'info', response?: Answer) => void;

/** Records what one client asks, and what it is told. */
export class StoreRecorder {
  #end: Answered = () => undefined;
  readonly #recorder: Recorder;

  constructor(...parts: ConstructorParameters<typeof Recorder>) {
    this.#recorder = new Recorder(...parts);
  }

  /** If the call before has no answer yet, its outcome is unknown. */
  begin(asked: Asked): Answered {
    this.#end('info');
    this.#recorder.record('invoke', asked);
    let isOpen = true;
    this.#end = (type, response = {}) => {
      if (!isOpen) return;
      isOpen = false;
      this.#recorder.record(type, { ...asked, value: null }, response);
    };
    return this.#end;
  }

  /** Something may happen at any later time, or never. */
  mayHappen(asked: Asked): void {
    this.begin(asked)('info');
  }
}

/** Records the answer to a transaction. */
export function recordWrite(answered: Answered, result: CommandResult | Failure): void {
  if (result.outcome !== 'ok') {
    answered(result.outcome === 'failed' ? 'fail' : 'info');
    return;
  }
  const { revision = result.index } = result;
  const response = decodeResult(result.value);
  // The session has ended, so nothing was done, not even the alternative.
  const isUndone = 'measure' in response && response.measure === 'session';
  if (isUndone) answered('fail');
  else answered('ok', response.applied ? { revision } : { revision, applied: false });
}

/** A transaction as a history has it. */
export function transactionOf(instructions: readonly Instruction[]): Transaction {
  const split = instructions.findIndex(({ op }) => op === 'ELSE');
  const first = split === -1 ? instructions : instructions.slice(0, split);
  return {
    if: first.flatMap(conditionOf),
    then: first.flatMap(changeOf),
    else: split === -1 ? [] : instructions.slice(split + 1).flatMap(changeOf),
  };
}

function conditionOf(instruction: Instruction): Condition[] {
  const { key } = instruction;
  switch (instruction.op) {
    case 'ASSERT':
      return [{ key, value: instruction.val }];
    case 'ASSERT_REVISION':
      return [{ key, revision: instruction.revision }];
    case 'ASSERT_VERSION':
      return [{ key, version: instruction.version }];
    case 'ASSERT_LOCK':
      return [{ lock: key, token: instruction.token }];
    default:
      return [];
  }
}

function changeOf(instruction: Instruction): RequestedChange[] {
  if (instruction.op !== 'SET' && instruction.op !== 'OWN') return [];
  const { key, val } = instruction;
  return [val === null ? { delete: key } : { put: key, value: val }];
}
