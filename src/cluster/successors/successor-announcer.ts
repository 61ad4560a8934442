import type { ClusterKeys } from '../net/secret.ts';
import type { DepartureMessage } from '../supervisor/departure-messages.ts';
import type { Forks } from './forks.ts';
import { Lineage } from './lineage.ts';
import { RoomVisit, type VisitDeps } from './room-visit.ts';

/** What a tab knows of its cluster's relatives. A tab speaks for its cluster while it votes and has a quorum. */
export interface Speaker {
  readonly lineage: Lineage;
  readonly forks: Forks;
}

/**
 * Tells the tabs of related clusters that this one has a quorum, by staying in their signaling rooms. Tabs that return to
 * a predecessor (a cluster from which `startAnew()` led here) can then follow. The other side of a fork learns that both
 * sides are running (docs/decisions/0030).
 */
export class SuccessorAnnouncer {
  /** By the room's secret. */
  readonly #visits = new Map<string, RoomVisit>();
  /** The `Forks` to which the open visits report. Each run of the node has its own, so a restart replaces the visits. */
  #forks: Forks | null = null;

  constructor(private readonly deps: VisitDeps) {}

  /** Opens and closes visits to match the speaker's lineage. Call it after each change. Null: this tab stops announcing. */
  update(speaker: Speaker | null): void {
    const rooms = speaker === null ? [] : roomsOf(speaker.lineage);
    for (const [room, visit] of this.#visits) {
      if (rooms.includes(room) && speaker?.forks === this.#forks) continue;
      this.#visits.delete(room);
      visit.close();
    }
    if (speaker === null) return;
    this.#forks = speaker.forks;
    for (const room of rooms) if (!this.#visits.has(room)) this.#visits.set(room, this.#visit(room, speaker));
  }

  /**
   * Enters the signaling room with the secret `room`. Another successor that announces itself there is a twin, and so a
   * fork. Other voters of this cluster announce there too, and are ignored. So is news that a tab only forwards, which
   * lacks `isLive`. A twin counts as open while its page stays, so `forks` is told when pages come or go.
   */
  #visit(room: string, speaker: Speaker): RoomVisit {
    const { forks } = speaker;
    const visit: RoomVisit = new RoomVisit(this.deps, room, {
      greeting: (keys) => this.#greeting(keys, speaker),
      onMessage: (page, message) => {
        if (message.type === 'successor' && message.isLive && message.secret !== forks.self.secret)
          forks.onTwin(page, message, () => visit.isPresent(page));
      },
      onChange: () => forks.onVisitChange(),
    });
    return visit;
  }

  /**
   * The message for each page in that signaling room. A predecessor's tabs get `successor`, so that they can follow.
   * `isLive` says that it comes from the cluster itself. The other side of a fork gets `fork`, which only says that
   * this cluster runs too. Its `isOver` and `twin` are set only to or by tabs of release 0.5.0 or older. `generation`
   * counts the starts anew, and decides which side moves.
   */
  #greeting(room: ClusterKeys, { lineage, forks }: Speaker): DepartureMessage {
    const { secret, generation } = forks.self;
    const predecessor = lineage.predecessors.find((each) => each.secret === room.secret);
    if (predecessor === undefined)
      return { type: 'fork', isOver: false, twin: null, from: { secret, generation } };
    // The base is the copy with which this cluster began. Release 0.5.0 stored it in the predecessor's lineage.
    const base = predecessor.base ?? new Lineage(this.deps.platform, room.clusterId).baseOf(secret);
    return { type: 'successor', secret, base, generation, isLive: true };
  }
}

/** The secrets of the clusters to visit: all predecessors, and the other side of a fork while that is reported. */
function roomsOf({ predecessors, isForked, fork }: Lineage): string[] {
  return [...predecessors, ...(isForked && fork ? [fork] : [])].map(({ secret }) => secret);
}
