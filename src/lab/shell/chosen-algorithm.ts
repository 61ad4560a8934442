import type { LitElement } from 'lit';
import { algorithmsIn, isAlgorithm, isBuiltIn } from '../model/algorithms.ts';
import type { Algorithm } from '../model/api.ts';
import { busyAlgorithm } from '../common/busy-algorithm.ts';
import { TabMemory } from '../common/tab-memory.ts';
import type { PageView } from '../model/view.ts';

/** The algorithm selected with the stage's switch, which the stage, the forms and the tour's test all use. */
export class ChosenAlgorithm {
  /** Null until the user chooses. */
  #algorithm: Algorithm | null;
  /** The current simulation's setup as JSON, used to detect a new run. Undefined for real tabs. */
  #setup: string | undefined;

  constructor(host: LitElement, name: string) {
    const { before } = new TabMemory(host, name, () => ({ algorithm: this.#algorithm }));
    this.#algorithm = isAlgorithm(before.algorithm) ? before.algorithm : null;
    host.addEventListener('tabraft-algorithm', ({ detail }) => {
      this.#algorithm = detail;
      host.requestUpdate();
    });
  }

  /**
   * Returns the selected algorithm, by default the user's module if there is one. A new simulation resets it to the one
   * that its background clients use.
   */
  of(view: PageView): Algorithm {
    const setup = view.simulated?.setup;
    if (setup !== undefined && JSON.stringify(setup) !== this.#setup) {
      this.#setup = JSON.stringify(setup);
      this.#algorithm = busyAlgorithm(setup);
    }
    const offered = algorithmsIn(view);
    return offered.find((one) => one === this.#algorithm) ?? offered.find((one) => !isBuiltIn(one)) ?? 'raft';
  }
}
