import type { DepartureMessage } from '../supervisor/departure-messages.ts';
import { CopyTransfer } from './copy-transfer.ts';
import { FounderElection } from './founder-election.ts';
import { LineageGossip } from './lineage-gossip.ts';
import { LiveSuccessors } from './live-successors.ts';
import type { SurvivorDeps } from './surviving-run.ts';

/** What the remaining tabs of a cluster do together to start it anew. It hands each message to its part. */
export class Survivors {
  readonly election: FounderElection;
  readonly gossip: LineageGossip;
  readonly liveSuccessors: LiveSuccessors;
  readonly transfer: CopyTransfer;

  constructor(private readonly deps: SurvivorDeps) {
    this.transfer = new CopyTransfer(deps);
    this.election = new FounderElection(deps, this.transfer);
    this.gossip = new LineageGossip(deps);
    this.liveSuccessors = new LiveSuccessors(deps.mesh);
  }

  onChange(): void {
    const { run } = this.deps;
    if (run.status?.hasQuorum === true) run.lineage.onQuorum();
    const seesFork = run.status?.copies?.isForked === true;
    if (seesFork && run.isRunning && !run.lineage.isForked) this.gossip.setForked(true);
    this.transfer.onChange();
    this.election.onChange();
  }

  onMessage(page: string, message: Exclude<DepartureMessage, { type: 'presence' | 'goodbye' }>): void {
    switch (message.type) {
      case 'survey':
      case 'survivor':
        this.election.onMessage(page, message);
        return;
      case 'copy-request':
      case 'copy-part':
        this.transfer.onMessage(page, message);
        return;
      case 'successor':
        if (message.isLive) this.liveSuccessors.add(page, message.base);
        this.gossip.onMessage(page, message);
        return;
      case 'fork':
        this.gossip.onMessage(page, message);
    }
  }
}
