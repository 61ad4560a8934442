import { messageOf } from '../../../core/common/error-text.ts';
import { isDiskFull } from '../../../shared/base/disk-full.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import { toForkKind } from '../common/departure-messages.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { RoomRecords } from '../common/room-records.ts';
import type { Lineage } from '../successors/lineage.ts';

type Stored = RoomRecords['fork'];

const NO_RECORD: Stored = { stamp: 0, kind: 'unknown', until: 0, reported: [] };

/**
 * Keeps a durable copy of a room's `ForkRecord`. The `Lineage` has it in `localStorage`, where tabs of 2.0.0 read it too,
 * but a browser crash can undo a change there. The report of a resolved fork would then return.
 */
export class ForkRecordStore {
  /** What is known to be durable. */
  #durable = NO_RECORD;
  #isStoring = false;
  /** The last write. Null until `close` is called. */
  #closing: Promise<void> | null = null;

  constructor(
    private readonly platform: Pick<RoomPlatform, 'clock' | 'records'>,
    private readonly clusterId: string,
    private readonly lineage: Pick<Lineage, 'record' | 'mergeRecord' | 'reportedCopies' | 'markReported'>,
  ) {}

  /** Adds what `localStorage` has lost to the lineage. An unreadable record does not keep the room from opening. */
  async restore(): Promise<void> {
    const [stored] = await this.platform.records.read('fork', [this.clusterId]).catch(() => []);
    if (stored === undefined) return;
    const { stamp, kind, until, reported } = stored;
    this.#durable = stored;
    this.lineage.mergeRecord({ stamp, kind: toForkKind(kind), leftMs: Math.max(0, until - this.#now) });
    for (const member of reported) this.lineage.markReported(member);
  }

  /** Stores a changed record in the background. If that fails, the next call tries again. */
  onChange(): void {
    if (this.#isStoring || this.#closing !== null || this.#isDurable) return;
    this.#isStoring = true;
    this.#store().then(
      () => {
        this.#isStoring = false;
        this.onChange();
      },
      () => (this.#isStoring = false),
    );
  }

  /** Resolves once the current record is durable. Call this before a dismissal is acknowledged. */
  async save(): Promise<void> {
    try {
      const closing = this.#closing;
      await (closing ?? this.#store());
      if (closing !== null && !this.#isDurable) throw new Error('this tab’s node has ended');
    } catch (error) {
      const text = `The fork is dismissed, but may be reported again, because this browser could not store the dismissal: ${messageOf(error)}`;
      throw new ClusterError(isDiskFull(error) ? 'too-large' : 'not-running', 'unknown', text);
    }
  }

  /** Stores the last change. Nothing is stored afterward, because the room may then be erased. */
  close(): Promise<void> {
    return (this.#closing ??= this.#store().catch(() => undefined));
  }

  get #isDurable(): boolean {
    const { stamp, reported } = this.#durable;
    const { record, reportedCopies } = this.lineage;
    return record.stamp <= stamp && [...reportedCopies].every((member) => reported.includes(member));
  }

  async #store(): Promise<void> {
    if (this.#isDurable) return;
    const { stamp, kind, leftMs } = this.lineage.record;
    const until = leftMs === 0 ? 0 : this.#now + leftMs;
    const record = { stamp, kind, until, reported: [...this.lineage.reportedCopies] };
    // Another tab may have stored a later record.
    await this.platform.records.update('fork', this.clusterId, (stored = NO_RECORD) => merge(stored, record));
    this.#durable = merge(this.#durable, record);
  }

  get #now(): number {
    return Math.round(this.platform.clock.deviceNow());
  }
}

function merge(one: Stored, other: Stored): Stored {
  const reported = [...new Set([...one.reported, ...other.reported])];
  return { ...(other.stamp > one.stamp ? other : one), reported };
}
