import type { Clock } from '../../../../shared/base/clock.ts';
import type { RoomPlatform } from '../../common/room-platform.ts';
import { erasersOf, type Erasers, type ViewOwner } from './view-store.ts';

/** Each page's closed rooms, without their data. A page is identified by its clock, because simulated pages share this module. */
const PAGES = new WeakMap<Clock, Map<Erasers, readonly string[]>>();

/** Empties the views of a closed room when one of these deletion notices arrives. All closed rooms of a page share one listener. */
export function eraseViewsLater(
  platform: Pick<RoomPlatform, 'clock' | 'onDeletion'>,
  data: ViewOwner,
  notices: readonly string[],
): void {
  const erasers = erasersOf(data);
  if (erasers.size === 0) return;
  const rooms = PAGES.get(platform.clock) ?? listen(platform);
  for (const [each] of rooms) if (each.size === 0) rooms.delete(each);
  rooms.set(erasers, notices);
}

export function hasClosedViews(page: Clock): boolean {
  return PAGES.has(page);
}

function listen(platform: Pick<RoomPlatform, 'clock' | 'onDeletion'>): Map<Erasers, readonly string[]> {
  const rooms = new Map<Erasers, readonly string[]>();
  PAGES.set(platform.clock, rooms);
  const stopListening = platform.onDeletion((notice) => {
    for (const [erasers, notices] of rooms) {
      if (!notices.includes(notice)) continue;
      rooms.delete(erasers);
      for (const eraser of erasers) eraser.deref()?.erase();
    }
    if (rooms.size > 0) return;
    stopListening();
    PAGES.delete(platform.clock);
  });
  return rooms;
}
