import type { DayRoom, Visit } from '../days/room.ts';

export const STORAGE_FAULTS = [
  'crash before a save',
  'crash after a save',
  'full disk at a save',
  'hints lost',
  'browser killed',
] as const;

/** Deletes random keys from every `localStorage` and `sessionStorage`, where the library stores its hints. */
export function loseHints(room: DayRoom): void {
  const share = room.pick([0.1, 0.3, 1]);
  room.referee.note('hints lost', String(share));
  for (const { browser, visits } of room.people)
    for (const storage of [browser.localStorage, ...visits.map(({ tab }) => tab.sessionStorage)])
      for (const key of [...storage.keys()])
        if (!room.referee.isOfSecondRoom(key) && room.chance(share)) storage.delete(key);
}

/** May disturb the rollbacks that one recovery call saves. */
export class SaveFault {
  wasDiskFull = false;
  /** Resolves if the tab crashes. */
  readonly crashed: Promise<void>;

  constructor(
    room: DayRoom,
    private readonly visit: Visit,
  ) {
    const fault = room.pick(['before', 'after', 'full', null, null, null, null, null]);
    this.crashed = new Promise((resolve) => {
      visit.person.browser.storage.onRollback = (moment) => {
        if (fault === 'full') {
          room.referee.note('full disk at a save', visit.name);
          this.wasDiskFull = true;
          throw new DOMException('The disk is full.', 'QuotaExceededError');
        }
        if (moment !== fault) return;
        room.referee.note(`crash ${moment} a save`, visit.name);
        this.heal();
        room.close(visit, false);
        resolve();
      };
    });
  }

  heal(): void {
    this.visit.person.browser.storage.onRollback = null;
  }
}
