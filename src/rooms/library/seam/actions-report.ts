import type { ActionsDiagnosis } from '../status/diagnosis.ts';
import { TRY_RELOAD, type Remedy } from '../status/remedy.ts';
import type { ActionsHealth } from './seam.ts';

/** The state that `tabraft/actions` reports to its member, for use in the status, by guests and in `diagnose()`. */
export class ActionsReport {
  health: ActionsHealth = 'current';
  hasNewerGuest = false;
  /** Returns the `actions` part of the diagnosis, or null if this tab has not called `withActions`. */
  diagnose: () => ActionsDiagnosis | null = () => null;
  /** Called after a change of `health`, `hasNewerGuest` or `remedy`. */
  onChange: () => void = () => undefined;
  /** The advice last passed to `setRemedy`. */
  #remedy: Remedy | null = null;

  /** Advice on how the user can update this tab's outdated actions, or null if they are not outdated. */
  get remedy(): Remedy | null {
    return this.health === 'current' ? null : (this.#remedy ?? TRY_RELOAD);
  }

  setRemedy(remedy: Remedy | null): void {
    if (remedy === this.#remedy) return;
    this.#remedy = remedy;
    this.onChange();
  }

  setNewerGuest(hasNewerGuest: boolean): void {
    if (hasNewerGuest === this.hasNewerGuest) return;
    this.hasNewerGuest = hasNewerGuest;
    this.onChange();
  }

  setHealth(health: ActionsHealth): void {
    if (health === this.health) return;
    this.health = health;
    this.onChange();
  }
}
