import { isWithin } from '../../../core/kv/range.ts';
import type { Instruction } from '../../../core/kv/instruction.ts';
import { changesKeys, OPS } from '../../../core/kv/ops.ts';
import { isHidden } from '../../../core/kv/reserved.ts';
import type { InitialItem } from '../contract/contract.ts';
import type { RecordedCall } from './call-log.ts';
import type { KnownKeys } from './keys.ts';

/**
 * Checks range conditions, which the checker's model lacks, by replaying the applied writes in revision order. A key
 * whose state is uncertain may count as present or absent. Returns null if it finds no violation.
 */
export function problemOfRanges(
  calls: readonly RecordedCall[],
  initial: readonly InitialItem[],
  keys: KnownKeys,
): string | null {
  const unsure = new Set(initial.filter(({ isEphemeral }) => isEphemeral).map(({ key }) => key));
  const applied = calls.flatMap(({ tab, call, ending }) => {
    const answer = ending?.answer;
    if (call.f !== 'write' || answer?.outcome === 'failed') return [];
    const { instructions } = call;
    const changes = instructions.flatMap((instruction) => changesOf(instruction, keys));
    const isSure =
      answer?.outcome === 'written' &&
      !instructions.some(({ op }) => op === 'ELSE' || OPS[op].effect === 'change-ephemeral');
    if (!isSure) for (const { key } of changes) unsure.add(key);
    return isSure && answer.applied ? [{ tab, instructions, changes, revision: answer.revision }] : [];
  });
  const revisions = new Map(initial.map(({ key, revision }) => [key, revision]));
  for (const { tab, instructions, changes, revision } of applied.sort((a, b) => a.revision - b.revision)) {
    for (const range of instructions) {
      if (range.op !== 'ASSERT_RANGE') continue;
      const sure = [...revisions].filter(([key]) => isWithin(range, key) && !unsure.has(key));
      const most = sure.length + [...unsure].filter((key) => isWithin(range, key)).length;
      if (range.count < sure.length || range.count > most || sure.some(([, at]) => at > range.revision))
        return `A transaction of ${tab} was applied at revision ${revision}, although the keys from "${range.from}" had changed since it read them.`;
    }
    for (const { key, exists } of changes)
      if (exists) revisions.set(key, revision);
      else revisions.delete(key);
  }
  return null;
}

function changesOf(instruction: Instruction, keys: KnownKeys): { key: string; exists: boolean }[] {
  if (!changesKeys(instruction)) return [];
  const { key } = instruction;
  switch (instruction.op) {
    case 'SET':
    case 'OWN':
      return [{ key, exists: instruction.val !== null }];
    case 'DELETE_PREFIX':
      return keys.all
        .filter((each) => each.startsWith(key) && !isHidden(each, key))
        .map((each) => ({ key: each, exists: false }));
  }
}
