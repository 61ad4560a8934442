import { hasOwnWrites, isBehind, type Fingerprint } from '../contract/fingerprint.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { DepartureMessage } from '../common/departure-messages.ts';
import type { Forks } from './forks.ts';
import { Lineage } from './lineage.ts';
import { HANG_UP_MS, RoomVisit, type VisitDeps } from './room-visit.ts';

/**
 * How many ancestors' signaling rooms are visited at a time. Every visit needs a socket, so each group is visited only
 * once, for `PROBE_MS`.
 */
export const PROBED_ROOMS = 6;
const PROBE_MS = 60_000;
/** A tab of 2.0.0 rejects a `fork` message without these. */
const REQUIRED_BY_2_0_0 = { isOver: false, twin: null };

/** The state that a tab needs to announce its cluster, which it does while it is a voter with a quorum. */
export interface Speaker {
  readonly lineage: Lineage;
  readonly forks: Forks;
}

interface Announcement {
  readonly visit: RoomVisit;
  /**
   * The fingerprints that were sent to each page in the room. A page is greeted more than once, and disconnects after
   * the first greeting that arrives, so it may have any of them.
   */
  readonly told: Map<string, readonly Fingerprint[]>;
  /**
   * The previous visit to this room. It stays open for `HANG_UP_MS` while the new visit connects, so that this cluster
   * never appears closed.
   */
  former: { readonly visit: RoomVisit; readonly cancel: () => void } | null;
}

/**
 * Joins the signaling rooms of related clusters, and tells their tabs that this cluster has a quorum. A tab that
 * reopens a predecessor can then move here. The other side of a fork learns that both sides are running, and which side
 * has writes that the other lacks (docs/decisions/recovery.md).
 */
export class SuccessorAnnouncer {
  /** The active announcements, keyed by the secret of the room that receives each. */
  readonly #announcements = new Map<string, Announcement>();
  #speaker: Speaker | null = null;
  /** How many ancestors have been probed since this tab began announcing. */
  #probed = 0;
  #cancelProbe: (() => void) | null = null;

  constructor(private readonly deps: VisitDeps) {}

  /**
   * Joins and leaves signaling rooms to match the clusters that are currently related to this one. Call it after each
   * change. Pass null to stop announcing.
   */
  update(speaker: Speaker | null): void {
    // A different `Forks` object means that the node has restarted, so the visits that report to it must restart too.
    const isNew = speaker?.forks !== this.#speaker?.forks;
    this.#speaker = speaker;
    if (isNew) {
      this.#probed = 0;
      this.#cancelProbe?.();
      this.#cancelProbe = null;
      this.#closeExcept([]);
    }
    if (speaker === null) return;
    const rooms = [...new Set([...roomsOf(speaker), ...this.#probe(speaker)])];
    this.#closeExcept(rooms);
    for (const room of rooms) {
      const last = this.#announcements.get(room);
      if (last === undefined || (last.former === null && isOutdated(last, speaker.forks)))
        this.#announce(room, speaker, last?.visit);
    }
  }

  #closeExcept(rooms: readonly string[]): void {
    for (const [room, announcement] of this.#announcements) {
      if (rooms.includes(room)) continue;
      this.#announcements.delete(room);
      closeFormer(announcement);
      announcement.visit.close();
    }
  }

  /** Returns the secrets of the group of ancestors to visit now, and schedules the switch to the next group. */
  #probe({ lineage }: Speaker): string[] {
    const due = lineage
      .ancestors()
      .toReversed()
      .slice(this.#probed, this.#probed + PROBED_ROOMS);
    if (due.length > 0)
      this.#cancelProbe ??= this.deps.platform.clock.after(PROBE_MS, () => {
        this.#cancelProbe = null;
        this.#probed += PROBED_ROOMS;
        this.update(this.#speaker);
      });
    return due.map(({ secret }) => secret);
  }

  /**
   * Starts announcing this cluster in the signaling room with the secret `room`. If a different cluster also announces
   * itself there as a successor, it is reported to `forks` as a twin. Forwarded news (without `isLive`) is ignored.
   * `forks` is also notified when pages join or leave, because a twin counts as open only while its page is present.
   */
  #announce(room: string, speaker: Speaker, former?: RoomVisit): void {
    const { forks } = speaker;
    const told: Announcement['told'] = new Map();
    const visit: RoomVisit = new RoomVisit(this.deps, room, {
      greeting: async (keys, page) => {
        const fingerprint = await forks.fingerprint.take();
        if (fingerprint === null) return null;
        for (const known of told.keys()) if (!visit.isPresent(known)) told.delete(known);
        told.set(page, [...(told.get(page) ?? []), fingerprint]);
        return this.#greeting(keys, speaker, fingerprint);
      },
      onMessage: (page, message) => {
        if (message.type === 'successor' && message.isLive && message.secret !== forks.self.secret)
          forks.onTwin(page, message, () => visit.isPresent(page));
      },
      onChange: () => forks.onVisitChange(),
    });
    const announcement: Announcement = { visit, told, former: null };
    this.#announcements.set(room, announcement);
    if (former === undefined) return;
    const cancel = this.deps.platform.clock.after(HANG_UP_MS, () => {
      closeFormer(announcement);
      this.update(this.#speaker);
    });
    announcement.former = { visit: former, cancel };
  }

  /**
   * Builds the announcement for the pages of `room`. A predecessor's tabs receive a `successor` message, so that they
   * can move here; `isLive` marks it as first-hand. The other side of a fork receives a `fork` message, which only says
   * that this cluster is also running.
   */
  #greeting(room: ClusterKeys, { lineage, forks }: Speaker, fingerprint: Fingerprint): DepartureMessage {
    const { secret, generation } = forks.self;
    const from = { secret, generation, fingerprint };
    const predecessor = lineage.earlierRooms.find((each) => each.secret === room.secret);
    if (predecessor === undefined) return { type: 'fork', from, ...REQUIRED_BY_2_0_0 };
    // `base` identifies the replica from which this cluster was created. Fall back to the predecessor's `Lineage`,
    // where release 0.5.0 stored it.
    const base = predecessor.base ?? new Lineage(this.deps.platform, room.clusterId).baseOf(secret);
    return { type: 'successor', ...from, base, isLive: true };
  }
}

/**
 * Returns the secrets of the rooms in which this cluster announces itself continuously: its oldest ancestor, its recent
 * predecessors, and the other sides of a fork. All related clusters share the oldest ancestor, so they find each other
 * there.
 */
function roomsOf({ lineage, forks }: Speaker): string[] {
  const { predecessors, isForked, fork } = lineage;
  const rooms = [
    ...lineage.ancestors().slice(0, 1),
    ...predecessors,
    ...(isForked && fork ? [fork] : []),
    ...forks.sides.all,
  ];
  return rooms.map(({ secret }) => secret);
}

/**
 * Whether a page would rank the sides of the fork differently with this side's current fingerprint than with one that
 * it may have received. The caller then starts a new visit, because the page has disconnected from this one.
 */
function isOutdated({ told, visit }: Announcement, forks: Forks): boolean {
  const others = forks.sides.all;
  const { current } = forks.fingerprint;
  if (others.length === 0 || current === 'pending') return false;
  const rank = (own: Fingerprint | undefined): string =>
    JSON.stringify(
      own === undefined
        ? null
        : others.map(
            ({ fingerprint: other }) =>
              other && [hasOwnWrites(own, other), isBehind(own, other), isBehind(other, own)],
          ),
    );
  const now = rank(current);
  return [...told].some(([page, sent]) => visit.isPresent(page) && sent.some((each) => rank(each) !== now));
}

function closeFormer(announcement: Announcement): void {
  const { former } = announcement;
  announcement.former = null;
  former?.cancel();
  former?.visit.close();
}
