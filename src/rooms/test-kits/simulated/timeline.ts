import { messageOf } from '../../../core/common/error-text.ts';
import type { Instruction } from '../../../core/kv/instruction.ts';
import { changesKeys, isCondition } from '../../../core/kv/ops.ts';
import { isHidden } from '../../../core/kv/reserved.ts';
import type { Answer, Call } from '../contract/contract.ts';
import { isOfExecutor, type RecordedCall } from '../history/call-log.ts';
import type { NemesisRecord } from '../conductor/nemesis.ts';

const SHOWN_CALLS = 20;
const MAX_CHARS = 100;

/** A description of an app's call, for the timeline. */
export interface ShownCall {
  readonly tab: string;
  readonly atMs: number;
  readonly what: string;
  ending: { readonly atMs: number; readonly what: string } | null;
}

/** Describes the call of an action, and adds its ending once there is one. */
export function showAction(
  tab: string,
  now: () => number,
  [name, ...args]: readonly unknown[],
  result: Promise<unknown>,
): ShownCall {
  const call: ShownCall = {
    tab,
    atMs: now(),
    what: `action ${String(name)}(${args.map(textOf).join(', ')})`,
    ending: null,
  };
  const end = (what: string): void => void (call.ending = { atMs: now(), what });
  result.then(
    (value) => end(value === undefined ? 'ok' : textOf(value)),
    (error: unknown) => {
      const { outcome } = Object(error) as { outcome?: string };
      end(`${outcome ?? 'throws'}: ${messageOf(error)}`);
    },
  );
  return call;
}

/** Describes a recorded call. Omits writes to only reserved keys, and attempts that the executor will retry. */
export function showRecorded(recorded: RecordedCall): ShownCall[] {
  const { tab, call, calledAt, ending } = recorded;
  const isCommit = isOfExecutor(recorded);
  const what = callText(call, isCommit);
  const outcome = ending && { atMs: ending.at.atMs, what: answerText(ending.answer) };
  if (what === null || (isCommit && ['conflict', 'failed'].includes(outcome?.what ?? ''))) return [];
  return [{ tab, atMs: calledAt.atMs, what, ending: outcome }];
}

/** The faults and the last calls, by their virtual time. */
export function timelineOf(
  faults: readonly NemesisRecord[],
  calls: readonly ShownCall[],
  failedAtMs: number,
): string[] {
  const last = [...calls].sort((a, b) => a.atMs - b.atMs).slice(-SHOWN_CALLS);
  const omitted = calls.length - last.length;
  const rows: (readonly [number, string])[] = [
    ...faults.flatMap(({ number, what, links, atMs, endedAtMs }) => [
      [atMs, `fault ${number}: ${what}${links.length === 0 ? '' : `: ${short(links.join(', '))}`}`] as const,
      ...(endedAtMs === null ? [] : [[endedAtMs, `fault ${number} ends`] as const]),
    ]),
    ...last.map(({ tab, atMs, what, ending }) => {
      const outcome = ending === null ? 'no answer' : `${short(ending.what)} (${ending.atMs - atMs} ms)`;
      return [atMs, `${tab}: ${short(what)} → ${outcome}`] as const;
    }),
    [failedAtMs, 'the failure'],
  ];
  return [
    omitted === 0 ? 'Timeline:' : `Timeline, without the first ${omitted} of ${calls.length} calls:`,
    ...rows
      .sort(([a], [b]) => a - b)
      .map(([atMs, text]) => `${(atMs / 1000).toFixed(3).padStart(9)} s  ${text}`),
  ];
}

function callText(call: Call, isCommit: boolean): string | null {
  if (call.f === 'acquire') return `lock ${call.name}`;
  if (call.f === 'read')
    return 'limit' in call.of ? `entries from "${call.of.from}"` : `get ${call.of.join(', ')}`;
  const changes = call.instructions.filter(({ key }) => !isHidden(key, '')).flatMap(changeText);
  if (changes.length === 0) return null;
  const hasConditions = call.instructions.some(isCondition);
  return `${isCommit ? 'executor: ' : hasConditions ? 'transact: ' : ''}${changes.join(', ')}`;
}

function changeText(instruction: Instruction): string[] {
  if (instruction.op === 'ELSE') return ['else'];
  if (!changesKeys(instruction)) return [];
  const { key } = instruction;
  switch (instruction.op) {
    case 'SET':
    case 'OWN':
      return [instruction.val === null ? `delete ${key}` : `put ${key} = ${instruction.val}`];
    case 'DELETE_PREFIX':
      return [`delete ${key}*`];
  }
}

function answerText(answer: Answer): string {
  if (answer.outcome === 'written') return answer.applied ? 'ok' : 'conflict';
  if (answer.outcome === 'read')
    return answer.items.map(({ key, value }) => `${key} = ${value}`).join(', ') || 'nothing';
  return answer.outcome;
}

function textOf(value: unknown): string {
  try {
    return value === undefined ? 'undefined' : JSON.stringify(value);
  } catch {
    return '(not JSON)'; // The call itself rejects with the reason.
  }
}

function short(text: string): string {
  return text.length <= MAX_CHARS ? text : `${text.slice(0, MAX_CHARS - 1)}…`;
}
