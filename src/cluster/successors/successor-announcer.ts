import type { ClusterKeys } from '../net/secret.ts';
import type { DepartureMessage } from '../supervisor/departure-messages.ts';
import type { Forks } from './forks.ts';
import { Lineage } from './lineage.ts';
import { RoomVisit, type VisitDeps } from './room-visit.ts';

/** A voter of a cluster that has a quorum. */
export interface Speaker {
  readonly lineage: Lineage;
  readonly forks: Forks;
}

/** Tells the tabs of a cluster's predecessors and of its fork that this cluster has a quorum (docs/decisions/0030). */
export class SuccessorAnnouncer {
  /** By the room's secret. */
  readonly #visits = new Map<string, RoomVisit>();
  #forks: Forks | null = null;

  constructor(private readonly deps: VisitDeps) {}

  /** Null: this tab tells no page. */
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

  #greeting(room: ClusterKeys, { lineage, forks }: Speaker): DepartureMessage {
    const { secret, generation } = forks.self;
    const predecessor = lineage.predecessors.find((each) => each.secret === room.secret);
    if (predecessor === undefined)
      return { type: 'fork', isOver: false, twin: null, from: { secret, generation } };
    // Release 0.5.0 has stored the base with the predecessor.
    const base = predecessor.base ?? new Lineage(this.deps.platform, room.clusterId).baseOf(secret);
    return { type: 'successor', secret, base, generation, isLive: true };
  }
}

function roomsOf({ predecessors, isForked, fork }: Lineage): string[] {
  return [...predecessors, ...(isForked && fork ? [fork] : [])].map(({ secret }) => secret);
}
