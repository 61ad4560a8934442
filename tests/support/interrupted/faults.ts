import type { Operation } from './operations.ts';
import type { Scene } from './scene.ts';

/** A nearly full disk has this much space: enough for votes and small entries, but not for a snapshot. */
const SPARE_BYTES = 3000;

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

export function faultsOf({ host }: Operation): Fault[] {
  const local: Fault[] = ['a crash', 'a full disk', 'a nearly full disk'];
  if (host === 'none') return local;
  return [...local, host === 'missing' ? 'the return of the majority' : 'the loss of the other browsers'];
}
