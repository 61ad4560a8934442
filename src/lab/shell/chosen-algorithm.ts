import type { LitElement } from 'lit';
import { isAlgorithm } from '../model/algorithms.ts';
import type { Algorithm } from '../model/api.ts';
import { busyAlgorithm } from '../common/busy-algorithm.ts';
import { TabMemory } from '../common/tab-memory.ts';
import type { PageView } from '../model/view.ts';

/** The algorithm selected with the Raft/ABD switch, which the stage, the forms and the tour's test all use. */
export class ChosenAlgorithm {
  #algorithm: Algorithm;
  /** The current simulation's setup as JSON, used to detect a new run. Undefined for real tabs. */
  #setup: string | undefined;

  constructor(host: LitElement, name: string) {
    const { before } = new TabMemory(host, name, () => ({ algorithm: this.#algorithm }));
    this.#algorithm = isAlgorithm(before.algorithm) ? before.algorithm : 'raft';
    host.addEventListener('tabraft-algorithm', ({ detail }) => {
      this.#algorithm = detail;
      host.requestUpdate();
    });
  }

  /** Returns the selected algorithm. A new simulation resets it to the one that its background clients use. */
  of({ simulated }: PageView): Algorithm {
    const setup = simulated?.setup;
    if (setup !== undefined && JSON.stringify(setup) !== this.#setup) {
      this.#setup = JSON.stringify(setup);
      this.#algorithm = busyAlgorithm(setup);
    }
    return this.#algorithm;
  }
}
