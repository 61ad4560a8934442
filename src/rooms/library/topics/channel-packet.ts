/** The topic shared by all channels. */
export const CHANNEL_TOPIC = 'channel';

/** One value of a channel, on its way between pages. */
export interface ChannelPacket {
  readonly channel: string;
  /** The sender's `self.id`. */
  readonly from: string;
  /** The value as JSON. */
  readonly json: string;
  /** The sender's tab. */
  readonly tab: string;
  /** How many values that tab has sent on all channels, including this one. */
  readonly count: number;
  /**
   * The revision up to which the sender knew of all revocations. A member forwards the value to its guests only after
   * reaching this revision. Absent if the sender knew of no revocations.
   */
  readonly grantsRevision?: number | undefined;
}

/** A packet's wire format. Only the functions below depend on its field order. */
export type EncodedPacket = readonly [
  channel: string,
  from: string,
  json: string,
  tab: string,
  count: number,
  grantsRevision?: number,
];

export function encodePacket({
  channel,
  from,
  json,
  tab,
  count,
  grantsRevision,
}: ChannelPacket): EncodedPacket {
  return grantsRevision
    ? [channel, from, json, tab, count, grantsRevision]
    : [channel, from, json, tab, count];
}

export function decodePacket([
  channel,
  from,
  json,
  tab,
  count,
  grantsRevision,
]: EncodedPacket): ChannelPacket {
  return { channel, from, json, tab, count, grantsRevision };
}
