import type { FaultRule, NodeAction } from './api.ts';
import type { TestView } from './view.ts';

/** A command that acts on the cluster, a node or the fault rules. */
export type PageCommand =
  | { kind: 'isolate' | 'heal' | 'promote' | 'lead' | 'remove'; name: string }
  | { kind: 'snapshot' | 'reload-all' }
  /** Requests persistent storage from the browser. */
  | { kind: 'keep-data' }
  /** Acts on this tab's node if `name` is absent. */
  | { kind: NodeAction; name?: string }
  | { kind: 'preset'; preset: string; names: readonly string[] }
  | { kind: 'set-rule'; rule: FaultRule }
  | { kind: 'clear-rule'; id: string }
  /** `clear-all-rules` also resumes or restarts the nodes that are not running. */
  | { kind: 'clear-all-rules' | 'split-vote' }
  | { kind: 'start-over' }
  | { kind: 'new-cluster' | 'start-anew' | 'cancel-test' }
  | { kind: 'save-history'; test: TestView }
  /** Wipes a removed member without confirmation, because its data is no longer usable. */
  | { kind: 'rejoin' };

/** Commands that are hard to undo, and therefore need confirmation (`confirmation.ts`). */
const ASKED = [
  'promote',
  'remove',
  'wipe',
  'new-cluster',
  'start-over',
  'start-anew',
] as const satisfies readonly PageCommand['kind'][];
export type Asked = (typeof ASKED)[number];

export function isAsked(command: PageCommand): command is PageCommand & { kind: Asked } {
  return (ASKED as readonly string[]).includes(command.kind);
}
