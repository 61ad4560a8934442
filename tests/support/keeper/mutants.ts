import { patch } from '../../sim/scenarios/tabs/patch.ts';
import { Keeper } from '../../../src/rooms/keeper/commands/keeper.ts';
import { RoomBackups } from '../../../src/rooms/keeper/backups.ts';
import { KeptRoom, type KeptRoomDeps } from '../../../src/rooms/keeper/kept-room.ts';
import { ChromiumPage } from '../../../src/rooms/keeper/room-page.ts';

/** Bugs of `tabraft keep` in releases 0.7.0 and 0.8.0. They are not in the simulator's catalog, because it does not run the command. */
export const KEEPER_MUTANTS = {
  'older-backup-replaces-newer': patch(
    RoomBackups.prototype,
    'isSuperseded',
    () => () => Promise.resolve(true),
  ),
  'release-erases-last-replica': patch(
    ChromiumPage.prototype,
    'leave',
    (real) => () => real().then(() => true),
  ),
  'restore-erases-unsaved-replica': patch(
    KeptRoom.prototype,
    'backUp',
    (real) => (kind) => real(kind).catch(() => ({ file: '', isLinearizable: true })),
  ),
  'local-backup-counts-as-complete': patch(KeptRoom.prototype, 'backUp', (real) => async (kind) => ({
    ...(await real(kind)),
    isLinearizable: true,
  })),
  'release-closes-page-first': patch(Keeper.prototype, 'expectWritableFile', (real, keeper) => async () => {
    await real();
    await keeper.closeAll();
  }),
  'new-link-closes-page-first': patch(KeptRoom.prototype, 'relink', (_real, room) => (source) => {
    void room
      .stop()
      .then(() => new KeptRoom({ ...(Reflect.get(room, 'deps') as KeptRoomDeps), ...source }).run());
  }),
};
