import { sleep } from '../../../shared/base/clock.ts';
import type { DiscardResult, DiscardTerms } from '../contract/discard-terms.ts';
import { memberLock } from '../../../node/platform/claim.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { readSeenWrite } from '../member/seen-writes.ts';
import type { ExaminedReplica } from '../../../tab/supervisor/platform.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

/** How long to wait for a replica whose worker is starting or ending. */
const MAX_WAIT_MS = 5000;
const POLL_MS = 100;

/**
 * Before a tab moves to another room, checks all of this browser's replicas of the old room for writes that would be
 * lost. The worker's `Discarder` compares them and saves rollbacks. Every replica must be checked, because afterwards
 * the old link redirects to the new room, which makes them inaccessible.
 */
export class ReplicaSweep {
  /** The last result for each member. Null if another worker holds its replica, and it could not be fetched. */
  readonly #results = new Map<string, DiscardResult | null>();
  readonly #examined = new Map<string, ExaminedReplica>();
  /** The members that another worker was running at their last examination, or at `allowsRedirect`. */
  readonly #running = new Set<string>();

  constructor(
    private readonly platform: Pick<RoomPlatform, 'clock' | 'browserStorage' | 'canShareHints' | 'heldLocks'>,
    private readonly ownWrites: DiscardTerms['ownWrites'],
  ) {}

  get results(): DiscardResult[] {
    return [...this.#results.values()].flatMap((result) => result ?? []);
  }

  /**
   * Whether the old room's link can safely redirect to the new room. Returns false if a replica could not be examined.
   * Also returns false if a replica is still in use and `localStorage` is unavailable, because `Redirects` could not
   * detect later writes to it.
   */
  async allowsRedirect(): Promise<boolean> {
    if (this.results.length < this.#results.size || this.results.includes('unknown')) return false;
    const held = await this.platform.heldLocks();
    for (const { clusterId, member } of this.#examined.values())
      if (held.includes(memberLock(clusterId, member))) this.#running.add(member);
    return !this.examined.some(({ wasInUse }) => wasInUse) || this.platform.canShareHints();
  }

  /** The examined replicas. A redirect stays valid only until one of them applies another write. */
  get examined(): ExaminedReplica[] {
    return Array.from(this.#examined.values(), (replica) =>
      this.#running.has(replica.member) ? { ...replica, wasInUse: true } : replica,
    );
  }

  /**
   * Compares this browser's replicas with `survivor`, the fingerprint of the data that replaces them. If `run` has
   * stopped, replicas that other workers are running are skipped.
   */
  async examine(run: AppHandle, survivor: DiscardTerms['survivor']): Promise<void> {
    const terms = { ...run.replica.target, survivor, ownWrites: this.ownWrites };
    await this.#record(terms, run.memberId ?? '', () => run.node.discardOwn(terms));
    for (const member of await run.node.storedMembers())
      if (member !== run.memberId)
        await this.#record(terms, member, () => this.#examineOther(run, member, terms));
  }

  /**
   * Examines a replica and records the result. The index of its last write is read first, so that a write made during
   * the examination is never recorded as examined.
   */
  async #record(
    { clusterId }: DiscardTerms,
    member: string,
    examine: () => Promise<DiscardResult | null>,
  ): Promise<void> {
    const seenIndex = readSeenWrite(this.platform.browserStorage, clusterId, member)?.index ?? 0;
    const result = await examine();
    this.#results.set(member, result ?? this.#results.get(member) ?? null);
    if (result !== null) this.#examined.set(member, { clusterId, member, seenIndex });
  }

  async #examineOther(run: AppHandle, member: string, terms: DiscardTerms): Promise<DiscardResult | null> {
    const { clock } = this.platform;
    const deadline = clock.now() + MAX_WAIT_MS;
    for (;;) {
      const result = await run.node.discardClosed(member, terms);
      if (result === null) this.#running.add(member);
      else this.#running.delete(member);
      if (result !== null || !run.isRunning) return result;
      const peer = run
        .peers()
        .find(({ memberId, state, isLocal }) => memberId === member && isLocal && state === 'connected');
      const isLinked = run.status?.links.some(({ memberId }) => memberId === member) === true;
      if (peer !== undefined && (isLinked || run.connections.isApart(peer.page))) {
        // Ignore fetch errors, so that an unresponsive tab cannot block recovery. Its replica then stays unexamined,
        // which prevents the redirect that would hide it.
        const state = await run.survivors?.transfer.fetchIfAny(peer.page).catch(() => null);
        if (state === 'empty') return 'discarded';
        if (state) return run.node.discardFetched(state, terms);
      }
      if (clock.now() >= deadline) return null;
      await sleep(clock, POLL_MS);
    }
  }
}
