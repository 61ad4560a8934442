/** Checks that nothing from a guest's earlier connection takes effect after something from a later one. */

import type { StoredChange } from '../../../../src/core/kv/history.ts';
import { CONNECTIONS_PREFIX } from '../../../../src/rooms/library/contract/room-keys.ts';
import type { Referee } from '../../../../src/sim/workload/referee.ts';
import { PRESENCES, tagOf, tagsIn } from './areas.ts';
import type { InvitationModel, Stay } from './invitation-model.ts';

/** Follows the guests' presence entries in the log. */
export class PresenceOrder {
  /** The highest write number that each key has held. */
  readonly #highest = new Map<string, number>();
  /** The revision of the latest first write of a connection, which stores its marker. */
  #firstWriteRevision = 0;

  constructor(
    private readonly referee: Referee,
    private readonly invitations: InvitationModel,
  ) {}

  onChange({ key, value, previous, revision }: StoredChange): void {
    if (value === null) return;
    if (key.startsWith(CONNECTIONS_PREFIX)) this.#firstWriteRevision = revision;
    const [tag] = tagsIn(value);
    if (tag === undefined || !PRESENCES.some((name) => name === tag.area)) return;
    const stay = this.invitations.stays.get(tag.owner);
    if (stay === undefined || stay.isIntruder === true) return;
    const highest = this.#highest.get(key) ?? 0;
    // A delayed first write may restore an entry that is gone. This is a known limit (docs/decisions/guests.md).
    const isExcused = previous === null && revision === this.#firstWriteRevision;
    const detail = `${stay.name} is in ${tag.area} with value ${tag.number} after ${highest}`;
    this.referee.check(tag.number >= highest || isExcused, 'presenceOrder', detail);
    this.#highest.set(key, Math.max(highest, tag.number));
  }
}

/** Returns a guest's channel value. `position` counts its values on all channels. */
export function numberedValue(channel: string, owner: string, position: number): string {
  return `${tagOf({ area: channel, number: 0, owner })}${position}`;
}

/** Follows the values from `numberedValue` that one tab receives. Each sender's must be in order within each channel. */
export class ChannelOrder {
  /** By the value's tag, which names its channel and its sender. */
  readonly #lastPositions = new Map<string, number>();

  constructor(
    private readonly referee: Referee,
    private readonly receiver: string,
  ) {}

  onValue(value: string): void {
    const [, tag, sender, digits] = /^(.*~([\w.-]+)~)(\d+)$/.exec(value) ?? [];
    if (tag === undefined || sender === undefined) return;
    const position = Number(digits);
    const last = this.#lastPositions.get(tag) ?? 0;
    const detail = `${this.receiver} receives value ${position} of ${sender} after ${last}`;
    this.referee.check(position > last, 'channelOrder', detail);
    this.#lastPositions.set(tag, position);
  }
}

/** Returns the stored markers of connections, except for one per open guest tab. */
export function strayMarkers(referee: Referee, open: readonly { readonly stay: Stay }[]): string[] {
  const unmarked = open.map(({ stay }) => stay.id);
  const stray: string[] = [];
  for (const key of referee.oracle.latest.values.keys()) {
    if (!key.startsWith(CONNECTIONS_PREFIX)) continue;
    const at = unmarked.indexOf(key.slice(CONNECTIONS_PREFIX.length, key.indexOf('.')));
    if (at < 0) stray.push(key);
    else unmarked.splice(at, 1);
  }
  return stray;
}
