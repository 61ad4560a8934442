import { sleep, type Clock } from '../../base/clock.ts';
import type { DiscardResult, DiscardTerms } from '../../node/contract/discard-terms.ts';
import type { AppHandle } from '../member/app-handle.ts';

/** How long to wait for a replica whose worker is starting or ending. */
const PATIENCE_MS = 5000;
const POLL_MS = 100;

/**
 * After a move, the old link leads the whole browser to the new room, which hides every replica of the old one. This
 * passes them all to the worker's `Discarder` first.
 */
export class ReplicaSweep {
  /** The last result for each member. Null: another worker holds it, and has not sent it. */
  readonly #results = new Map<string, DiscardResult | null>();

  constructor(
    private readonly clock: Clock,
    private readonly ownWrites: DiscardTerms['ownWrites'],
  ) {}

  get results(): DiscardResult[] {
    return [...this.#results.values()].flatMap((result) => result ?? []);
  }

  /** False: a replica could not be examined, so the old link must keep opening the old room. */
  get isComplete(): boolean {
    return this.results.length === this.#results.size;
  }

  /** Once `run` has stopped, this examines only its own replica and the closed ones. */
  async examine(run: AppHandle, survivor: DiscardTerms['survivor']): Promise<void> {
    const terms = { ...run.replica.target, survivor, ownWrites: this.ownWrites };
    this.#results.set(run.memberId ?? '', await run.node.discardOwn(terms));
    for (const member of await run.node.storedMembers()) {
      if (member === run.memberId) continue;
      const result = await this.#examineOther(run, member, terms);
      this.#results.set(member, result ?? this.#results.get(member) ?? null);
    }
  }

  async #examineOther(run: AppHandle, member: string, terms: DiscardTerms): Promise<DiscardResult | null> {
    const deadline = this.clock.now() + PATIENCE_MS;
    for (;;) {
      const result = await run.node.discardClosed(member, terms);
      if (result !== null || !run.isRunning) return result;
      const peer = run
        .peers()
        .find(({ memberId, state, isLocal }) => memberId === member && isLocal && state === 'connected');
      const isLinked = run.status?.links.some(({ memberId }) => memberId === member) === true;
      if (peer !== undefined && (isLinked || run.connections.isApart(peer.page))) {
        // A tab that does not respond must not block the recovery. Its replica then stays visible.
        const state = await run.survivors?.transfer.fetchIfAny(peer.page).catch(() => null);
        if (state === 'empty') return 'discarded';
        if (state) return run.node.discardFetched(state, terms);
      }
      if (this.clock.now() >= deadline) return null;
      await sleep(this.clock, POLL_MS);
    }
  }
}
