import type { Lock } from '../../../../src/rooms/library/index.ts';
import type { IdleRoom, IdleVisit } from './room.ts';

/** All holders wait for this lock. Each also has a lock with the name of its tab. */
const CONTESTED = 'contested';
const RETRY_MS = 100;

const isPresence = (key: string): boolean => key.startsWith('people/');

/** Tabs that keep their locks and presences for as long as they can. */
export class Holders {
  /** Called with the tab's name when it loses a lock or its presence. */
  onLoss: (name: string, what: string) => void = () => undefined;
  readonly #visits = new Set<IdleVisit>();
  readonly #held = new Map<Lock, () => boolean>();
  readonly #releases = new Set<() => void>();
  #isOver = false;

  constructor(private readonly room: IdleRoom) {
    const { oracle } = room.referee;
    oracle.onChange = ({ key, value, previous }) => {
      if (isPresence(key) && value === null) this.onLoss(previous ?? '', 'presence');
    };
    oracle.onEntry = () => {
      for (const [{ name }, isTrusted] of this.#held)
        if (!oracle.latest.requests.has(name))
          room.referee.check(!isTrusted(), 'trusted', `the log has freed the lock "${name}"`);
    };
  }

  add(visit: IdleVisit): void {
    this.#visits.add(visit);
    void this.#keep(visit, visit.name);
    void this.#keep(visit, CONTESTED);
    // Ignore errors, because the library itself retries a failed presence write.
    void visit.cluster
      .presence('people')
      .set(visit.name)
      .catch(() => undefined);
  }

  /**
   * Returns whether the committed state has the tab's lock and its presence, or an empty list if it requested neither.
   */
  owned(visit: IdleVisit): boolean[] {
    const { requests, values } = this.room.referee.oracle.latest;
    if (!this.#visits.has(visit)) return [];
    return [requests.has(visit.name), [...values.values()].includes(visit.name)];
  }

  /** Checks that no presence from an earlier lease remains. Call it once the room has settled. */
  checkPresences(): void {
    const { referee, visits } = this.room;
    const names = [...referee.oracle.latest.values].flatMap(([key, name]) => (isPresence(key) ? name : []));
    const isOpen = (name: string): boolean => name === 'guest' || visits.some((visit) => visit.name === name);
    referee.check(names.every(isOpen) && new Set(names).size === names.length, 'presence', names.join());
  }

  releaseLocks(): void {
    this.#isOver = true;
    for (const release of this.#releases) release();
  }

  async #keep({ name, cluster, tab: { page } }: IdleVisit, lockName: string): Promise<void> {
    const { referee } = this.room;
    const hold = async (lock: Lock): Promise<void> => {
      referee.note('lock granted', `"${lockName}" to ${name}`);
      for (const [other, isTrusted] of this.#held)
        referee.check(other.name !== lockName || !isTrusted(), 'oneHolder', `${name} gets "${lockName}"`);
      this.#held.set(lock, () => page.isAlive && !lock.signal.aborted);
      if (!lock.signal.aborted && !this.#isOver)
        await new Promise<void>((resolve) => {
          lock.signal.onabort = () => resolve();
          this.#releases.add(() => page.run(resolve));
        });
      this.#held.delete(lock);
      if (lock.signal.aborted) this.onLoss(name, `lock "${lockName}"`);
    };
    while (page.isAlive && !this.#isOver) {
      await cluster.locks.request(lockName, hold).catch(() => undefined); // `hold` has reported the loss
      await page.sleep(RETRY_MS);
    }
  }
}
