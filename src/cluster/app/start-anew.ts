import { checkNames } from '../../config/option-names.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import type { NodeStatus } from '../../node/contract/contract.ts';
import { ClusterError, invalid } from '../api/cluster-error.ts';
import type { ClusterKeys } from '../net/secret.ts';
import { othersOf, siblingsOf } from '../status/outage.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { whyNotStartAnew } from '../supervisor/phase.ts';
import type { StandIns } from '../member/stand-ins.ts';
import { compareLogs } from '../supervisor/votes.ts';
import type { StartAnewOptions } from '../api/types.ts';
import type { CopyRenewal } from './copy-renewal.ts';
import { fetchSuccessor, type FetchDeps, type FetchedCopy } from './fetch-successor.ts';
import { Lineage, type Base, type Successor } from '../successors/lineage.ts';

/**
 * A successor's log starts this far after its base. The old cluster may have continued after that copy, and no revision
 * or lock token of the successor may be lower than one of the old cluster's.
 */
const REVISION_GAP = 2 ** 24;

const CHOICES = ['join', 'force', 'ignore'] as const;
export type SuccessorChoice = (typeof CHOICES)[number];

const NEWER_COPY =
  'This browser has writes that the other cluster may lack, and joining it would drop them. This tab keeps its copy.';
const UNREACHABLE =
  'The new cluster does not answer, so this tab keeps its copy. Its tabs may be closed, or this device offline.';

const OTHER_SIDE_GONE =
  'No tab with the other copy answers, so this tab keeps its own. Open one, and try again.';

export interface FreshStartDeps<V> extends FetchDeps<V> {
  /** The stand-ins are closed before the tab moves. */
  readonly standIns: StandIns;
  readonly renewal: CopyRenewal<V>;
}

export function choiceOf(options: StartAnewOptions | undefined): SuccessorChoice {
  // An app may use the bound method as an event listener.
  if (options === undefined || 'preventDefault' in Object(options)) return 'join';
  const problem = checkNames(options, ['successor']);
  if (problem !== null) throw invalid(problem);
  const { successor = 'join' } = options;
  if (CHOICES.includes(successor)) return successor;
  throw invalid(`successor: expected "join", "force" or "ignore", received ${JSON.stringify(successor)}`);
}

/**
 * A tab of release 0.2.0 forwards every successor without its base, even one whose log starts with the gap. A guess
 * that is too low only makes the joiner compare the keys.
 */
function withoutGap(guess: Base): Base {
  return guess.lastIndex < REVISION_GAP ? guess : { ...guess, lastIndex: guess.lastIndex - REVISION_GAP };
}

/**
 * One call of `startAnew`. The tab gives up its copy only for a complete one that has its writes (docs/decisions/0030).
 */
export class FreshStart<V> {
  readonly #former: ClusterKeys;

  constructor(private readonly deps: FreshStartDeps<V>) {
    this.#former = deps.tab.supervisor.keys;
  }

  async start(choice: SuccessorChoice): Promise<void> {
    const { run, standIns } = this.deps;
    const { successor, fork, isForked } = run.lineage;
    if (run.isOutdated) return this.#renew();
    if (choice !== 'ignore' && run.source !== null) return this.#changeSides(choice === 'force');
    if (choice === 'ignore' && this.#isOtherSideClosed) return this.#dropOtherSide();
    const joinsFork = choice === 'force' || (isForked && run.status?.hasQuorum === true);
    const known = choice === 'ignore' ? null : (successor ?? (joinsFork ? fork : null));
    if (known !== null) return this.#join(known, choice === 'force');
    const rejection = whyNotStartAnew(run.status);
    if (rejection !== null) throw invalid(rejection);
    try {
      const agreed = await (run.survivors?.election.agree(() => standIns.isSearching, choice !== 'ignore') ??
        run.bootstrapState());
      if (agreed !== null && 'secret' in agreed) await this.#join(agreed, choice === 'force');
      else await this.#found(agreed);
    } finally {
      run.survivors?.election.giveUp();
    }
  }

  /** The other side of this fork has the same secret, because a browser was restored or copied (docs/decisions/0073). */
  async #changeSides(isForced: boolean): Promise<void> {
    const { tab, run, standIns } = this.deps;
    if (!isForced) throw new ClusterError('newer-copy', 'failed', NEWER_COPY);
    await standIns.close();
    await run.node.leaveFork();
    await run.refresh();
    await this.#renew();
    tab.supervisor.run?.survivors?.gossip.announceEnd();
  }

  /** This side of a fork can write, has no link of the other side, and sees no tab of it. */
  get #isOtherSideClosed(): boolean {
    const { status, source, lineage, survivors } = this.deps.run;
    const canEnd = lineage.isForked && lineage.fork === null && survivors?.gossip.seesOtherSide !== true;
    return status?.hasQuorum === true && source === null && (canEnd || status.hasForkedSibling === true);
  }

  async #dropOtherSide(): Promise<void> {
    const { run } = this.deps;
    await run.node.dropOtherSide();
    run.survivors?.gossip.announceEnd();
  }

  async #renew(): Promise<void> {
    const { run, renewal } = this.deps;
    if (await renewal.renew(run)) return;
    throw run.stoppedReason === null
      ? new ClusterError('no-leader', 'failed', OTHER_SIDE_GONE)
      : new Error(run.stoppedReason);
  }

  async #found(state: BootstrapState | null): Promise<void> {
    const { tab, run, standIns } = this.deps;
    if (state === null) throw new Error('This tab holds no data to start from, or its node does not answer.');
    const base = { lastTerm: state.term, lastIndex: state.index, checksum: await run.node.checksumOf(state) };
    await standIns.close();
    await tab.supervisor.startAnew({ ...state, index: state.index + REVISION_GAP }, (keys) =>
      this.#noteMove(keys, base),
    );
    const { secret } = tab.supervisor.keys;
    if (secret !== this.#former.secret) await tab.catalog.redirect(this.#former.secret, secret);
  }

  async #join({ secret, base }: Successor, isForced: boolean): Promise<void> {
    const { tab, run } = this.deps;
    if (!isForced && base !== null) await this.#checkCopies(base);
    const copy = await fetchSuccessor(this.deps, secret);
    if (copy === null) {
      // The next call founds a cluster, unless the successor is heard of again.
      if (run.lineage.successor?.secret === secret) run.lineage.setSuccessor(null);
      throw new ClusterError('no-leader', 'failed', UNREACHABLE);
    }
    try {
      const checked = isForced ? null : (base ?? withoutGap(await copy.run.guessBase()));
      if (checked !== null && base === null) await this.#checkCopies(checked);
      await tab.supervisor.moveTo(copy.keys, copy.run.memberId, async (last) => {
        const { status } = last;
        await this.#stop(last, checked);
        this.#noteMove(copy.keys, base);
        if (isForced) tab.data.calls.historyChanges += 1;
        await this.#leave(status, copy);
      });
    } finally {
      await copy.run.end(false);
    }
  }

  /**
   * The tab may have written since its copies were checked. So its own copy is checked again, once it accepts no more
   * writes.
   */
  async #stop(last: AppHandle, base: Base | null): Promise<void> {
    const end = await last.stopNode();
    if (base !== null && compareLogs(end, base) > 0)
      await this.checkCopy(await last.bootstrapState(), base, last);
    await last.end(false);
  }

  /** `status` is the last one of the old cluster. */
  async #leave(status: NodeStatus | null, copy: FetchedCopy): Promise<void> {
    const { tab, standIns } = this.deps;
    // Another tab of this browser may keep writing to the old cluster. Its invitation must then still lead there.
    const hasQuorum = status?.hasQuorum === true;
    const isInUse = hasQuorum && siblingsOf(status, standIns.members).length > 0;
    if (hasQuorum && !isInUse && othersOf(status).length === 0) copy.run.survivors?.gossip.setForked(false);
    await Promise.all([standIns.close(), copy.run.end(false)]);
    // This browser may have left the other side of a fork for this one.
    await tab.catalog.undoRedirect(copy.keys.secret);
    if (isInUse) await tab.catalog.remember(copy.keys.secret);
    else await tab.catalog.redirect(this.#former.secret, copy.keys.secret);
    tab.data.forgetRevisions();
  }

  /** The invitation will lead to the successor in the whole browser, so the newest copy of any of its tabs counts. */
  async #checkCopies(base: Base): Promise<void> {
    const { run, standIns } = this.deps;
    const state = await run.survivors?.election.ownCopyAfter(base, () => standIns.isSearching);
    if (state) await this.checkCopy(state, base, run);
  }

  /** A log that is longer than the base may differ only in elections, members, locks and ephemeral keys. */
  async checkCopy(state: BootstrapState | null, base: Base, { node }: AppHandle): Promise<void> {
    if (state === null || (await node.checksumOf(state)) !== base.checksum)
      throw new ClusterError('newer-copy', 'failed', NEWER_COPY);
  }

  /** The other tabs of this browser learn of the successor, and any of them can tell further tabs. */
  #noteMove({ secret, clusterId }: ClusterKeys, base: Base | null): void {
    this.deps.run.lineage.setSuccessor({ secret, base });
    new Lineage(this.deps.tab.setup.platform, clusterId).setPredecessor(this.#former.secret);
  }
}
