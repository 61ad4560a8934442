import type { FaultRule } from '../../model/api.ts';
import { linkState } from '../../../instruments/proxy/rules.ts';
import { FAULTS, isBlocking } from '../../../shared/config/fault-rule.ts';
import type { LinkFault } from '../../model/findings.ts';

/** Returns the most severe fault on the link from `from` to `to`, or null if there is none. */
export function faultOf(rules: readonly FaultRule[], from: string, to: string): LinkFault | null {
  const { state, rules: own } = linkState(rules, from, to);
  if (state === 'open') return null;
  if (state === 'slow') return { kind: 'slow', meanMs: meanDelayOf(own) };
  if (state !== 'lossy') return { kind: state };
  const drops = own.filter(({ kind }) => FAULTS[kind].linkState === 'lossy');
  const random = drops.filter(({ probability = 1 }) => probability < 1);
  if (random.length === 0)
    return { kind: 'filtered', messages: drops.flatMap(({ messages = [] }) => messages) };
  const kept = random.reduce((share, { probability = 1 }) => share * (1 - probability), 1);
  return { kind: 'lossy', share: 1 - kept };
}

/** The link's mean delay, which is the sum of the mean delays of its rules. */
function meanDelayOf(rules: readonly FaultRule[]): number {
  const ranges = rules.flatMap(({ kind, delayMs }) =>
    FAULTS[kind].linkState === 'slow' && delayMs ? [delayMs] : [],
  );
  return ranges.reduce((sum, [least, most]) => sum + (least + most) / 2, 0);
}

/** Whether messages of this type can arrive, sooner or later and perhaps only after retries. */
export function passes(rules: readonly FaultRule[], from: string, to: string, type: string): boolean {
  return !linkState(rules, from, to).rules.some(
    ({ kind, probability = 1, messages }) =>
      isBlocking(kind) && probability === 1 && (messages?.includes(type) ?? true),
  );
}
