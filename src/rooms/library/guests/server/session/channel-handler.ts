import { Budget } from '../../../../../shared/base/budget.ts';
import { checkValue } from '../../../../../shared/base/text-checks.ts';
import { CHANNEL_TOPIC, encodePacket, type ChannelPacket } from '../../../topics/channel-packet.ts';
import { costOf, MAX_VALUE_BYTES, RATE } from '../../../topics/channels.ts';
import type { GuestChannelValue } from './requests.ts';
import type { SessionContext } from './session-context.ts';

/**
 * The burst size that a member allows. It exceeds the guest's own, because the network may deliver evenly spaced values
 * all at once.
 */
const BURST = 2 * RATE;
/** If a channel has more guests than this, a value's rate-limit cost is multiplied by `guests / AUDIENCE_UNIT`. */
const AUDIENCE_UNIT = 10;

/** Forwards channel values to and from one guest. */
export class ChannelHandler<V> {
  readonly #budget: Budget;

  constructor(private readonly session: SessionContext<V>) {
    this.#budget = new Budget(session.member.data.deps.platform.clock, RATE, BURST);
  }

  /** Validates and broadcasts a value from the guest. The value is dropped if it exceeds the guest's rate limit. */
  fromGuest({ channel, json, count }: GuestChannelValue): void {
    const { member, permit, grant, tab } = this.session;
    if (!permit.allows({ channel })) throw new Error('The guest may not use this channel.');
    if (checkValue(json, MAX_VALUE_BYTES) !== null) throw new Error('The guest may not send this.');
    // Throws on invalid JSON, before any other tab has to parse it.
    JSON.parse(json);

    if (!member.isGranted(grant)) return;
    const { topics } = member;
    const cost = costOf(json) * Math.max(1, member.audienceOf(channel) / AUDIENCE_UNIT);
    if (topics.page === null || !this.#budget.take(Math.min(cost, BURST))) return;
    const grantsRevision = member.channelGate.grantsRevision();
    // Take the sender's identity from the session, so that a guest cannot impersonate another sender.
    const body = encodePacket({ channel, from: grant.guest, json, tab, count, grantsRevision });
    topics.broadcast(CHANNEL_TOPIC, body, true);
    topics.deliver(topics.page, CHANNEL_TOPIC, body);
  }

  /** Forwards a value to the guest if it may receive it. Called for every value that passes the `ChannelGate`. */
  toGuest(packet: ChannelPacket): void {
    const { session } = this;
    const isOwn = packet.tab === session.tab;
    if (isOwn || !session.permit.allows({ channel: packet.channel })) return;
    if (!session.member.isGranted(session.grant)) return;
    session.sendLossy({ type: 'topic', topic: CHANNEL_TOPIC, body: encodePacket(packet) });
  }
}
