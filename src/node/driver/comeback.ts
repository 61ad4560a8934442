import type { MemberId } from '../../core/common/ids.ts';
import type { Message } from '../../core/message.ts';
import { electorates, isQuorum } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Driver } from './driver.ts';

interface SteppedDown {
  readonly term: number;
  /** This node, plus the members whose responses for `term` have arrived since it stepped down. */
  readonly responders: Set<MemberId>;
}

/**
 * Re-elects a leader that stepped down only because responses were late. Once late
 * responses for its term have arrived from a majority, the node treats them as a successful pre-vote and campaigns
 * immediately. The vote does not split, because the other voters have not timed out yet, or have only just started
 * their pre-votes.
 */
export class Comeback {
  #steppedDown: SteppedDown | null = null;

  constructor(
    private readonly raft: Raft,
    private readonly driver: Pick<Driver, 'campaign'>,
  ) {}

  onQuorumLost(term: number): void {
    this.#steppedDown = { term, responders: new Set([this.raft.id]) };
  }

  onMessage(message: Message): void {
    const { raft, driver } = this;
    if (this.#steppedDown?.term !== raft.term) this.#steppedDown = null;
    if (this.#steppedDown === null) return;
    const { term, responders } = this.#steppedDown;
    const isResponse = message.type === 'heartbeatResponse' || message.type === 'appendResponse';
    if (!isResponse || message.term !== term) return;
    responders.add(message.from);
    const { configuration } = configurationInForce(raft);
    if (!isQuorum(electorates(configuration), (id) => responders.has(id))) return;
    this.#steppedDown = null;
    driver.campaign();
  }
}
