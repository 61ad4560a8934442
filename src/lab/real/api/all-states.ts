import type { Remote } from 'comlink';
import type { Consistency, Failure } from '../../../shared/base/results.ts';
import type { StatesResult } from '../../model/api.ts';
import type { LabNodeApi, StatesPage } from '../../node/contract.ts';

/**
 * Reads the whole state with pagination, because one message with a million keys would block the worker and the UI for
 * seconds. All pages come from one capture. `ask` applies a timeout to each request.
 */
export async function readAllStates(
  ask: <T>(call: (node: Remote<LabNodeApi>) => Promise<T | Failure>) => Promise<T | Failure>,
  consistency: Consistency,
  timeoutMs: number,
): Promise<StatesResult> {
  const captured = answered(await ask((node) => node.captureStates(consistency, timeoutMs)));
  const { capture, first, commitIndex, lastIndex } = captured;
  const states = pairsOf(first);
  for (let { next } = first; next !== null;) {
    const from = next;
    const page: StatesPage = answered(await ask((node) => node.capturedStates(capture, from)));
    for (const pair of pairsOf(page)) states.push(pair);
    ({ next } = page);
  }
  return { states: Object.fromEntries(states), commitIndex, lastIndex };
}

function pairsOf({ texts }: StatesPage): [string, string][] {
  const pairs: [string, string][] = [];
  for (let at = 0; at < texts.length; at += 2) pairs.push([texts[at] ?? '', texts[at + 1] ?? '']);
  return pairs;
}

function answered<T extends object>(response: T | Failure): T {
  if ('reason' in response) throw new Error(response.reason);
  return response;
}
