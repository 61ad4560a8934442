import type { FaultRule, TestRunOptions } from '../model/api.ts';
import type { PageOperation } from '../model/operation.ts';
import type { Steer } from '../model/simulation.ts';
import type { LessonAct } from '../model/view.ts';
import type { PageCommand } from '../model/commands.ts';

/** A request from a component. The app component performs it, because only the app has access to the controller. */
export type Action =
  | PageCommand
  | { kind: 'operation'; operation: PageOperation }
  /** Explains why an operation's outcome is `unknown`. */
  | { kind: 'explain'; id: number }
  /** `take-lock` waits for the named lock, and holds it until `release-lock`. */
  | { kind: 'take-lock' | 'release-lock'; name: string }
  /** Runs one test after the other, until one does not pass. The view shows their progress. */
  | { kind: 'run-tests'; runs: readonly { name: string; options: TestRunOptions }[] }
  | { kind: 'lesson'; act: LessonAct }
  /** Starts or stops sharing this page with a class, or splits the class into separate clusters. */
  | { kind: 'open-class' | 'close-class' | 'form-groups' }
  /** Opens one tab, because popup blockers allow one for each click. */
  | { kind: 'open-tab' }
  /** Moves this tab to the cluster identified by a member link's fragment. */
  | { kind: 'follow-link'; fragment: string }
  | { kind: 'reload' }
  /** Switches to the simulated cluster, and optionally opens a lesson or section. */
  | { kind: 'simulate'; lesson?: string; place?: string }
  /** Plays a story in an overlay. `name` is `opening`, or the name of a safety rule's mutant. */
  | { kind: 'story'; name: string }
  | { kind: 'show-real' }
  | { kind: 'steer'; steer: Steer }
  | { kind: 'dismiss-discarded' };

/** Carries an action to the app component, bubbling through shadow roots. */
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
