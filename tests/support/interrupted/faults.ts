import { corrupt, unreadable } from '../../../src/node/storage/errors.ts';
import type { StorageError } from '../../../src/node/storage/storage.ts';
import type { Operation } from './operations.ts';
import type { Scene } from './scene.ts';
import { deleteEachRoom, signOut } from './sign-out.ts';
import type { StorageStep } from './storage-steps.ts';

/** A nearly full disk has this much space: enough for votes and small entries, but not for a snapshot. */
const SPARE_BYTES = 3000;

/** A value in each replica that has data can no longer be read. A running node notices that only when it reads. */
function damage({ browser: { storage }, steps }: Scene, error: StorageError): undefined {
  for (const member of storage.members)
    if (storage.diskOf(member)?.bytes !== 0) steps.damaged.set(member, error);
}

/** The interrupted step waits for a fault that returns a promise. */
export const FAULTS = {
  'a crash'(scene: Scene): undefined {
    scene.crash(scene.tab);
  },
  'a full disk'({ browser, steps }: Scene): undefined {
    browser.storage.quotaBytes = 0;
    steps.isFull = true;
  },
  'a nearly full disk'({ browser: { storage } }: Scene): undefined {
    storage.quotaBytes = storage.members.reduce(
      (sum, id) => sum + (storage.diskOf(id)?.bytes ?? 0),
      SPARE_BYTES,
    );
  },
  'an unreadable value': (scene: Scene): undefined =>
    damage(scene, unreadable(new DOMException('The file is empty.', 'UnknownError'))),
  'a corrupt value': (scene: Scene): undefined => damage(scene, corrupt('a checksum is wrong')),
  /** The operation continues meanwhile. */
  'a sign-out'(scene: Scene): undefined {
    scene.signingOut = signOut(scene.tab);
  },
  /** Unlike a sign-out, this cannot name the room to which the operation is moving. */
  'a deletion of each room'(scene: Scene): undefined {
    scene.signingOut = deleteEachRoom(scene.tab, scene.rooms.get(scene.tab));
  },
  'the loss of the other browsers'(scene: Scene): undefined {
    scene.crash(scene.host, scene.other);
  },
  /** The host returns for long enough to acknowledge and replicate a write of each tab. */
  async 'the return of the majority'(scene: Scene): Promise<void> {
    await (await scene.open(scene.host)).ready();
    await Promise.allSettled(
      scene.ownRooms.map(async (room, at) => {
        await room.put(`late/${at}`, '1', { timeoutMs: 1500 });
        scene.owed.add(`late/${at}`);
      }),
    );
    await scene.tabs.sleep(1000);
    scene.close(scene.host);
    await scene.tabs.sleep(1500);
  },
};

export type Fault = keyof typeof FAULTS;

/** The steps before which a fault makes a difference. */
export function stepKindsOf(fault: Fault): StorageStep['kind'][] {
  if (fault === 'an unreadable value' || fault === 'a corrupt value') return ['read'];
  // These take time, so they can overtake a slow step, but not a synchronous one.
  if (['the return of the majority', 'a sign-out', 'a deletion of each room'].includes(fault))
    return ['read', 'change'];
  return ['change', 'sync'];
}

export function faultsOf({ host, changesRoom }: Operation): Fault[] {
  const local: Fault[] = ['a crash', 'a full disk', 'a nearly full disk', 'a sign-out'];
  if (changesRoom) local.push('a deletion of each room');
  if (host === 'none') return local;
  const others = host === 'missing' ? 'the return of the majority' : 'the loss of the other browsers';
  return [...local, others, 'an unreadable value', 'a corrupt value'];
}
