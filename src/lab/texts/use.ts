import { callText, formatCount, plural, formatValue, resultText, SHOWN_CHARACTERS } from './format.ts';
import type { PageOperation, PageOutcome } from '../model/operation.ts';

export { absent } from './format.ts';

// Explanations

export const formerMember = 'a former member';
export const notKnown = 'No explanation is available because the tabs involved have left the cluster.';

// Persistent storage

export const safari =
  'Safari deletes a site’s data after seven days without a visit. Open this page every week, or add it ' +
  'to the Home Screen or the Dock.';
export const kept = 'Storage is persistent: the browser keeps this replica until you delete it.';
export const refused =
  'The browser denied persistent storage. It is more likely to grant it if you visit this page often, bookmark it or install it.';
export const atRisk =
  'The browser may evict this replica when disk space is low. If a majority of replicas is evicted, the data is lost.';

export const ask = 'Request persistent storage';
export const askAgain = 'Request again';

// Key value form

export const key = 'Key';
export const value = 'Value';
export const setAbsent = 'Set absent';
export const expected = 'Expected';
export const expectAbsent = 'Expect absent';

export const get = 'Get';
export const consistency = 'Read consistency';
export const linearizable = 'linearizable';
export const local = 'local';
export const put = 'Put';
export const remove = 'Delete';
export const putCutOff = 'Write while cut off';

export const moreOfRaft = 'Compare-and-swap, ephemeral keys';
export const compareAndSet = 'Compare and swap';
export const putEphemeral = 'Put ephemeral';
export const aboutEphemeral = 'An ephemeral key is deleted when this tab closes or reloads.';

export const hints = {
  raft: 'Any tab accepts requests. The leader commits a write once a majority has stored it.',
  abd: 'ABD registers need no leader. Their keys are separate from Raft’s.',
  custom: 'Your algorithm handles these requests. Its keys are separate from Raft’s.',
};

export function argumentOf(method: string, name: string): string {
  return `${name} of ${method}`;
}

export function aboutWorkload(workload: string): string {
  return `Your algorithm implements the workload “${workload}”.`;
}

// Locks

export const locks = 'Locks';
export const about =
  'One tab holds a lock at a time. The next in line acquires it when the holder releases it, or ten ' +
  'seconds after the holder goes offline.';
export const name = 'Lock name';
export const take = 'Acquire';
export const doNotWait = 'Stop waiting';
export const letGo = 'Release';

export const free = 'free';
export const heldElsewhere = 'held by another tab';
export const waitsHere = 'this tab is waiting';

export function heldHere(token: number): string {
  return `held by this tab, fencing token ${formatCount(token)}`;
}

export function shared(tabs: number): string {
  return `shared by ${plural(tabs, 'tab')}`;
}

export function waiting(others: number): string {
  return `${plural(others, 'other')} waiting`;
}

// Operation history

export const lastOperations = 'Recent operations';
export const nothingYet = 'No operations in this tab yet.';

// Operation

/** The operation in a line: `cas x: "1" → "2"`. */
export function describeOperation(operation: PageOperation): string {
  const prefix = 'algorithm' in operation ? `${operation.algorithm} ` : '';
  return `${prefix}${describeRequest(operation)}`;
}

function describeRequest(operation: PageOperation): string {
  switch (operation.kind) {
    case 'get':
      return `get ${operation.key}${operation.consistency === 'local' ? ' (local)' : ''}`;
    case 'put':
      return (
        `put ${operation.key} = ` +
        `${formatValue(operation.value)}${operation.isEphemeral === true ? ', ephemeral' : ''}${operation.isCutOff === true ? ', cut off' : ''}`
      );
    case 'cas':
      return `cas ${operation.key}: ${formatValue(operation.expected)} → ${formatValue(operation.value)}`;
    case 'delete':
      return `delete ${operation.key}`;
    case 'invoke':
      return callText(operation);
    case 'transaction':
      return `transaction of ${plural(operation.instructions.length, 'row')}: ${operation.instructions
        .map(({ op, key, val }) => `${op} ${key} ${formatValue(val)}`)
        .join('; ')}`;
  }
}

/** The details shown after `ok`, `failed` or `unknown`. */
export function describeOutcome(outcome: PageOutcome): string {
  if (outcome.outcome !== 'ok') return outcome.reason;
  if ('result' in outcome) {
    const json = resultText(outcome.result);
    return json.length <= SHOWN_CHARACTERS ? json : shortened(json.slice(0, SHOWN_CHARACTERS), json.length);
  }
  if ('revision' in outcome) return `index ${formatCount(outcome.revision)}`;
  return 'index' in outcome
    ? `index ${formatCount(outcome.index)}, term ${formatCount(outcome.term)}`
    : formatValue(outcome.value);
}

/** Formats the tag returned by an ABD write. `writer` is null if it is unknown. */
export function describeTag(counter: number, writer: string | null): string {
  return writer === null ? `tag ${counter}` : `tag ${counter}·${writer}`;
}

// States table

export const copy = 'This tab’s replica';
export const storage = 'This tab’s storage';
export const aboutStorage = 'What your module has put in node.storage.';
export const filter = 'Filter keys';
export const readLocally = 'This is a local read, so it may be stale.';
export const notRead = 'Waiting for this tab’s node to start.';
export const noKeys = 'No keys.';
export const noMatch = 'No matching keys.';

export function failed(reason: string): string {
  return `Could not read the replica: ${reason}`;
}

export function count(shown: number, matching: number, total: number): string {
  if (matching > shown) return `Showing ${shown} of ${formatCount(matching)} keys.`;
  if (matching < total)
    return `${formatCount(matching)} of ${formatCount(total)} keys ${matching === 1 ? 'matches' : 'match'}.`;
  return total === 1 ? '1 key.' : `${formatCount(total)} keys.`;
}

export function shortened(start: string, length: number): string {
  return `${start}… (${formatCount(length)} characters)`;
}

// Transaction form

export const transaction = 'Transaction';
export const addRow = 'Add row';
export const run = 'Run transaction';
export const hint = 'Transactions are atomic: if any ASSERT fails, nothing is written.';

export const rowKey = 'key';
export const rowValue = 'value';

export function instructionOf(row: number): string {
  return `Row ${row} instruction`;
}

export function keyOf(row: number): string {
  return `Row ${row} key`;
}

export function valueOf(row: number): string {
  return `Row ${row} value`;
}

export function absentOf(row: number): string {
  return `Row ${row} absent`;
}

export function deleteRow(row: number): string {
  return `Delete row ${row}`;
}
