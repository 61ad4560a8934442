import { SeenWrites } from '../../../../src/rooms/library/member/seen-writes.ts';
import { Lineage } from '../../../../src/rooms/library/successors/lineage.ts';
import { Adoption } from '../../../../src/rooms/library/worker/copies/adoption.ts';
import { CopyGuard } from '../../../../src/rooms/library/worker/copies/copy-guard.ts';
import { OwnHistory } from '../../../../src/rooms/library/worker/copies/own-history.ts';
import { Roster } from '../../../../src/rooms/library/worker/voters/roster.ts';
import { both, patch, type TabMutant } from '../tabs/patch.ts';

const NOTHING = (): void => undefined;

const BUGS: readonly TabMutant[] = [
  {
    name: 'parted-in-silence',
    breaks: 'copies never differ in silence',
    bug: 'nodes with different histories ignore each other, and do not report the fork',
    patchTabs: patch(Lineage.prototype, 'reportFork', () => NOTHING),
  },
  {
    name: 'trusts-terms',
    breaks: 'no copy mixes two histories',
    bug: 'a node accepts entries from another history if their terms match',
    patchTabs: both(
      patch(CopyGuard.prototype, 'isApart', () => () => false),
      patch(CopyGuard.prototype, 'hasForgotten', () => () => false),
    ),
  },
  {
    name: 'drops-needed-vote',
    breaks: 'a copy without writes of its own catches up',
    bug: 'a sole voter whose storage was rolled back is deleted while it is still a voter',
    patchTabs: patch(Adoption.prototype, 'neededVoters', () => () => []),
  },
  {
    name: 'gives-up-own-writes',
    breaks: 'no call gives up the last copy of a write',
    bug: 'a node switches to the other side of a fork without asking its user',
    patchTabs: patch(CopyGuard.prototype, 'onSummary', (onSummary, guard) => (id, bytes) => {
      Object.defineProperty(guard.own, 'lastWrite', { value: 0 });
      onSummary(id, bytes);
    }),
  },
  {
    name: 'forgets-seen-write',
    breaks: 'no call gives up the last copy of a write',
    bug: 'a tab that closes just after a write lets a restored leader overwrite it',
    patchTabs: patch(SeenWrites.prototype, 'note', () => NOTHING),
  },
  {
    name: 'announcement-outlives-tab',
    breaks: 'an announcement ends with its tab',
    bug: 'a tab that has crashed keeps asking to be a keeper',
    patchTabs: both(
      patch(Roster.prototype, 'onDisconnected', () => NOTHING),
      patch(
        Roster.prototype,
        'onAnnouncement',
        (onAnnouncement) => (member, page, announcement) =>
          onAnnouncement(
            member,
            page,
            announcement.wish === 'leave' ? { ...announcement, closed: [] } : announcement,
          ),
      ),
    ),
  },
];

/** Bugs in the comparison of replicas. */
export const COPY_MUTANTS = [
  ...BUGS.map((bug) => ({ ...bug, runs: 'copies' as const })),
  {
    name: 'lag-is-amnesia',
    breaks: 'only a restored or copied disk raises an alarm',
    bug: 'a member that has only missed an election is mistaken for one that has forgotten its vote',
    runs: 'days' as const,
    patchTabs: patch(OwnHistory.prototype, 'summaryFor', (summaryFor, own) => (...given) => ({
      ...summaryFor(...given),
      votedTerm: own.lastTerm,
    })),
  },
];
