import { operationsOf, type RegisterEvent } from '../../../src/instruments/check/history/history.ts';
import { checkOperations } from '../../../src/instruments/check/linearizability.ts';
import { majorityOf, type Epoch } from '../../../src/core/abd/epochs.ts';
import type { RegisterOperation, RegisterResult } from '../../../src/core/abd/interface.ts';
import { compareTags, type Found, type StoredRegisters } from '../../../src/core/abd/register.ts';
import type { MemberId } from '../../../src/core/common/ids.ts';
import { Violation } from '../search/model.ts';

export type Fact =
  | { kind: 'called'; request: number; operation: RegisterOperation }
  | { kind: 'replied'; request: number; result: RegisterResult }
  | { kind: 'epoch'; epoch: Epoch }
  | { kind: 'stopped'; at: MemberId; error: string };

export interface History {
  readonly calls: Pick<RegisterEvent, 'process' | 'type' | 'f' | 'key' | 'value'>[];
  readonly epochs: Epoch[];
  /** The result with the highest tag. */
  latest: Found | null;
}

const EVENT_TYPES = { ok: 'ok', failed: 'fail', unknown: 'info' } as const;

export function record(history: History, fact: Fact): void {
  if (fact.kind === 'stopped')
    throw new Violation('assertions', `${fact.at} stops with the error "${fact.error}"`);
  if (fact.kind === 'epoch') history.epochs.push(fact.epoch);
  else if (fact.kind === 'called') recordCall(history, String(fact.request), fact.operation);
  else recordReply(history, String(fact.request), fact.result);
}

function recordCall({ calls }: History, process: string, operation: RegisterOperation): void {
  const value = operation.kind === 'write' ? operation.value : null;
  // The order of consecutive calls does not matter, so sorting them merges equivalent states.
  const at = calls.findLastIndex((each) => each.type !== 'invoke' || each.process < process) + 1;
  calls.splice(at, 0, {
    process,
    type: 'invoke',
    f: operation.kind === 'write' ? 'put' : 'get',
    key: operation.key,
    value,
  });
}

function recordReply(history: History, process: string, result: RegisterResult): void {
  const { calls, latest } = history;
  const { value, tag } = result.outcome === 'ok' ? result : { value: null, tag: null };
  for (const call of calls.filter((each) => each.process === process))
    calls.push({ ...call, type: EVENT_TYPES[result.outcome], value });
  if (tag !== null && (latest === null || compareTags(tag, latest.tag) > 0)) history.latest = { tag, value };
  const parsed = operationsOf(
    calls.map(({ process, type, f, key, value }, index) => ({
      process,
      type,
      f,
      key,
      value,
      index,
      time: index,
    })),
  );
  if (!parsed.ok) throw new Violation('truthful results', parsed.reason);
  if (checkOperations(parsed.operations, { timeLimitMs: Infinity, now: () => 0 }).verdict === 'linearizable')
    return;
  const last = result.outcome === 'ok' ? `the value ${String(value)}` : `"${result.outcome}"`;
  throw new Violation(
    'linearizability',
    `no order of the reads and writes explains their results, of which the last is ${last}`,
  );
}

/** In every epoch, each majority that would respond must include the latest acknowledged value, or a later one. */
export function checkDurability(
  diskOf: (id: MemberId) => StoredRegisters,
  { epochs, latest }: History,
): void {
  if (latest === null) return;
  for (const { number, replicas } of epochs) {
    const stale = replicas.filter((id) => {
      const { state, registers } = diskOf(id);
      const serves = state.ready === number && state.sealed < number;
      return serves && registers.every(({ tag }) => compareTags(tag, latest.tag) < 0);
    });
    if (stale.length < majorityOf(replicas)) continue;
    const read = `a read from ${stale.join(' and ')} in epoch ${number}`;
    throw new Violation(
      'durability',
      `if all nodes crashed now, ${read} would miss an acknowledged value (${String(latest.value)})`,
    );
  }
}
