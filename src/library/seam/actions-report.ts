import type { ActionsDiagnosis } from '../status/diagnosis.ts';
import { TRY_RELOAD, type Remedy } from '../status/remedy.ts';
import type { ActionsHealth } from './seam.ts';

/** What `tabraft/actions` has told its member, for the status, the guests and `diagnose()`. */
export class ActionsReport {
  health: ActionsHealth = 'current';
  /** Returns null if this tab has not called `withActions`. */
  diagnose: () => ActionsDiagnosis | null = () => null;
  /** Called after a change of `health` or `remedy`. */
  onChange: () => void = () => undefined;
  /** The add-on of release 0.5.0 sets none. */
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
