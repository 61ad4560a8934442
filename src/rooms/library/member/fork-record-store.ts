import { messageOf } from '../../../core/common/error-text.ts';
import { isDiskFull } from '../../../shared/base/disk-full.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import { toForkKind } from '../common/departure-messages.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { Lineage } from '../successors/lineage.ts';

/**
 * Keeps a durable copy of a room's `ForkRecord`. The `Lineage` has it in `localStorage`, where tabs of 2.0.0 read it too,
 * but a browser crash can undo a change there. The report of a resolved fork would then return.
 */
export class ForkRecordStore {
  /** The stamp of the latest record that is known to be durable. */
  #durableStamp = 0;
  /** The stamp of the latest record that `onChange` has tried to store. */
  #triedStamp = 0;
  #isClosed = false;

  constructor(
    private readonly platform: Pick<RoomPlatform, 'clock' | 'records'>,
    private readonly clusterId: string,
    private readonly lineage: Pick<Lineage, 'record' | 'mergeRecord'>,
  ) {}

  /** Adds what `localStorage` has lost to the lineage. An unreadable record does not keep the room from opening. */
  async restore(): Promise<void> {
    const [stored] = await this.platform.records.read('fork', [this.clusterId]).catch(() => []);
    if (stored === undefined) return;
    const { stamp, kind, until } = stored;
    this.#durableStamp = stamp;
    this.lineage.mergeRecord({ stamp, kind: toForkKind(kind), leftMs: Math.max(0, until - this.#now) });
  }

  /** Stores a changed record in the background. If that fails, `close` or the next run tries again. */
  onChange(): void {
    const { stamp } = this.lineage.record;
    if (this.#isClosed || stamp === this.#triedStamp) return;
    this.#triedStamp = stamp;
    this.#store().catch(() => undefined);
  }

  /** Resolves once the current record is durable. Call this before a dismissal is acknowledged. */
  async save(): Promise<void> {
    await this.#store().catch((error: unknown) => {
      const code = isDiskFull(error) ? 'too-large' : 'not-running';
      const text = `The fork is dismissed, but may be reported again, because this browser could not store the dismissal: ${messageOf(error)}`;
      throw new ClusterError(code, 'unknown', text);
    });
  }

  /** Stores the last change. Nothing is stored afterward, because the room may then be erased. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#store().catch(() => undefined);
  }

  async #store(): Promise<void> {
    const { stamp, kind, leftMs } = this.lineage.record;
    if (stamp <= this.#durableStamp) return;
    const record = { stamp, kind, until: leftMs === 0 ? 0 : this.#now + leftMs };
    // Another tab may have stored a later record.
    await this.platform.records.update('fork', this.clusterId, (stored) =>
      stored !== undefined && stored.stamp >= stamp ? stored : record,
    );
    this.#durableStamp = Math.max(this.#durableStamp, stamp);
  }

  get #now(): number {
    return Math.round(this.platform.clock.deviceNow());
  }
}
