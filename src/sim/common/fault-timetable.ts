import { FaultsInForce } from '../../instruments/proxy/faults-in-force.ts';
import type { ScheduledFault } from './fault-kinds.ts';
import type { Scheduler } from './scheduler.ts';

/** Starts and ends the faults of a seed in virtual time, for nodes and for whole tabs. */
export class FaultTimetable extends FaultsInForce {
  /** When the last fault so far has ended, or will end. */
  lastEndMs = 0;

  constructor(private readonly scheduler: Scheduler) {
    super();
  }

  /** Calls `strike` at each fault's start time, measured from now. */
  plan(faults: readonly ScheduledFault[], strike: (fault: ScheduledFault) => void): void {
    const { scheduler } = this;
    for (const fault of faults) scheduler.at(scheduler.now + fault.atMs, () => strike(fault));
  }

  /** Registers an active fault, and calls `undo` after `forMs`. Pass null if the fault ends by itself. */
  during(forMs: number, undo: (() => void) | null): void {
    const endMs = this.scheduler.now + forMs;
    this.lastEndMs = Math.max(this.lastEndMs, endMs);
    if (undo !== null) this.scheduler.at(endMs, this.add(undo));
  }
}
