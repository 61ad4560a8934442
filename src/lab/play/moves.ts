import { isolation } from '../../instruments/proxy/presets.ts';
import type { Act } from '../../sim/steered/script.ts';
import { isolationRules } from '../common/action.ts';
import { stateOf, type PageView } from '../model/view.ts';

export const KEY = 'x';
/** The extra time of a slow disk's write: longer than a round trip, but short enough to win an election. */
export const SLOW_DISK_MS = 500;
/** The client's timeout, which allows a commit on slow disks without making the user wait long for a failure. */
const TIMEOUT_MS = 2000;

export type Move = 'write' | 'read' | 'elect' | 'crash' | 'restart' | 'cutOff' | 'heal';

/** Each write gets a unique value, so that a read shows which write it saw. */
export function nextValue({ simulated }: PageView): string {
  return String((simulated?.grade?.writes ?? 0) + 1);
}

/** The actions currently available for this node, in button order. */
export function movesAt(view: PageView, name: string): (readonly [Move, Act])[] {
  const cuts = isolationRules(view.rules, name);
  return [
    ['write', ['write', name, [{ op: 'SET', key: KEY, val: nextValue(view) }], TIMEOUT_MS]],
    ['read', ['read', name, [KEY], TIMEOUT_MS]],
    ['elect', ['campaign', name]],
    stateOf(view.nodes, name) === 'stopped' ? ['restart', ['restart', name]] : ['crash', ['crash', name]],
    cuts.length > 0 ? ['heal', ['clear-rules', cuts]] : ['cutOff', ['set-rules', isolation(name)]],
  ];
}
