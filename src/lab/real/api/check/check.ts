import { messageOf } from '../../../../core/common/error-text.ts';
import { explanationOf } from '../../../../instruments/check/explain.ts';
import { operationsOf } from '../../../../instruments/check/history/history.ts';
import { checkOperations } from '../../../../instruments/check/linearizability.ts';
import { renderHtml } from '../../../../instruments/check/visualize.ts';
import { STORAGE_KEYS } from '../../../../shared/base/storage-keys.ts';
import type { CheckReport, Tabraft } from '../../../model/api.ts';
import { blindSpotOf, earlierPrefixIn, earlierValueIn, strangersAmong } from './blind-spots.ts';
import { entriesOf, type Entry, type TabState } from './entries.ts';
import { faultsOf } from './faults.ts';
import { callsOf, historyOf } from './history.ts';
import type { CallRecorder } from './recorder.ts';

const ACKNOWLEDGE_TIMEOUT_MS = 10_000;
const POLL_MS = 20;
const CHECK_TIME_LIMIT_MS = 30_000;
const ERROR_KEY = STORAGE_KEYS.labCheckError.key();

/** `tabraft.check.start`. */
export async function start(recorder: CallRecorder, api: Pick<Tabraft, 'raft' | 'status'>): Promise<void> {
  const { journal, platform } = recorder.deps;
  const check = platform.createSecret();
  if (!(await journal.begin({ kind: 'begun', check, page: recorder.page, atMs: Date.now() })))
    throw new Error('A check is already running in this browser. End it with check.finish().');
  try {
    platform.browserStorage.removeItem(ERROR_KEY);
    journal.announce();
    await recorder.follow();
    await until(recorder, check, async (entries) => silentPagesOf(entries, await journal.pages()));
    // This read also brings the node's list of members up to date.
    const { states, commitIndex } = await api.raft.states();
    const { clusterId, members } = await api.status();
    await until(recorder, check, (entries) => absentMembersOf(entries, members));
    const openWrites = members.flatMap(({ id }) => recorder.openWrites.saved(clusterId, id));
    const existing = Object.keys(states);
    await recorder.append(check, { kind: 'started', clusterId, index: commitIndex, existing, openWrites });
  } catch (cause) {
    if ((await journal.current()) === check) await end(recorder);
    throw new Error(`The check cannot start. ${messageOf(cause)}`, { cause });
  }
}

/** Polls the journal while `obstacleOf` returns a sentence, which it throws after the timeout. */
async function until(
  { deps: { journal } }: CallRecorder,
  check: string,
  obstacleOf: (entries: readonly Entry[]) => Promise<string | null> | string | null,
): Promise<void> {
  const deadline = performance.now() + ACKNOWLEDGE_TIMEOUT_MS;
  for (;;) {
    const entries = (await journal.read()).filter((entry) => entry.check === check);
    if (entries[0]?.kind !== 'begun') throw new Error('It was finished in the meantime.');
    const obstacle = await obstacleOf(entries);
    if (obstacle === null) return;
    if (performance.now() > deadline) throw new Error(obstacle);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

function silentPagesOf(entries: readonly Entry[], pages: readonly string[]): string | null {
  const joined = new Set(entriesOf(entries, 'joined').map(({ page }) => page));
  if (pages.every((page) => joined.has(page))) return null;
  return 'A lab tab did not acknowledge it. That tab may be frozen, or the disk may be full. Show or close the tab.';
}

function absentMembersOf(entries: readonly Entry[], members: TabState['members']): string | null {
  const problem = strangersAmong(members, entries);
  if (problem === null) return null;
  // Only a tab whose node is still starting can turn out to run a missing member.
  const nodes = new Map(entriesOf(entries, 'state').map(({ page, state }) => [page, state.node]));
  if ([...nodes.values()].includes('down')) return problem;
  throw new Error(problem);
}

async function end(recorder: CallRecorder): Promise<Entry[]> {
  const entries = await recorder.deps.journal.take();
  recorder.deps.journal.announce();
  await recorder.follow();
  return entries;
}

/** `tabraft.check.finish`. It ends the check even if it rejects. */
export async function finish(recorder: CallRecorder): Promise<CheckReport> {
  await recorder.refresh();
  const all = await end(recorder);
  const [first] = all;
  if (first?.kind !== 'begun') throw new Error('No check is running. Call check.start() first.');
  const error = recorder.deps.platform.browserStorage.getItem(ERROR_KEY);
  if (error !== null) refuse(`A tab could not store its history (${error}). Free some disk space.`);
  // Calls that were in flight when an earlier check ended may have added their results.
  return judge(all.filter(({ check }) => check === first.check));
}

export function judge(entries: readonly Entry[]): CheckReport {
  const calls = callsOf(entries);
  refuse(blindSpotOf(entries, calls));
  const { history, positions, keys } = historyOf(entries, calls);
  const parsed = operationsOf(history);
  if (!parsed.ok) throw new Error(`Event ${parsed.line} of the history is invalid: ${parsed.reason}.`);
  if (!parsed.operations.some(({ outcome }) => outcome === 'ok'))
    refuse('No call succeeded, so there is nothing to check.');
  const options = { timeLimitMs: CHECK_TIME_LIMIT_MS, now: () => performance.now() };
  const result = checkOperations(parsed.operations, options);
  refuse(earlierPrefixIn(result, keys, entries) ?? earlierValueIn(result, keys, options));
  const html = renderHtml([{ file: 'History', result, faults: faultsOf(entries, positions) }]);
  const { verdict, operations } = result;
  const explanation = explanationOf(result, ({ line }) =>
    citeCall(entries[positions.lastIndexOf(line - 1)], line - 1),
  );
  return { verdict, operations, explanation, history, html };
}

/** The report has no file, so it cites the call's index in its `history`. */
function citeCall(entry: Entry | undefined, index: number): string {
  const isLocal = entry?.kind === 'call' && entry.call.f !== 'write' && entry.call.isLocal === true;
  return `${isLocal ? 'the local read' : 'the call'} at history[${index}]`;
}

function refuse(reason: string | null): void {
  if (reason !== null) throw new Error(`The check has no verdict. ${reason}`);
}
