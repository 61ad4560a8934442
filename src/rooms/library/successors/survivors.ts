import type { DepartureMessage } from '../common/departure-messages.ts';
import { CopyTransfer } from './copy-transfer.ts';
import { Forks } from './forks.ts';
import { CreatorElection } from './creator-election.ts';
import { LineageGossip } from './lineage-gossip.ts';
import type { SurvivorDeps } from './surviving-run.ts';

/**
 * Groups the components that recover from a lost majority, and routes messages to them. They elect the tab that creates
 * a successor, transfer the newest data to that tab, spread news of the successor, and detect forks.
 */
export class Survivors {
  readonly election: CreatorElection;
  readonly gossip: LineageGossip;
  readonly forks: Forks;
  readonly transfer: CopyTransfer;

  constructor(deps: SurvivorDeps) {
    this.transfer = new CopyTransfer(deps);
    this.election = new CreatorElection(deps, this.transfer);
    this.forks = new Forks(deps);
    this.gossip = new LineageGossip(deps, this.forks);
  }

  /**
   * Call this when the tab's status or connections change, and after `onMessage`. `forks` is updated first, because
   * `gossip` broadcasts its results.
   */
  onChange(): void {
    this.forks.onChange();
    this.gossip.onChange();
    this.transfer.onChange();
    this.election.onChange();
  }

  /**
   * Routes a message from another page. The caller handles `presence` and `goodbye`, which are about tabs that come and
   * go.
   */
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
      case 'fork':
      case 'lineage':
        this.gossip.onMessage(page, message);
    }
  }
}
