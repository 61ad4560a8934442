import type { HistoryEvent } from '../../../instruments/check/history/history.ts';
import { unreachable } from '../../../core/common/assert.ts';
import type { RecordedAnswer, RecordedRequest } from '../../../instruments/check/history/recorder.ts';
import type {
  StoreCondition,
  RequestedChange,
  StoreTransaction,
} from '../../../instruments/check/history/store-request.ts';
import { originalName } from '../../library/platform.ts';
import type { Instruction } from '../../../core/kv/instruction.ts';
import { isEphemeral } from '../../../core/kv/ops.ts';
import { boundsOfPrefix, isWithin, type KeyRange } from '../../../core/kv/range.ts';
import { isHidden } from '../../../core/kv/reserved.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import type { Call, InitialItem } from '../contract/contract.ts';
import { compareMoments, type CallMoment, type RecordedCall } from './call-log.ts';
import type { KnownKeys } from './keys.ts';

/** An operation in the checker's terms. */
export interface TimedOperation {
  readonly client: string;
  readonly asked: RecordedRequest;
  readonly calledAt: CallMoment;
  /** The operation's outcome and end time, or null if the outcome is unknown. */
  readonly ending: {
    readonly at: CallMoment;
    readonly type: 'ok' | 'fail';
    readonly answer?: RecordedAnswer;
  } | null;
}

const BEGINNING: CallMoment = { atMs: 0, order: 0, page: 0 };

type CallOf<F> = Extract<Call, { readonly f: F }>;

/**
 * Translates the calls of one cluster. Where a page cannot know what happened, the operation has an unknown outcome.
 * `outside` has the calls of other clusters that may have reached this one.
 */
export function operationsOfCalls(
  calls: readonly RecordedCall[],
  outside: readonly RecordedCall[],
  keys: KnownKeys,
): TimedOperation[] {
  const steals = [...calls, ...outside].filter(({ call }) => call.f === 'acquire' && call.steal);
  return calls.flatMap((recorded) => {
    const { call } = recorded;
    if (call.f === 'write') return ofWrite(recorded, call, keys);
    return call.f === 'read' ? ofRead(recorded, call, keys) : ofLock(recorded, call, steals);
  });
}

/** Returns synthetic writes that produce a cluster's initial state. */
export function initialOperations(items: readonly InitialItem[], keys: KnownKeys): TimedOperation[] {
  const client = 'initial state';
  const observed = items.filter(({ key }) => keys.isObserved(key)).sort((a, b) => a.revision - b.revision);
  const write = (some: readonly InitialItem[], answer = {}): TimedOperation => ({
    client,
    asked: transact({ then: some.map(({ key, value }) => ({ put: key, value: keys.valueOf(key, value) })) }),
    calledAt: BEGINNING,
    ending: { at: BEGINNING, type: 'ok', answer },
  });
  // If a condition tests a key's version, repeat the write until the key reaches its initial version.
  const earlier = observed.flatMap((item) =>
    Array.from({ length: keys.hasVersions(item.key) ? item.version - 1 : 0 }, () => write([item])),
  );
  const byRevision = new Map<number, InitialItem[]>(observed.map(({ revision }) => [revision, []]));
  for (const item of observed) byRevision.get(item.revision)?.push(item);
  return [
    ...earlier,
    ...[...byRevision].map(([revision, some]) => write(some, { revision })),
    ...observed.flatMap(({ key, revision, isEphemeral }) =>
      isEphemeral ? expiry(client, { key, revision }, BEGINNING) : [],
    ),
  ];
}

function ofWrite(
  recorded: RecordedCall,
  { instructions }: CallOf<'write'>,
  keys: KnownKeys,
): TimedOperation[] {
  const { tab: client, calledAt, ending } = recorded;
  const write = { client, asked: transact(transactionOf(instructions, keys)), calledAt };
  // The checker's model has no range conditions. A write that has one and was not applied is treated as failed, and
  // ranges.ts checks the writes that were applied.
  const hasRange = instructions.some(({ op }) => op === 'ASSERT_RANGE');
  const hasLost = hasRange && ending?.answer.outcome === 'written' && !ending.answer.applied;
  if (ending?.answer.outcome === 'failed' || hasLost)
    return [{ ...write, ending: { at: ending.at, type: 'fail' } }];
  const written = ending?.answer.outcome === 'written' ? ending.answer : null;
  const expiries = instructions.flatMap((instruction) => {
    const { key } = instruction;
    if (!isEphemeral(instruction) || !keys.isObserved(key)) return [];
    const value = keys.valueOf(key, instruction.val);
    return expiry(client, written === null ? { key, value } : { key, revision: written.revision }, calledAt);
  });
  if (ending === null || written === null) return [{ ...write, ending: null }, ...expiries];
  const { applied, revision } = written;
  const answer = { revision, ...(!applied && { applied }) };
  return [{ ...write, ending: { at: ending.at, type: 'ok', answer } }, ...expiries];
}

/**
 * Models an ephemeral key's expiry as a delete with an unknown outcome, which may happen at any time after `calledAt`.
 */
function expiry(
  client: string,
  condition: StoreCondition & { key: string },
  calledAt: CallMoment,
): TimedOperation {
  const asked = transact({ if: [condition], then: [{ delete: condition.key }] });
  return { client: `${client}, expiry`, asked, calledAt, ending: null };
}

export function transactionOf(instructions: readonly Instruction[], keys: KnownKeys): StoreTransaction {
  const conditions: StoreCondition[] = [];
  const then: RequestedChange[] = [];
  const otherwise: RequestedChange[] = [];
  let changes = then;
  for (const instruction of instructions) {
    const { key } = instruction;
    const value =
      'val' in instruction && instruction.val !== null ? keys.valueOf(key, instruction.val) : null;
    switch (instruction.op) {
      case 'ASSERT':
      case 'ASSERT_JSON':
        conditions.push({ key, value });
        break;
      case 'ASSERT_REVISION':
        conditions.push({ key, revision: instruction.revision });
        break;
      case 'ASSERT_VERSION':
        conditions.push({ key, version: instruction.version });
        break;
      case 'ASSERT_LOCK':
        conditions.push({ lock: originalName(key), token: instruction.token });
        break;
      case 'ELSE':
        changes = otherwise;
        break;
      case 'SET':
      case 'OWN':
        changes.push(value === null ? { delete: key } : { put: key, value });
        break;
      case 'DELETE_PREFIX':
        for (const known of keys.all)
          if (known.startsWith(key) && !isHidden(known, key)) changes.push({ delete: known });
        break;
      // The model's transactions have no equivalent of these.
      case 'ASSERT_RANGE':
      case 'LOCK':
      case 'UNLOCK':
      case 'DISOWN':
        break;
      default:
        unreachable(instruction);
    }
  }
  return { if: conditions, then, else: otherwise };
}

/** Translates a read for the checker. A read without a result has no effect, so it is omitted. */
function ofRead(recorded: RecordedCall, { of }: CallOf<'read'>, keys: KnownKeys): TimedOperation[] {
  const { tab: client, calledAt, ending } = recorded;
  if (ending?.answer.outcome !== 'read') return [];
  const items = ending.answer.items.map((item) => ({ ...item, value: keys.valueOf(item.key, item.value) }));
  const read = (asked: RecordedRequest, value?: HistoryEvent['value']): TimedOperation[] => [
    {
      client,
      asked,
      calledAt,
      ending: { at: ending.at, type: 'ok', answer: value === undefined ? {} : { value } },
    },
  ];
  // The library hides reserved keys from prefix reads, but the model does not. Use the model's prefix read only if no
  // key is hidden.
  const hides = (prefix: string): boolean =>
    keys.all.some((key) => key.startsWith(prefix) && isHidden(key, prefix));
  if ('limit' in of && items.length < of.limit && boundsOfPrefix(of.from).to === of.to && !hides(of.from)) {
    const found = items.map(({ key, value, revision }) => ({
      key,
      value,
      ...(revision > 0 && { revision }),
    }));
    return read({ f: 'entries', key: of.from, value: null }, found);
  }
  const covered = 'limit' in of ? coveredBy(of, items, keys) : of;
  const [key] = covered;
  if (key === undefined) return [];
  if (covered.length === 1) return read({ f: 'get', key, value: null }, items[0]?.value ?? null);
  // Any other multi-key read is equivalent to a successful transaction with a condition for each key.
  const values = new Map(items.map((item) => [item.key, item.value]));
  return read(transact({ if: covered.map((each) => ({ key: each, value: values.get(each) ?? null })) }));
}

/** Returns the known keys that a range read covers. If it reached its limit, it covers none after its last result. */
function coveredBy(range: KeyRange, items: readonly ItemView[], { all }: KnownKeys): string[] {
  const last = items.length < range.limit ? undefined : items.at(-1)?.key;
  const isReached = (key: string): boolean =>
    last === undefined || (range.isReversed ? key >= last : key <= last);
  return all.filter((key) => isWithin(range, key) && isReached(key));
}

/**
 * Translates a lock request for the checker. The lock counts as held until its holder last confirmed it. A holder
 * learns of a steal late, so that period ends no later than the call of the first steal that may have taken the lock.
 */
function ofLock(
  recorded: RecordedCall,
  call: CallOf<'acquire'>,
  steals: readonly RecordedCall[],
): TimedOperation[] {
  const { tab: client, calledAt, ending } = recorded;
  const { name: key, mode, steal } = call;
  const value = { mode: mode === 'shared' ? mode : 'exclusive', ifAvailable: false, steal } as const;
  const request = { client, asked: { f: 'acquire', key, value }, calledAt } as const;
  // An unobserved grant only delays other requests, so omit it unless it may have stolen the lock.
  if (ending?.answer.outcome !== 'granted') return steal ? [{ ...request, ending: null }] : [];
  const { token } = ending.answer;
  const { releasedAt, heldAt } = recorded;
  const thefts = steals
    .filter((other) => maySteal(other, key, token))
    .map((other) => (compareMoments(other.calledAt, calledAt) > 0 ? other.calledAt : calledAt));
  const [heldUntil = calledAt] = [releasedAt ?? heldAt ?? calledAt, ...thefts].sort(compareMoments);
  const asked = { f: heldUntil === releasedAt ? 'release' : 'lose', key, value: token } as const;
  return [
    { ...request, ending: { at: ending.at, type: 'ok', answer: { value: token } } },
    { client: `${client}, lock`, asked, calledAt: heldUntil, ending: null },
  ];
}

/**
 * Whether this steal may have taken the lock from the holder of `token`. A steal that was sent once and granted affects
 * only holders with a lower token than its own.
 */
function maySteal({ call, ending }: RecordedCall, name: string, token: number): boolean {
  if (call.f !== 'acquire' || call.name !== name) return false;
  const answer = ending?.answer;
  return answer?.outcome !== 'granted' || answer.mayStealAgain === true || answer.token > token;
}

function transact(parts: Partial<StoreTransaction>): RecordedRequest {
  return { f: 'transact', key: '', value: { if: [], then: [], else: [], ...parts } };
}
