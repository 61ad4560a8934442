import type { HistoryEvent } from '../../../../instruments/check/history/history.ts';
import type { RecordedAnswer, RecordedRequest } from '../../../../instruments/check/history/recorder.ts';
import type { RequestedChange, StoreCondition } from '../../../../instruments/check/history/store-request.ts';
import { hasLog } from '../../../../harness/cluster/algorithms.ts';
import type { Algorithm, LabInstruction } from '../../../model/api.ts';
import { entriesOf, isAnswer, type Call, type CallResult, type Entry, type TabState } from './entries.ts';

/** Translates a check's journal into the checker's history (docs/testing/checker.md). */

/** A call with its result. The retries of a session's write are one call, because the cluster applies them once. */
export interface RecordedCall {
  readonly call: Call;
  /** The positions of the call and its result in the journal. */
  readonly from: number;
  to: number | null;
  result: CallResult | null;
  /** How many attempts have not definitely failed. */
  attempts: number;
  /** Whether a retry has other instructions, so that it is not known which of them the cluster has applied. */
  isAmbiguous: boolean;
  /** The caller's state at each call and result. */
  readonly states: TabState[];
}

export interface UsedKey {
  readonly algorithm: Algorithm;
  readonly key: string;
}

export function callsOf(entries: readonly Entry[]): RecordedCall[] {
  const started = entries.findIndex(({ kind }) => kind === 'started');
  const states = new Map<string, TabState>();
  const calls = new Map<string, RecordedCall>();
  const byAttempt = new Map<string, RecordedCall>();
  for (const [at, entry] of entries.entries()) {
    if (entry.kind === 'state') states.set(entry.page, entry.state);
    if (entry.kind !== 'call' && entry.kind !== 'result') continue;
    const attempt = `${entry.page} ${entry.id}`;
    // Skip the read that `start` makes. No read affects the others.
    if (entry.kind === 'call' && (entry.call.f === 'write' || at > started)) {
      const { call } = entry;
      const id = call.f === 'write' && call.session ? `${call.session.id}/${call.session.sequence}` : attempt;
      const known = calls.get(id) ?? {
        call,
        from: at,
        to: null,
        result: null,
        attempts: 0,
        isAmbiguous: false,
        states: [],
      };
      known.attempts += 1;
      known.isAmbiguous ||= instructionsOf(call) !== instructionsOf(known.call);
      if (!isAnswer(known.result)) Object.assign(known, { to: null, result: null });
      calls.set(id, known);
      byAttempt.set(attempt, known);
    }
    const known = byAttempt.get(attempt);
    const state = states.get(entry.page);
    if (known === undefined) continue;
    if (state !== undefined) known.states.push(state);
    if (entry.kind !== 'result' || isAnswer(known.result)) continue;
    if (entry.result !== null && 'reason' in entry.result && entry.result.outcome === 'failed')
      known.attempts -= 1;
    known.to = at;
    known.result = entry.result;
  }
  return [...calls.values()];
}

function instructionsOf(call: Call): string {
  return call.f === 'write' ? JSON.stringify(call.instructions, ['op', 'key', 'val']) : '';
}

/** The keys that the call names. */
export function keysOf(call: Call): readonly string[] {
  if (call.f === 'get') return [call.key];
  return call.f === 'states' ? (call.keys ?? []) : call.instructions.map(({ key }) => key);
}

export interface RecordedHistory {
  readonly history: HistoryEvent[];
  /** For each entry, how many events precede it. */
  readonly positions: readonly number[];
  /** The keys by their names in the history. */
  readonly keys: ReadonlyMap<string, UsedKey>;
}

export function historyOf(entries: readonly Entry[], calls: readonly RecordedCall[]): RecordedHistory {
  // Each algorithm has its own keys.
  const isMixed = new Set(calls.map(({ call }) => call.algorithm)).size > 1;
  const nameOf = (algorithm: Algorithm, key: string): string => (isMixed ? `${algorithm}:${key}` : key);
  const used = calls.flatMap(({ call }) => keysOf(call).map((key) => ({ algorithm: call.algorithm, key })));
  const keys = new Map(used.map((one) => [nameOf(one.algorithm, one.key), one]));
  const raftKeys = [...keys.values()].flatMap(({ algorithm, key }) => (hasLog(algorithm) ? key : []));
  const tabs = new Map(
    entriesOf(entries, 'state').flatMap(({ page, state }) => (state.name ? [[page, state.name]] : [])),
  );
  const starting = new Map(calls.map((one) => [one.from, one]));
  const ending = new Map<number | null, Omit<HistoryEvent, 'index' | 'time'>>();
  const busy = new Set<string>();
  const history: HistoryEvent[] = [];
  const positions: number[] = [];
  let time = 0;
  for (const [at, { page, atMs }] of entries.entries()) {
    positions.push(history.length);
    time = Math.max(time, (atMs - (entries[0]?.atMs ?? 0)) * 1e6);
    // The cast is safe, because `requestOf` and `endOf` give each operation a value of its type.
    const add = (event: object): number =>
      history.push({ index: history.length, time, ...event } as HistoryEvent);
    const end = ending.get(at);
    if (end !== undefined) add(end);
    // A write with an unknown outcome stays open, so its process remains busy.
    if (end !== undefined && end.type !== 'info') busy.delete(end.process);
    const one = starting.get(at);
    const asked = one && requestOf(one, raftKeys, (key) => nameOf(one.call.algorithm, key));
    if (!one || !asked) continue;
    const process = freeProcess(tabs.get(page) ?? 'new tab', busy);
    busy.add(process);
    add({ process, type: 'invoke', ...asked });
    ending.set(one.to, { process, ...asked, ...endOf(one) });
  }
  return { history, positions, keys };
}

/** A process runs one operation at a time, so a tab's concurrent calls are made by A, A.1, A.2 and so on. */
function freeProcess(tab: string, busy: ReadonlySet<string>): string {
  let process = tab;
  for (let number = 1; busy.has(process); number += 1) process = `${tab}.${number}`;
  return process;
}

/** Returns null for a `states` call that has read no key of the history. */
function requestOf(
  { call, result }: RecordedCall,
  raftKeys: readonly string[],
  nameOf: (key: string) => string,
): RecordedRequest | null {
  if (call.f === 'get') return { f: 'get', key: nameOf(call.key), value: null };
  if (call.f === 'write') return writeOf(call.instructions.map((one) => ({ ...one, key: nameOf(one.key) })));
  const keys = call.keys ?? raftKeys;
  if (result === null || !('states' in result) || keys.length === 0) return null;
  // An atomic read is a transaction without changes, whose conditions are the values that it has read.
  const values = new Map(Object.entries(result.states));
  const read = keys.map((key) => ({ key: nameOf(key), value: values.get(key) ?? null }));
  return { f: 'transact', key: '', value: { if: read, then: [], else: [] } };
}

function writeOf(instructions: readonly LabInstruction[]): RecordedRequest {
  const [first, second] = instructions;
  if (instructions.length === 1 && first?.op === 'SET') return { f: 'put', key: first.key, value: first.val };
  if (instructions.length === 2 && first?.op === 'ASSERT' && second?.op === 'SET' && first.key === second.key)
    return { f: 'cas', key: first.key, value: [first.val, second.val] };
  const conditions: StoreCondition[] = [];
  const written = new Map<string, string | null>();
  for (const { op, key, val } of instructions) {
    const own = written.get(key);
    if (op === 'SET') written.set(key, val);
    else if (own === undefined) conditions.push({ key, value: val });
    // An ASSERT sees earlier SETs. If it contradicts one, add two conditions that cannot both hold.
    else if (own !== val) conditions.push({ key, value: own }, { key, value: val });
  }
  const then = [...written].map(([key, value]): RequestedChange =>
    value === null ? { delete: key } : { put: key, value },
  );
  return { f: 'transact', key: '', value: { if: conditions, then, else: [] } };
}

function endOf({ call, result, attempts }: RecordedCall): Pick<HistoryEvent, 'type'> & RecordedAnswer {
  if (result === null || !isAnswer(result))
    return { type: call.f !== 'write' || attempts === 0 ? 'fail' : 'info' };
  if ('reason' in result) return { type: 'ok', applied: false };
  return 'value' in result ? { type: 'ok', value: result.value } : { type: 'ok' };
}
