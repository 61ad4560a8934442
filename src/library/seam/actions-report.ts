import type { ActionsDiagnosis } from '../status/diagnosis.ts';
import { TRY_RELOAD, type Remedy } from '../status/remedy.ts';
import type { ActionsHealth } from './seam.ts';

/** The state that `tabraft/actions` reports to its member, for use in the status, by guests and in `diagnose()`. */
export class ActionsReport {
  health: ActionsHealth = 'current';
  /** Returns null if this tab has not called `withActions`. */
  diagnose: () => ActionsDiagnosis | null = () => null;
  /** Called after a change of `health` or `remedy`. */
  onChange: () => void = () => undefined;
  /** Always null with the 0.5.0 add-on, which does not report a remedy. */
  #remedy: Remedy | null = null;

  /** Null: the actions are not outdated. */
  get remedy(): Remedy | null {
    return this.health === 'current' ? null : (this.#remedy ?? TRY_RELOAD);
  }

  setRemedy(remedy: Remedy | null): void {
    if (remedy === this.#remedy) return;
    this.#remedy = remedy;
    this.onChange();
  }

  setHealth(health: ActionsHealth): void {
    if (health === this.health) return;
    this.health = health;
    this.onChange();
  }
}
