import type { FaultRule, NodeAction, TestRunOptions } from '../model/api.ts';
import type { PageOperation } from '../model/operation.ts';
import type { Steer } from '../model/simulation.ts';
import type { LessonAct } from '../model/view.ts';

/** Something done to the cluster, the node or the rules. */
export type PageCommand =
  | { kind: 'isolate' | 'heal' | 'promote' | 'lead' | 'remove'; name: string }
  | { kind: 'snapshot' | 'reload-all' }
  /** Asks the browser to keep what this tab has stored. */
  | { kind: 'keep-data' }
  /** Without a name: on this tab's own node. */
  | { kind: NodeAction; name?: string }
  | { kind: 'preset'; preset: string; names: readonly string[] }
  | { kind: 'set-rule'; rule: FaultRule }
  | { kind: 'clear-rule'; id: string }
  /** Clears the rules, and brings back the nodes that do not run. */
  | { kind: 'clear-all-rules' | 'split-vote' }
  | { kind: 'start-over' }
  | { kind: 'new-cluster' | 'start-anew' | 'cancel-test' | 'save-history' }
  /** Wipes a removed member without asking, because what it has stored is of no use. */
  | { kind: 'rejoin' };

/** What cannot simply be undone. The person is asked first (`confirmation.ts`). */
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

/** All that a component may ask of the page. The app carries it out. No other component sees the controller. */
export type Action =
  | PageCommand
  | { kind: 'operation'; operation: PageOperation }
  /** Tells why an operation of this page ended as unknown. */
  | { kind: 'explain'; id: number }
  /** Waits for the lock, and keeps it until it is released. */
  | { kind: 'take-lock' | 'release-lock'; name: string }
  /** The view shows its progress. */
  | { kind: 'run-test'; name: string; options: TestRunOptions }
  /** Runs one test after the other, until one does not pass. */
  | { kind: 'run-tests'; runs: readonly { name: string; options: TestRunOptions }[] }
  | { kind: 'lesson'; act: LessonAct }
  /** Others follow this page, or no longer do, or get clusters of their own. */
  | { kind: 'open-class' | 'close-class' | 'form-groups' }
  /** Opens one tab, because popup blockers allow one for each click. */
  | { kind: 'open-tab' }
  /** Moves this tab to the cluster that the fragment of a member's link names. */
  | { kind: 'follow-link'; fragment: string }
  | { kind: 'reload' }
  /** Shows the simulated cluster, and begins a lesson or shows a place there. */
  | { kind: 'simulate'; lesson?: string; place?: string }
  /** Plays a story above the page: that of a safety rule, by the name of its mutant, or `opening`. */
  | { kind: 'story'; name: string }
  | { kind: 'show-real' }
  | { kind: 'steer'; steer: Steer }
  | { kind: 'dismiss-discarded' };

/** Crosses shadow roots up to the app. */
export class ActionEvent extends CustomEvent<Action> {
  constructor(action: Action) {
    super('tabraft-action', { detail: action, bubbles: true, composed: true });
  }
}

declare global {
  interface HTMLElementEventMap {
    'tabraft-action': ActionEvent;
  }
}

/** The ids of the rules that the `isolate` preset made for a member. */
export function isolationRules(rules: readonly FaultRule[], name: string): string[] {
  return rules.map(({ id }) => id).filter((id) => id.startsWith(`isolate:${name}:`));
}
