import type { Entry, LiveView } from '../../../../src/rooms/library/index.ts';
import type { DayPerson, DayRoom, Visit } from '../days/room.ts';

/**
 * Checks histories using only the data that tabs show, independently of marks. Each write has a unique key, so the keys
 * with lower revisions identify the history in which it was made.
 */
export class Histories {
  /** The keys that each browser has shown, and must keep. */
  readonly held = new Map<DayPerson, readonly string[]>();
  /** For each key, the keys that preceded it in the first tab that showed it. */
  readonly #before = new Map<string, string>();
  readonly #views = new Map<Visit, LiveView<string>>();

  constructor(private readonly room: DayRoom) {}

  /** Checks the tab's history through a view, which stays open even if the tab later runs a different member. */
  follow(visit: Visit): void {
    const view = visit.cluster.live({ prefix: '' });
    this.#views.set(visit, view);
    view.subscribe(() => {
      const keys = this.keysOf(visit);
      for (const [at, key] of keys.entries()) {
        const before = keys.slice(0, at).join();
        const known = this.#before.get(key) ?? before;
        this.#before.set(key, known);
        const detail = `${visit.name} shows ${key} after [${before}], and another tab after [${known}]`;
        this.room.referee.check(known === before, 'unmixed', detail);
      }
    });
  }

  /** The non-ephemeral keys that the tab shows, oldest first. */
  keysOf(visit: Visit): string[] {
    const entries: Entry<string>[] = [...(this.#views.get(visit)?.getSnapshot().entries.values() ?? [])];
    return entries
      .filter(({ value }) => value !== EPHEMERAL)
      .sort((one, other) => one.revision - other.revision)
      .map(({ key }) => key);
  }

  /**
   * Adds the keys that each browser shows to `held`. The caller must keep the tabs open until those keys are on disk.
   */
  noteHeld(): void {
    for (const person of this.room.present) {
      const shown = person.visits.flatMap((visit) => this.keysOf(visit));
      this.held.set(person, [...new Set([...(this.held.get(person) ?? []), ...shown])]);
    }
  }

  /** Whether the browsers hold two keys from diverging histories. */
  get isForked(): boolean {
    const keys = [...new Set([...this.held.values()].flat())];
    return new Set(keys.map((key) => this.#before.get(key))).size < keys.length;
  }

  /** Whether all open tabs show the same keys. */
  get areEqual(): boolean {
    return new Set(this.room.visits.map((visit) => this.keysOf(visit).join())).size === 1;
  }
}

/** The value of ephemeral keys, which a replica need not keep. */
export const EPHEMERAL = 'ephemeral';
