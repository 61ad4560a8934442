import type { MemberId } from '../../core/common/ids.ts';
import type { FaultCount } from '../../instruments/proxy/proxy.ts';
import { faultCounters } from '../../shared/config/fault-rule.ts';
import { actOf } from '../../instruments/proxy-acts.ts';
import type { LinkTraffic } from './contract.ts';

type Counters = Record<Exclude<keyof LinkTraffic, 'peer'>, number>;

const MAX_STRANGERS = 64;

export const NO_TRAFFIC: Readonly<Counters> = {
  sent: 0,
  received: 0,
  ...faultCounters(),
  lost: 0,
};

/** Counts the messages that this node sent to and received from each member, and what its proxy did to them. */
export class NodeTraffic {
  readonly #links = new Map<MemberId, Counters>();

  onSent(to: MemberId): void {
    this.#link(to).sent += 1;
  }

  onReceived(from: MemberId): void {
    this.#link(from).received += 1;
  }

  onFault(what: FaultCount, to: MemberId): void {
    this.#link(to)[actOf(what)] += 1;
  }

  /**
   * Returns the counts for these members. Counts for the most recent non-members are retained, because a joining node
   * exchanges messages before it knows the members, and both ends of a link must count them.
   */
  views(members: ReadonlySet<MemberId>): LinkTraffic[] {
    const strangers = [...this.#links.keys()].filter((peer) => !members.has(peer));
    for (const peer of strangers.slice(0, -MAX_STRANGERS)) this.#links.delete(peer);
    return [...this.#links].flatMap(([peer, counters]) => (members.has(peer) ? [{ peer, ...counters }] : []));
  }

  #link(peer: MemberId): Counters {
    let link = this.#links.get(peer);
    if (link === undefined) {
      link = { ...NO_TRAFFIC };
      this.#links.set(peer, link);
    }
    return link;
  }
}
