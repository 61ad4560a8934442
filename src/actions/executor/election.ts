import { HIDES_KEYS, type Instruction } from '../../cluster/extend.ts';
import type { ClusterError } from '../../cluster/index.ts';
import {
  executorOf,
  itemsUnder,
  setting,
  timeOf,
  valueOf,
  versionLead,
  type Context,
} from '../common/context.ts';
import { isLasting } from '../common/errors.ts';
import {
  EXECUTOR_KEY,
  RECEIPTS,
  VERSION_KEY,
  type ExecutorRecord,
  type Receipt,
} from '../common/protocol.ts';

const RETRY_MS = 1000;
/** A leader that another tab has replaced as the executor waits this long, because that tab may not reach it. */
const REPLACED_MS = 10_000;
/** A receipt is stale after this time. A takeover deletes up to `MAX_STALE` of them. */
const STALE_MS = 2 * 3_600_000;
const MAX_STALE = 100;

/** Decides when this tab becomes the executor. It takes over by replacing the `ExecutorRecord`. */
export class Election {
  /** For how many seconds this tab has asked the executor in vain. */
  silentSeconds = 0;
  #nextAt = -Infinity;
  #tookOverAt = -Infinity;

  constructor(
    private readonly context: Context,
    /** The cluster rejects the takeover, so no call can be executed. */
    private readonly onRejected: (error: ClusterError) => void,
  ) {}

  review(): void {
    const { context } = this;
    const { seam, cluster, mirror } = context;
    const { page } = seam.topics;
    const lead = versionLead(context);
    const now = seam.clock.now();
    if (
      page === null ||
      mirror.scopes.length === 0 ||
      !cluster.status.hasQuorum ||
      lead < 0 ||
      now < this.#nextAt
    )
      return;
    const current = executorOf(context)?.page;
    if (current === undefined || lead > 0) {
      void this.#takeOver(page, false);
    } else if (current !== page) {
      const isGone = !seam.isReachable(current);
      const isBlocked = !isGone && this.silentSeconds * 1000 > seam.patienceMs();
      const isPreferred =
        cluster.status.role === 'leader' && (isGone || now > this.#tookOverAt + REPLACED_MS);
      if (isPreferred || isBlocked || (isGone && this.silentSeconds > 1))
        void this.#takeOver(page, isBlocked);
    }
  }

  /** An executor that stays for long takes over from itself, to delete receipts. */
  collect(page: string): void {
    if (this.context.seam.clock.now() >= this.#nextAt && this.#stale().length === MAX_STALE)
      void this.#takeOver(page, false);
  }

  #stale(): ReturnType<typeof itemsUnder> {
    const before = timeOf(this.context) - STALE_MS;
    return itemsUnder(this.context, RECEIPTS)
      .filter((item) => (valueOf(item) as Receipt).at < before)
      .slice(0, MAX_STALE);
  }

  async #takeOver(page: string, wasBlocked: boolean): Promise<void> {
    const { context } = this;
    const { seam, mirror, options } = context;
    const stale = this.#stale();
    const collected = Math.max(executorOf(context)?.collected ?? 0, ...stale.map(({ revision }) => revision));
    const record: ExecutorRecord = { page, collected, wasBlocked };
    const unchanged = (key: string): Instruction => ({
      op: 'ASSERT_REVISION',
      key,
      revision: mirror.items.get(key)?.revision ?? 0,
    });
    const instructions = [
      HIDES_KEYS,
      ...[EXECUTOR_KEY, VERSION_KEY].map(unchanged),
      ...stale.flatMap(({ key }) => [unchanged(key), setting(key, null)]),
      setting(EXECUTOR_KEY, record),
      ...(versionLead(context) > 0 ? [setting(VERSION_KEY, options.version)] : []),
    ];
    this.#nextAt = Infinity;
    try {
      const { applied } = await seam.data.commit(instructions, seam.data.ownTimeoutMs, 'first');
      if (applied) this.#tookOverAt = seam.clock.now();
      this.#nextAt = 0;
    } catch (error) {
      if (isLasting(error)) this.onRejected(error);
      this.#nextAt = seam.clock.now() + RETRY_MS;
    }
  }
}
