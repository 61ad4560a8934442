import { REQUEST_TOPIC, RESPONSE_TOPIC } from '../../library/addon.ts';
import type { TopicMessage, Topics } from '../../library/platform.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import { MessageProxy } from '../../../instruments/proxy/proxy.ts';
import { FAULTS, type FaultRule } from '../../../shared/config/fault-rule.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import { NO_FAULTS, PAGE_MESSAGES, type FaultView } from '../contract/contract.ts';

const MAX_KEPT_MESSAGES = 10_000;

/** A page message in the form that the fault proxy expects. Despite their type, `from` and `to` hold page ids. */
interface Routed {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly type: string;
  readonly message: TopicMessage;
}

interface PageFaultsDeps {
  readonly clock: Clock;
  readonly seed: number;
  onHit(rule: string): void;
}

/**
 * Applies the fault rules to the messages that one opening sends to other pages. Injecting faults at the data channels
 * would miss the traffic within a browser, and could not select message types.
 */
export class PageFaults {
  #view = NO_FAULTS;
  readonly #proxy: MessageProxy<Routed>;

  constructor(topics: Topics, deps: PageFaultsDeps) {
    const transmit = topics.transmit.bind(topics);
    this.#proxy = new MessageProxy<Routed>(
      { seed: deps.seed, maxDelayed: MAX_KEPT_MESSAGES, maxHeld: MAX_KEPT_MESSAGES },
      {
        clock: deps.clock,
        nameOf: (page) => this.#view.pages[page] ?? null,
        send: ({ from, to, message }) => {
          // Drop a delayed message if the node has restarted, because the restart closed the connection that carried
          // it.
          if (from === topics.page) transmit(to, message);
          return true;
        },
        onFault: () => undefined,
        onHit: ({ id }) => deps.onHit(id),
      },
    );
    topics.transmit = (page, message) => {
      const { topic } = message;
      this.#proxy.send({
        from: topics.page as MemberId,
        to: page as MemberId,
        type: topic === REQUEST_TOPIC || topic === RESPONSE_TOPIC ? 'action' : topic,
        // Copy the message, because the sender may mutate it while it is delayed.
        message: JSON.parse(JSON.stringify(message)) as TopicMessage,
      });
    };
  }

  setView(view: FaultView): void {
    this.#view = view;
    this.#proxy.setRules(view.rules.map(sparingChannels));
  }
}

/** Exempts channel messages from duplication. No real path duplicates them, and apps rely on that. */
function sparingChannels(rule: FaultRule): FaultRule {
  if (FAULTS[rule.kind].delivery !== 'twice') return rule;
  return { ...rule, messages: (rule.messages ?? PAGE_MESSAGES).filter((type) => type !== 'channel') };
}
