import { rangeOfPrefix } from '../../../../core/kv/range.ts';
import { INVITATIONS_PREFIX } from '../../contract/room-keys.ts';
import type { DiscardResult, DiscardTerms } from '../../contract/discard-terms.ts';
import { hasOwnWrites, isBehind } from '../../contract/fingerprint.ts';
import { writeBackup } from '../backups/backup.ts';
import { Rollbacks } from '../../rollbacks/rollbacks.ts';
import type { RoomWorkerPlatform } from '../platform/platform.ts';
import type { Fingerprinter } from './fingerprinter.ts';
import type { ReplicaState } from './replica-state.ts';

/**
 * Saves a replica's unique writes as a rollback before the replica is discarded. All recovery code uses this class, so
 * if fork detection makes a mistake, the user can still restore the data (docs/decisions/recovery.md).
 */
export class Discarder {
  constructor(
    private readonly platform: RoomWorkerPlatform,
    private readonly fingerprinter: Fingerprinter,
  ) {}

  /**
   * Saves the replica as a rollback, unless `terms.survivor` provably has all its writes or `terms` says to keep it.
   * Then calls `remove` if the result is `discarded` or `dropped`. A caller that omits `remove` must act on those
   * results itself.
   */
  async discard(
    replica: ReplicaState,
    terms: DiscardTerms,
    remove?: () => Promise<void>,
  ): Promise<DiscardResult> {
    const result = await this.#save(replica, terms);
    if (result === 'discarded' || result === 'dropped') await remove?.();
    return result;
  }

  async #save(replica: ReplicaState, terms: DiscardTerms): Promise<DiscardResult> {
    const { platform } = this;
    const { survivor, ownWrites, app, roomId, clusterId } = terms;
    const fingerprint = await this.fingerprinter.take(replica);
    if (!hasOwnWrites(fingerprint, survivor)) return 'discarded';
    if (ownWrites === 'keep') return isBehind(survivor, fingerprint) ? 'ahead' : 'diverged';
    const capture = { revision: replica.index, view: replica.values.view(), roomId };
    const grantKeys = replica.values.range(rangeOfPrefix(INVITATIONS_PREFIX)).map(([key]) => key);
    const file = {
      id: platform.createId(),
      backup: await writeBackup(capture, app, platform.inShortTasks),
    };
    try {
      await new Rollbacks(platform.rollbacks, clusterId).add(
        file,
        fingerprint,
        Math.round(platform.clock.deviceNow()),
        grantKeys,
      );
      return 'discarded';
    } catch (error) {
      if (!(error instanceof DOMException && error.name === 'QuotaExceededError')) throw error;
      return ownWrites === 'drop' ? 'dropped' : 'no-space';
    }
  }
}
