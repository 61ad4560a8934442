import { TabRoom } from '../../../src/rooms/library/app/tab-room.ts';
import { SeenWrites } from '../../../src/rooms/library/member/seen-writes.ts';
import { UnlistedRooms } from '../../../src/rooms/library/member/unlisted-rooms.ts';
import { NodeHandle } from '../../../src/tab/supervisor/node-handle.ts';
import { Redirects } from '../../../src/rooms/library/member/redirects.ts';
import { Supervisor } from '../../../src/tab/supervisor/supervisor.ts';
import { StoredCopies } from '../../../src/rooms/library/worker/copies/stored-copies.ts';
import { Rollbacks } from '../../../src/rooms/library/rollbacks/rollbacks.ts';
import { AppliedWrites } from '../../../src/node/calls/applied-writes.ts';
import { Disk } from '../../../src/node/driver/disk.ts';
import { SiteStorage } from '../../../src/rooms/simulated-browser/device/site-storage.ts';
import { both, patch, type TabMutant } from '../../sim/scenarios/tabs/patch.ts';
import type { WriteBatch } from '../../../src/node/storage/storage.ts';
import type { Sweep } from './sweep.ts';

/** `breaks` is a part of the error with which the sweep fails. */
interface StepMutant extends TabMutant {
  readonly caughtBy: Sweep;
}

const UNREACHABLE = 'Acknowledged writes are unreachable';

const optional = (batch: WriteBatch): WriteBatch => ({ ...batch, isSnapshotOptional: true });
const trustRedirects = patch(Redirects.prototype, 'hidesWrite', () => () => false);

/** Bugs in operations of several storage steps. Random seeds rarely reach them, so they are not in the simulator's catalog. */
export const STEP_MUTANTS: readonly StepMutant[] = [
  {
    name: 'omits-first-snapshot',
    bug: 'a full disk omits each snapshot that truncates nothing, even the only one of a new replica',
    breaks: UNREACHABLE,
    caughtBy: { operation: 'startAnew()', tabs: 1, fault: 'a nearly full disk', skipsReloads: true },
    patchTabs: patch(SiteStorage.prototype, 'platformOf', (platformOf) => (thread) => {
      const real = platformOf(thread);
      const openMember: typeof real.openMember = async (...given) => {
        const store = await real.openMember(...given);
        return {
          ...store,
          write: (batch) => store.write(batch.truncateFrom === null ? optional(batch) : batch),
        };
      };
      return { ...real, openMember };
    }),
  },
  {
    name: 'omits-received-snapshot',
    bug: 'the queue of writes lets a full disk omit a snapshot that the leader has sent',
    breaks: 'A write does not fit the stored log',
    caughtBy: { operation: 'joining', tabs: 1, fault: 'a nearly full disk' },
    patchTabs: patch(
      Disk.prototype,
      'write',
      (write) => (batch, onDurable) => write(optional(batch), onDurable),
    ),
  },
  {
    name: 'deletes-before-replacing',
    bug: 'a needed voter is deleted, and then stored again with the adopted replica',
    breaks: 'The room does not recover',
    caughtBy: { operation: 'adopting', tabs: 1, fault: 'a crash' },
    patchTabs: patch(StoredCopies.prototype, 'replace', (_, stored) => async (member, copy) => {
      await stored.delete(member);
      await stored.create(member, copy);
    }),
  },
  {
    name: 'wipes-before-download',
    bug: 'a removed member is wiped before its replacement has the data',
    breaks: UNREACHABLE,
    caughtBy: { operation: 'rejoining', tabs: 1, fault: 'a crash', skipsReloads: true },
    patchTabs: patch(Supervisor.prototype, 'rejoin', (_, supervisor) => () => supervisor.restart(true)),
  },
  {
    name: 'examines-before-stopping',
    bug: 'startAnew() hides a replica that it has examined only while its node was running',
    breaks: UNREACHABLE,
    caughtBy: { operation: 'startAnew()', tabs: 1, fault: 'the return of the majority', skipsReloads: true },
    patchTabs: both(
      trustRedirects,
      patch(
        Supervisor.prototype,
        'startAnew',
        (startAnew) => (state, hooks) => startAnew(state, { ...hooks, leave: () => Promise.resolve() }),
      ),
    ),
  },
  {
    name: 'trusts-redirect',
    bug: 'a redirect hides the writes of another tab that has regained its majority during the move',
    breaks: UNREACHABLE,
    caughtBy: {
      operation: 'joinOtherSide()',
      tabs: 2,
      fault: 'the return of the majority',
      skipsReloads: true,
    },
    patchTabs: trustRedirects,
  },
  {
    name: 'erases-shared-rollback',
    bug: 'deleting an abandoned room erases the rollback of the surviving one',
    breaks: UNREACHABLE,
    caughtBy: { operation: 'deleteCluster after a fork', tabs: 2, fault: 'a crash', skipsReloads: true },
    patchTabs: patch(Rollbacks.prototype, 'erase', (erase) => () => erase(() => Promise.resolve([]))),
  },
  {
    name: 'forgets-move',
    bug: 'a tab records its room only when it opens, so a reload undoes a move that the browser did not redirect',
    breaks: 'not in the room that its last resolved call promised',
    caughtBy: { operation: 'joinOtherSide() with dropWrites', tabs: 2, fault: 'a crash' },
    patchTabs: patch(TabRoom.prototype, 'onMoved', () => () => Promise.resolve()),
  },
  {
    name: 'hides-removed-replica',
    bug: 'a tab that rejoins reads its new, empty replica although the browser has the old one',
    breaks: 'succeeds without data that the browser had',
    caughtBy: { operation: 'rejoining', tabs: 1, onlyReads: true, fault: 'the loss of the other browsers' },
    patchTabs: patch(SeenWrites.prototype, 'all', () => () => undefined),
  },
  {
    name: 'stops-at-unreadable',
    bug: 'a tab always runs its unreadable replica, and never joins as another member',
    breaks: 'The room does not open',
    caughtBy: { operation: 'rejoining', tabs: 1, fault: 'an unreadable value' },
    patchTabs: patch(
      NodeHandle.prototype,
      'stop',
      (stop) =>
        ({ corruptReplica: _, ...rest }) =>
          stop(rest),
    ),
  },
  {
    name: 'stores-before-recording',
    bug: 'a room is recorded only after its replica, so signing out misses an interrupted restore',
    breaks: 'Signing out leaves data',
    caughtBy: { operation: 'restoring', tabs: 1, fault: 'a crash' },
    patchTabs: patch(UnlistedRooms.prototype, 'add', () => () => Promise.resolve()),
  },
];

/** No sweep corrupts a replica, so this mutant has a test of its own. */
export const UNREADABLE_MUTANT: TabMutant = {
  name: 'discards-unreadable',
  bug: 'an unreadable replica counts as discarded, so a redirect hides it',
  breaks: 'the old room is hidden',
  patchTabs: patch(StoredCopies.prototype, 'readIfIntact', (read) => async (member) => {
    const copy = await read(member);
    return copy === 'unreadable' ? 'deleted' : copy;
  }),
};

/** No sweep withholds a log entry, so this mutant has a test of its own. */
export const UNRECEIVED_MUTANT: TabMutant = {
  name: 'ignores-unreceived-write',
  bug: 'a tab changes sides although its replica has yet to receive a write that was acknowledged to it',
  breaks: UNREACHABLE,
  patchTabs: patch(AppliedWrites.prototype, 'respondToAll', (respondToAll, writes) => () => {
    respondToAll();
    writes.acknowledgedIndex = 0;
  }),
};
