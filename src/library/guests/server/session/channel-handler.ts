import { Budget } from '../../../../shared/base/budget.ts';
import { checkValue } from '../../../../shared/base/text-checks.ts';
import { CHANNEL_TOPIC, encodePacket, type ChannelPacket } from '../../../topics/channel-packet.ts';
import { costOf, MAX_VALUE_BYTES, RATE } from '../../../topics/channels.ts';
import type { GuestChannelValue } from './requests.ts';
import type { SessionContext } from './session-context.ts';

/** The network may bunch the values of a guest that respects its rate limit, so the member allows a larger burst. */
const BURST = 2 * RATE;
/** A value is charged once per this many receiving guests. */
const AUDIENCE_UNIT = 10;

/** Carries the values of channels from and to one guest. */
export class ChannelHandler<V> {
  readonly #budget: Budget;

  constructor(private readonly session: SessionContext<V>) {
    this.#budget = new Budget(session.member.data.deps.platform.clock, RATE, BURST);
  }

  /** A value beyond the guest's rate is dropped. */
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
    // The member names the sender, whatever the guest has claimed.
    const body = encodePacket({ channel, from: grant.guest, json, tab, count, grantsRevision });
    topics.broadcast(CHANNEL_TOPIC, body, true);
    topics.deliver(topics.page, CHANNEL_TOPIC, body);
  }

  /** Gets each value that the member sends or receives, once it has passed the `ChannelGate`. */
  toGuest(packet: ChannelPacket): void {
    const { session } = this;
    const isOwn = packet.tab === session.tab;
    if (isOwn || !session.permit.allows({ channel: packet.channel })) return;
    if (!session.member.isGranted(session.grant)) return;
    session.sendLossy({ type: 'topic', topic: CHANNEL_TOPIC, body: encodePacket(packet) });
  }
}
