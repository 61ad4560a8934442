import { hasOwnWrites, isBehind, type Fingerprint } from '../contract/fingerprint.ts';
import type { ClusterKeys } from '../../tab/net/secret.ts';
import type { DepartureMessage } from '../common/departure-messages.ts';
import type { Forks } from './forks.ts';
import { Lineage } from './lineage.ts';
import { HANG_UP_MS, RoomVisit, type VisitDeps } from './room-visit.ts';

/** How many older ancestors are visited at a time. Each is visited only once, because every visit needs a socket. */
export const PROBED_ROOMS = 6;
const PROBE_MS = 60_000;

/** The state that a tab needs to announce its cluster, which it does while it is a voter with a quorum. */
export interface Speaker {
  readonly lineage: Lineage;
  readonly forks: Forks;
}

interface Announcement {
  readonly visit: RoomVisit;
  /** The fingerprint that each page in the room has received. */
  readonly told: Map<string, Fingerprint | undefined>;
  /**
   * The visit that this one replaces. It stays until this one has connected, so that the cluster never seems closed.
   */
  former: { readonly visit: RoomVisit; readonly cancel: () => void } | null;
}

/**
 * Tells the tabs of related clusters that this one has a quorum, by staying in their signaling rooms. Tabs that return
 * to a predecessor (a cluster from which `startAnew()` led here) can then follow. The other side of a fork learns that
 * both sides are running, and which of them has writes of its own (docs/decisions/recovery.md).
 */
export class SuccessorAnnouncer {
  /** Keyed by room secret. */
  readonly #announcements = new Map<string, Announcement>();
  #speaker: Speaker | null = null;
  /** How many ancestors have been probed since this tab began announcing. */
  #probed = 0;
  #cancelProbe: (() => void) | null = null;

  constructor(private readonly deps: VisitDeps) {}

  /**
   * Opens and closes visits to match the speaker's lineage. Call it after each change. Null: this tab stops announcing.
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

  /** Returns the ancestors whose turn it is, and schedules the next turn. */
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
   * Enters the signaling room with the secret `room`. Another successor that announces itself there is a twin, and so a
   * fork. Other voters of this cluster announce there too, and are ignored. So is news that a tab only forwards, which
   * lacks `isLive`. A twin counts as open while its page stays, so `forks` is told when pages come or go.
   */
  #announce(room: string, speaker: Speaker, former?: RoomVisit): void {
    const { forks } = speaker;
    const told: Announcement['told'] = new Map();
    const visit: RoomVisit = new RoomVisit(this.deps, room, {
      greeting: async (keys, page) => {
        const fingerprint = await forks.fingerprint.take();
        if (fingerprint === null) return null;
        for (const known of told.keys()) if (!visit.isPresent(known)) told.delete(known);
        told.set(page, fingerprint);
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
   * The message for each page in that signaling room. A predecessor's tabs get `successor`, so that they can follow.
   * `isLive` says that it comes from the cluster itself. The other side of a fork gets `fork`, which only says that
   * this cluster runs too. Its `isOver` and `twin` are set only to or by tabs of release 0.5.0 or older.
   */
  #greeting(
    room: ClusterKeys,
    { lineage, forks }: Speaker,
    fingerprint: Fingerprint | undefined,
  ): DepartureMessage {
    const { secret, generation } = forks.self;
    const from = { secret, generation, fingerprint };
    const predecessor = lineage.earlierRooms.find((each) => each.secret === room.secret);
    if (predecessor === undefined) return { type: 'fork', isOver: false, twin: null, from };
    // The base is the copy with which this cluster began. Release 0.5.0 stored it in the predecessor's lineage.
    const base = predecessor.base ?? new Lineage(this.deps.platform, room.clusterId).baseOf(secret);
    return { type: 'successor', ...from, base, isLive: true };
  }
}

/**
 * The rooms to stay in: the first ancestor, where all related rooms meet, recent predecessors, and the sides of a fork.
 */
function roomsOf({ lineage, forks }: Speaker): string[] {
  const { predecessors, isForked, fork } = lineage;
  const rooms = [
    ...lineage.ancestors().slice(0, 1),
    ...predecessors,
    ...(isForked && fork ? [fork] : []),
    ...forks.sides.all,
  ];
  return rooms.flatMap(({ secret }) => secret ?? []);
}

/**
 * Whether the announcement must be repeated, because a page would rank the sides differently with the current
 * fingerprint. A visit sends only one announcement to each page.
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
  return [...told].some(([page, fingerprint]) => visit.isPresent(page) && rank(fingerprint) !== now);
}

function closeFormer(announcement: Announcement): void {
  const { former } = announcement;
  announcement.former = null;
  former?.cancel();
  former?.visit.close();
}
