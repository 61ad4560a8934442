import { AppCluster } from '../../../cluster/app/app-cluster.ts';
import { AppHandle } from '../../../cluster/member/app-handle.ts';
import { FounderElection } from '../../../cluster/successors/founder-election.ts';
import { LineageGossip } from '../../../cluster/successors/lineage-gossip.ts';
import { Lineage } from '../../../cluster/successors/lineage.ts';
import { both, patch, type TabMutant } from '../tabs/patch.ts';

const NOTHING = (): void => undefined;

/** A tab without a quorum knows only a successor that its cluster has not outlived. */
function forgetOtherSide(): () => void {
  const real = Object.getOwnPropertyDescriptor(AppHandle.prototype, 'destination') ?? {};
  Object.defineProperty(AppHandle.prototype, 'destination', {
    get(this: AppHandle): unknown {
      return this.status?.hasQuorum === true ? real.get?.call(this) : this.lineage.successor;
    },
  });
  return () => Object.defineProperty(AppHandle.prototype, 'destination', real);
}

const BUGS: readonly TabMutant[] = [
  {
    name: 'last-tab-founds',
    breaks: 'no advice founds a room while another side answers',
    bug: 'the last tab of a fork has lost its quorum, and founds a third room',
    patchTabs: both(
      forgetOtherSide,
      patch(FounderElection.prototype, 'agree', (agree) => (isSearching) => agree(isSearching, false)),
    ),
  },
  {
    name: 'dismissal-founds',
    breaks: 'no advice founds a room while another side answers',
    bug: 'the call that ends a report founds a room if the keeper is restarting',
    patchTabs: patch(
      AppCluster.prototype,
      'dismissFork',
      (dismissFork, cluster) => () => (cluster.status.hasQuorum ? dismissFork() : cluster.startAnew()),
    ),
  },
  {
    name: 'join-drops-writes',
    breaks: 'no advice drops a write unasked',
    bug: 'a tab joins the other side without its writes, although it was not told to drop them',
    patchTabs: patch(AppCluster.prototype, 'joinOtherSide', (join) => () => join({ dropWrites: true })),
  },
  {
    name: 'refusal-forgotten',
    breaks: 'advice that has not helped is not given again',
    bug: 'a tab whose join was refused is advised to join again',
    patchTabs: patch(Lineage.prototype, 'setFailed', () => NOTHING),
  },
  {
    name: 'report-not-shared',
    breaks: 'following the advice leads to one room',
    bug: 'a tab that opens later learns nothing of its room’s forks and predecessors',
    patchTabs: patch(LineageGossip.prototype, 'onGreeted', () => NOTHING),
  },
];

/** Bugs in the advice, and in the calls that it stands for. */
export const ADVICE_MUTANTS = BUGS.map((bug) => ({ ...bug, runs: 'advice' as const }));
