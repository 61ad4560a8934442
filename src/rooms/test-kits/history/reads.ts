import { isWithin, type KeyRange } from '../../../core/kv/range.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import type { InitialItem } from '../contract/contract.ts';
import { compareMoments, type CallMoment, type RecordedCall } from './call-log.ts';
import type { KnownKeys } from './keys.ts';
import { transactionOf } from './operations.ts';

type Version = Pick<ItemView, 'key' | 'value' | 'revision'>;

/** Checks each read's result against the requested keys, limit and order. Returns the first violation, or null. */
export function problemOfResults(calls: readonly RecordedCall[]): string | null {
  for (const { tab, call, ending } of calls) {
    if (call.f !== 'read' || ending?.answer.outcome !== 'read') continue;
    const found = ending.answer.items.map(({ key }) => key);
    const mismatch = mismatchOf(call.of, found);
    if (mismatch !== null) return `A read of ${tab} returned ${mismatch}.`;
  }
  return null;
}

function mismatchOf(request: readonly string[] | KeyRange, found: readonly string[]): string | null {
  const stray = found.find((key) => !('limit' in request ? isWithin(request, key) : request.includes(key)));
  if (stray !== undefined) return `the key "${stray}", which it did not request`;
  if (!('limit' in request)) return null;
  if (found.length > request.limit) return `${found.length} keys, although its limit was ${request.limit}`;
  const misplaced = found.find((key, at) => {
    const previous = found[at - 1];
    return previous !== undefined && (request.isReversed ? key >= previous : key <= previous);
  });
  return misplaced === undefined ? null : `the key "${misplaced}" twice or out of order`;
}

/**
 * Checks the revisions that reads returned, because the linearizability search checks them only for whole-prefix reads.
 * Each revision must belong to a write of that value, and must not be older than one that any call returned before the
 * read began. A write with an unknown outcome may have any revision. `errorMs` is the maximum clock skew. Returns the
 * first violation, or null.
 */
export function problemOfRevisions(
  calls: readonly RecordedCall[],
  initial: readonly InitialItem[],
  keys: KnownKeys,
  errorMs: number,
): string | null {
  const idOf = ({ key, value, revision }: Version): string =>
    JSON.stringify([key, keys.valueOf(key, value), revision]);
  const written = new Set(initial.map(idOf));
  const newest = new Map<string, number>();
  /** For each read in flight, the newest revisions of its keys when it began. */
  const floors = new Map<RecordedCall, number[]>();
  for (const { recorded, isCall } of stepsOf(calls, errorMs)) {
    const versions = versionsOf(recorded, keys);
    if (isCall) {
      if (recorded.call.f === 'write') for (const version of versions) written.add(idOf(version));
      else
        floors.set(
          recorded,
          versions.map(({ key }) => newest.get(key) ?? 0),
        );
      continue;
    }
    for (const [at, version] of versions.entries()) {
      const { key, revision } = version;
      newest.set(key, Math.max(revision, newest.get(key) ?? 0));
      const floor = floors.get(recorded)?.[at];
      // Skip revision 0, which reads return if the cluster version does not support revisions.
      if (floor === undefined || revision === 0) continue;
      const read = `A read of ${recorded.tab} returned the key "${key}" at revision ${revision}`;
      if (!written.has(idOf(version)) && !written.has(idOf({ ...version, revision: 0 })))
        return `${read}, but no write had stored its value at that revision.`;
      if (revision < floor) return `${read}, although an earlier call had returned revision ${floor}.`;
    }
    floors.delete(recorded);
  }
  return null;
}

interface Step {
  readonly recorded: RecordedCall;
  readonly isCall: boolean;
  readonly at: CallMoment;
}

/** Orders the calls and responses. A response precedes a call only if it does so at any clock skew. */
function stepsOf(calls: readonly RecordedCall[], errorMs: number): Step[] {
  const steps = calls.flatMap((recorded): Step[] => {
    const { calledAt, ending } = recorded;
    const call = { recorded, isCall: true, at: calledAt };
    if (ending === null) return [call];
    return [call, { recorded, isCall: false, at: { ...ending.at, atMs: ending.at.atMs + 2 * errorMs } }];
  });
  return steps.sort((one, other) => compareMoments(one.at, other.at));
}

/** Returns the entries that a read returned or a write may have stored. An unknown revision is given as 0. */
function versionsOf({ call, ending }: RecordedCall, keys: KnownKeys): readonly Version[] {
  const answer = ending?.answer;
  if (answer?.outcome === 'read') return answer.items;
  if (call.f !== 'write' || answer?.outcome === 'failed') return [];
  const { then, else: otherwise } = transactionOf(call.instructions, keys);
  const isKnown = answer?.outcome === 'written';
  const changes = isKnown ? (answer.applied ? then : otherwise) : [...then, ...otherwise];
  const revision = isKnown ? answer.revision : 0;
  return changes.flatMap((change) =>
    'put' in change ? { key: change.put, value: change.value, revision } : [],
  );
}
