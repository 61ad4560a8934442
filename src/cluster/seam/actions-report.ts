import type { ActionsDiagnosis } from '../status/diagnosis.ts';
import type { ActionsHealth } from './seam.ts';

/** What `tabraft/actions` has told its member, for the status, the guests and `diagnose()`. */
export class ActionsReport {
  health: ActionsHealth = 'current';
  /** Returns null if this tab has not called `withActions`. */
  diagnose: () => ActionsDiagnosis | null = () => null;
  /** Called after a change of `health`. */
  onChange: () => void = () => undefined;

  setHealth(health: ActionsHealth): void {
    if (health === this.health) return;
    this.health = health;
    this.onChange();
  }
}
