import { AppCluster } from '../../../../src/rooms/library/app/app-cluster.ts';
import { OverdueTimer } from '../../../../src/rooms/library/status/overdue-timer.ts';
import { Lineage } from '../../../../src/rooms/library/successors/lineage.ts';
import { Announcements } from '../../../../src/rooms/library/member/announcements.ts';
import { StandIns } from '../../../../src/rooms/library/member/stand-ins.ts';
import { Supervisor } from '../../../../src/tab/supervisor/supervisor.ts';
import { votersOf } from '../../../../src/rooms/library/common/votes.ts';
import { Discarder } from '../../../../src/rooms/library/worker/copies/discarder.ts';
import { WorkerMain } from '../../../../src/node/worker-main.ts';
import { CommitIndexWriter } from '../../../../src/node/driver/commit-index-writer.ts';
import { HandOver } from '../../../../src/rooms/library/worker/voters/hand-over.ts';
import { Keepers } from '../../../../src/rooms/library/worker/voters/keepers.ts';
import { VotePlacer } from '../../../../src/rooms/library/worker/voters/vote-placer.ts';
import { patch, type TabMutant } from '../tabs/patch.ts';

const NOTHING = (): void => undefined;

const BUGS: readonly TabMutant[] = [
  {
    name: 'stands-in-for-known',
    breaks: 'the browsers that the manual names can write',
    bug: 'a tab stands in only for the voters that its own log names',
    patchTabs: patch(StandIns.prototype, 'setOwnStatus', (setOwnStatus) => (own) => {
      const { stored = [], closed = [] } = own?.voting?.siblings ?? {};
      const known = closed.filter((id) => own !== null && votersOf(own).includes(id));
      setOwnStatus(
        own?.voting ? { ...own, voting: { ...own.voting, siblings: { stored, closed: known } } } : own,
        null,
      );
    }),
  },
  {
    name: 'promotes-first',
    breaks: 'the votes are where the manual says',
    bug: 'a handover promotes the new voter, but does not demote the old one',
    patchTabs: patch(VotePlacer.prototype, 'plan', (plan) => (leadership) => {
      const step = plan(leadership);
      const changes = step?.kind === 'change' ? step.changes.filter(({ kind }) => kind === 'promote') : [];
      return changes.length > 0 ? { kind: 'change', changes } : step?.kind === 'change' ? null : step;
    }),
  },
  {
    name: 'close-does-not-wait',
    breaks: 'an awaited departure hands over',
    bug: 'a closing tab does not wait for its handover',
    patchTabs: patch(HandOver.prototype, 'yield', () => () => Promise.resolve()),
  },
  {
    name: 'outage-from-own-log',
    breaks: 'the status is true',
    bug: 'the outage ignores the newer configurations of the other open tabs',
    patchTabs: patch(
      Announcements.prototype,
      'onPresence',
      (onPresence) => (page, message) => onPresence(page, { ...message, log: null }),
    ),
  },
  {
    name: 'election-for-ever',
    breaks: 'the status is true',
    bug: 'the status says that the tabs are electing a leader, however long that takes',
    patchTabs: patch(OverdueTimer.prototype, 'update', () => NOTHING),
  },
  {
    name: 'commit-index-not-stored',
    breaks: 'what a tab has shown never goes back',
    bug: 'an idle node does not store its commit index',
    patchTabs: patch(CommitIndexWriter.prototype, 'store', () => NOTHING),
  },
  {
    name: 'shows-older-copy',
    breaks: 'what a tab has shown never goes back',
    bug: 'a tab that switches to another member serves local reads from that older replica',
    patchTabs: patch(WorkerMain.prototype, 'claim', (claim, worker) => (options) => {
      const kind = Reflect.get(worker, 'kind') as { start: (parts: object) => unknown };
      Reflect.set(worker, 'kind', {
        ...kind,
        start: (parts: object) => kind.start({ ...parts, shownIndex: 0, seenWrites: undefined }),
      });
      return claim(options);
    }),
  },
  {
    name: 'joins-older-successor',
    breaks: 'no call gives up the last copy of a write',
    bug: 'a tab joins a successor that lacks its writes',
    patchTabs: patch(Discarder.prototype, 'discard', () => () => Promise.resolve('discarded' as const)),
  },
  {
    name: 'drops-writes-of-fetch',
    breaks: 'no call gives up the last copy of a write',
    bug: 'a tab joins a successor without the writes that it made while fetching the successor',
    patchTabs: patch(AppCluster.prototype, 'startAnew', (startAnew, cluster) => async (options) => {
      const countKeys = (): Promise<number> =>
        cluster.entries({}, { consistency: 'local' }).then(
          ({ length }) => length,
          () => Number.NaN,
        );
      const before = countKeys();
      await startAnew(options).catch(async (error: unknown) => {
        if (!((await countKeys()) > (await before))) throw error;
        await startAnew({ successor: 'force' });
      });
    }),
  },
  {
    name: 'revisions-start-over',
    breaks: 'each holder has a higher token',
    bug: 'a successor continues at the index of its copy, so it repeats the lock tokens of the old cluster',
    patchTabs: patch(
      Supervisor.prototype,
      'startAnew',
      (startAnew) => (state, onCreated) =>
        startAnew(state && { ...state, index: state.index - 2 ** 24 }, onCreated),
    ),
  },
  {
    name: 'fork-not-told',
    breaks: 'both sides of a fork are told',
    bug: 'a tab that detects a fork does not report it',
    patchTabs: patch(Lineage.prototype, 'reportFork', () => NOTHING),
  },
  {
    name: 'keeper-not-stored',
    breaks: 'the status is true',
    bug: 'tabs know a keeper only from its own announcement',
    patchTabs: patch(Keepers.prototype, 'store', () => NOTHING),
  },
  {
    name: 'closed-keeper-loses-vote',
    breaks: 'the votes are where the manual says',
    bug: 'a keeper that closes counts as an ordinary browser',
    patchTabs: patch(
      VotePlacer.prototype,
      'members',
      (members) => (leadership) =>
        members(leadership).map((member) => ({
          ...member,
          isKeeper: member.isKeeper && member.wish === 'stay' && member.attendance !== 'gone',
        })),
    ),
  },
  {
    name: 'people-vote-beside-keeper',
    breaks: 'the votes are where the manual says',
    bug: 'the leader chooses voters without regard to keepers',
    patchTabs: patch(
      VotePlacer.prototype,
      'members',
      (members) => (leadership) => members(leadership).map((member) => ({ ...member, isKeeper: false })),
    ),
  },
];

/** Bugs in the code that keeps a room working and its status true while people come and go. */
export const DAY_MUTANTS = BUGS.map((bug) => ({ ...bug, runs: 'days' as const }));
