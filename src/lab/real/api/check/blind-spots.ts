import { withInitialValue } from '../../../../instruments/check/formats/initial-value.ts';
import { isOfRegister, type HistoryOperation } from '../../../../instruments/check/history/history.ts';
import { casParts } from '../../../../instruments/check/history/models.ts';
import { namesIn } from '../../../../instruments/check/history/parts.ts';
import {
  checkOperations,
  type CheckOptions,
  type CheckResult,
} from '../../../../instruments/check/linearizability.ts';
import { hasLog, isBuiltIn } from '../../../../harness/cluster/algorithms.ts';
import { scriptOf } from '../../../../shared/base/script-keys.ts';
import { covers, entriesOf, isAnswer, scopeOfKey, type Entry, type TabState } from './entries.ts';
import { keysOf, type RecordedCall, type UsedKey } from './history.ts';

/** The reasons why a history may lack a write. Each function returns a sentence with a remedy, or null. */

const NEW_KEYS = 'Use new keys for each check.';

export function blindSpotOf(entries: readonly Entry[], calls: readonly RecordedCall[]): string | null {
  const [started] = entriesOf(entries, 'started');
  if (started === undefined) return 'It did not start completely. Await check.start().';
  if (calls.some(({ states }) => states.some(({ clusterId }) => clusterId !== started.clusterId)))
    return 'A tab made calls in another cluster. Stay in one cluster during a check.';

  const states = entriesOf(entries, 'state').filter(({ state }) => state.clusterId === started.clusterId);
  // A node that is catching up passes through old configurations, whose members may have left long ago.
  const members = states.flatMap(({ state, lastIndex }) => (lastIndex < started.index ? [] : state.members));
  const strangers = strangersAmong(members, entries);
  if (strangers !== null) return strangers;
  if (states.some(({ state }) => state.isFull))
    return 'The cluster is full, so it does not list all of its tabs. Use fewer tabs.';

  if (calls.some(({ call }) => keysOf(call).some((key) => scriptOf(key) !== null)))
    return 'One of the lab’s tests or lessons ran during it. Run them separately.';
  if (entries.some(({ kind }) => kind === 'unrecorded-write'))
    return 'A tab wrote through tabraft.cluster, which is not recorded. Write through tabraft.raft instead.';
  // A session's id is the log index at which it was opened.
  if (
    calls.some(({ call }) => call.f === 'write' && call.session !== null && call.session.id <= started.index)
  )
    return 'A write used a session from before the check, so it may repeat an earlier write. Open a new session.';
  if (calls.some(({ isAmbiguous }) => isAmbiguous))
    return 'Two different writes used one sequence number of a session. Give each write its own number.';

  const answered = calls.filter(({ call, result }) => !isBuiltIn(call.algorithm) && isAnswer(result));
  const instances = answered.flatMap((one) => one.states.flatMap(({ instance }) => instance ?? []));
  if (new Set(instances).size > 1)
    return 'Your module or the voters changed, which emptied the algorithm’s state. Open all voters before the check.';
  // A tab that had not joined yet may have overwritten such a write without a record.
  const lastJoin = entries.slice(0, entries.indexOf(started)).findLastIndex(({ kind }) => kind === 'joined');
  if (calls.some(({ from }) => from < lastJoin))
    return 'A tab wrote before all tabs were recording. Await check.start() before the first write.';
  return earlierWriteIn(entries, started, calls);
}

/** Finds the members that no recording page has run. */
export function strangersAmong(members: TabState['members'], entries: readonly Entry[]): string | null {
  const recorded = new Set(entriesOf(entries, 'state').map(({ state }) => state.memberId));
  const names = new Set(members.filter(({ id }) => !recorded.has(id)).map(({ name }) => name));
  if (names.size === 0) return null;
  const list = [...names].join(', ');
  return `No tab of this browser profile runs ${list}. Open every member in this profile, or remove it.`;
}

function earlierWriteIn(
  entries: readonly Entry[],
  started: Entry & { kind: 'started' },
  calls: readonly RecordedCall[],
): string | null {
  const existing = new Set(started.existing);
  const open = new Set(openScopesIn(entries));
  for (const { call } of calls)
    for (const key of keysOf(call)) {
      if (hasLog(call.algorithm) && existing.has(key))
        return `The key ${JSON.stringify(key)} existed before it. ${NEW_KEYS}`;
      if (open.has(scopeOfKey(call.algorithm, key)))
        return `An earlier write of ${JSON.stringify(key)} was in flight or had an unknown outcome. ${NEW_KEYS}`;
    }
  return null;
}

function openScopesIn(entries: readonly Entry[]): readonly string[] {
  return entries.flatMap((entry) => ('openWrites' in entry ? entry.openWrites : []));
}

/**
 * Finds a violation on a key that shares a prefix with earlier open writes. Such a key may well be new, and a missing write
 * cannot make a history look right, so any other verdict stands.
 */
export function earlierPrefixIn(
  result: CheckResult,
  keys: ReadonlyMap<string, UsedKey>,
  entries: readonly Entry[],
): string | null {
  const open = openScopesIn(entries);
  const wrong = result.keys.filter(({ verdict }) => verdict === 'not linearizable');
  const names = new Set(wrong.flatMap(({ operations }) => operations.flatMap((one) => namesIn(one).keys)));
  for (const [name, { algorithm, key }] of keys)
    if (names.has(name) && covers(open, scopeOfKey(algorithm, key)))
      return `The key ${JSON.stringify(key)} looks wrong, but earlier writes with unknown outcomes may have changed it. Start a new cluster.`;
  return null;
}

/** Only Raft can list its keys. For the others, this tests whether an initial value would explain a violation. */
export function earlierValueIn(
  result: CheckResult,
  keys: ReadonlyMap<string, UsedKey>,
  options: CheckOptions,
): string | null {
  for (const { key, verdict, failure, operations } of result.keys) {
    const used = keys.get(key);
    if (verdict !== 'not linearizable' || used === undefined || hasLog(used.algorithm)) continue;
    const wrong = failure?.prefix ?? operations;
    const explains = (value: string): boolean =>
      checkOperations(withInitialValue(wrong, value), { ...options, explainLimitMs: 0 }).verdict !==
      'not linearizable';
    if (initialValuesOf(wrong).some(explains))
      return `The key ${JSON.stringify(used.key)} had a value that no recorded write explains, so it may have existed before. ${NEW_KEYS}`;
  }
  return null;
}

/** The values that are read or expected before a write has completed, and one that differs from them all. */
function initialValuesOf(operations: readonly HistoryOperation[]): string[] {
  const calls = operations.filter(isOfRegister);
  const writes = calls.filter(({ f, outcome, applied }) => f !== 'get' && outcome === 'ok' && applied);
  const overwritten = writes.reduce((first, write) => Math.min(first, write.return), Infinity);
  const early = calls.filter(({ call }) => call < overwritten);
  const values = new Set(early.flatMap((one) => (one.f === 'cas' ? casParts(one)[0] : one.output) ?? []));
  return [...values, `${[...values].join('')}?`];
}
