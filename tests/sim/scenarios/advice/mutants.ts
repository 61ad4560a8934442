import { AppCluster } from '../../../../src/rooms/library/app/app-cluster.ts';
import { AppHandle } from '../../../../src/rooms/library/member/app-handle.ts';
import { CreatorElection } from '../../../../src/rooms/library/successors/creator-election.ts';
import { LineageGossip } from '../../../../src/rooms/library/successors/lineage-gossip.ts';
import { Lineage } from '../../../../src/rooms/library/successors/lineage.ts';
import { SuccessorAnnouncer } from '../../../../src/rooms/library/successors/successor-announcer.ts';
import { Fingerprinter } from '../../../../src/rooms/library/worker/copies/fingerprinter.ts';
import { Rollbacks, type RollbackStore } from '../../../../src/rooms/library/rollbacks/rollbacks.ts';
import { Mesh } from '../../../../src/tab/mesh/mesh.ts';
import { both, patch, type TabMutant } from '../tabs/patch.ts';

const NOTHING = (): void => undefined;

/** Makes a tab without a quorum ignore the other side of a fork, and consider only its cluster's recorded successor. */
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
    bug: 'the last tab of a fork has lost its quorum, and creates a third room',
    patchTabs: both(
      forgetOtherSide,
      patch(CreatorElection.prototype, 'agree', (agree) => (isSearching) => agree(isSearching, false)),
    ),
  },
  {
    name: 'dismissal-founds',
    breaks: 'no advice founds a room while another side answers',
    bug: 'dismissing a fork creates a room if the keeper is restarting',
    patchTabs: patch(
      AppCluster.prototype,
      'dismissFork',
      (dismissFork, cluster) => () => (cluster.status.hasQuorum ? dismissFork() : cluster.startAnew()),
    ),
  },
  {
    name: 'trusts-first-list',
    breaks: 'no tab is advised to start anew while the browsers of a majority are open',
    bug: 'a tab takes the others for closed before they have reconnected to the signaling server',
    patchTabs: patch(Mesh.prototype, 'listedMembers', (listed) => () => listed().filter((id) => id !== null)),
  },
  {
    name: 'trusts-silent-socket',
    breaks: 'no tab is advised to start anew while the browsers of a majority are open',
    bug: 'a tab relies on the list of a signaling server that has stopped answering',
    patchTabs: patch(Mesh.prototype, 'confirmList', () => (callback) => callback()),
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
  {
    name: 'discards-unsaved',
    breaks: 'each write that a browser had stays in a room or in a rollback',
    bug: 'a tab drops its writes without saving a rollback',
    patchTabs: patch(Rollbacks.prototype, 'add', () => () => Promise.resolve()),
  },
  {
    name: 'rollback-left-behind',
    breaks: 'each write that a browser had stays in a room or in a rollback',
    bug: 'a rollback stays with the room that the browser has left',
    patchTabs: patch(Rollbacks.prototype, 'carryTo', () => () => Promise.resolve()),
  },
  {
    name: 'digests-collide',
    breaks: 'no advice drops a write unasked',
    bug: 'replicas with different data have the same hash',
    patchTabs: patch(Fingerprinter.prototype, 'digestOf', () => () => Promise.resolve('')),
  },
  {
    name: 'unused-side-stays',
    breaks: 'a tab is advised to drop writes only if another side has writes too',
    bug: 'a successor counts its creation as a write, so the real room is told to move',
    patchTabs: patch(Fingerprinter.prototype, 'take', (take) => async (state) => {
      const real = await take(state);
      return real.bases.length === 0 ? real : { ...real, digest: `${real.digest}.`, lastWrite: state.index };
    }),
  },
  {
    name: 'forgets-ancestors',
    breaks: 'following the advice leads to one room',
    bug: 'a room looks for its ancestors only while Web Storage lists them',
    patchTabs: patch(SuccessorAnnouncer.prototype, 'update', (update) => (speaker) => {
      if (speaker !== null) Object.assign(speaker.lineage, { ancestors: () => [] });
      update(speaker);
    }),
  },
  {
    name: 'erases-all-rollbacks',
    breaks: 'another room in the same browser is untouched',
    bug: 'deleting a room deletes the rollbacks of every room',
    patchTabs: patch(
      Rollbacks.prototype,
      'erase',
      (_erase, rollbacks) => () => (Reflect.get(rollbacks, 'store') as RollbackStore).update(() => []),
    ),
  },
];

/** Bugs in the advice, and in the calls that it stands for. */
export const ADVICE_MUTANTS = BUGS.map((bug) => ({ ...bug, runs: 'advice' as const }));
