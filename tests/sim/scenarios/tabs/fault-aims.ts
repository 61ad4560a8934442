import type { ScheduledFault, TabTransition } from '../../../../src/sim/common/fault-kinds.ts';
import type { Thread } from '../../../../src/sim/threads/thread.ts';
import type { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import type { Referee } from '../../../../src/sim/workload/referee.ts';

/** A fault is skipped if its transition does not start within this time. */
const MAX_WAIT_MS = 5000;
/** A transition lasts about this many network delays. */
const TRANSITION_DELAYS = 6;

/** Chooses a tab and injects the fault there. If `page` is given, it chooses that page's tab. */
export type ChooseVictim = (fault: ScheduledFault, page?: Thread) => void;

/** Holds each aimed fault back until its transition begins. */
export class FaultAims {
  readonly #waiting = new Set<ScheduledFault>();
  #delayed = 0;

  constructor(
    private readonly referee: Referee,
    private readonly network: TabNetwork,
    private readonly inject: ChooseVictim,
  ) {
    referee.onTransition = (transition, page) => this.#onTransition(transition, page);
    network.taps.onTransition = referee.onTransition;
  }

  get isIdle(): boolean {
    return this.#waiting.size + this.#delayed === 0;
  }

  add(fault: ScheduledFault): void {
    this.#waiting.add(fault);
    this.referee.time.after(MAX_WAIT_MS, () => this.#waiting.delete(fault));
  }

  #onTransition(transition: TabTransition, page: Thread): void {
    for (const fault of this.#waiting) {
      if (fault.aim !== transition) continue;
      this.#waiting.delete(fault);
      this.referee.note(`fault in ${transition}`);
      // Inject `overtaken` synchronously, because it must catch the message that the current task is about to send.
      if (fault.kind === 'overtaken') this.inject(fault, page);
      else this.#strikeSoon(fault, page);
    }
  }

  /** Injects the fault after a delay that is biased toward the start of the transition, before any response arrives. */
  #strikeSoon(fault: ScheduledFault, page: Thread): void {
    const { time, options } = this.network;
    this.#delayed += 1;
    time.after(Math.floor(TRANSITION_DELAYS * options.networkMs[1] * fault.strength ** 4), () => {
      this.#delayed -= 1;
      this.inject(fault, page);
    });
  }
}
