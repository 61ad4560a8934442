import { WorkerLinks } from '../../../../src/tab/supervisor/worker-links.ts';
import { Driver } from '../../../../src/node/driver/driver.ts';
import { IdleRounds, type RoundsDeps } from '../../../../src/rooms/library/worker/idle/idle-rounds.ts';
import { IdleNode, ROUND_MS } from '../../../../src/rooms/library/worker/idle/idle-node.ts';
import { Pinger } from '../../../../src/node/round-trips/pinger.ts';
import { Lease } from '../../../../src/node/session/lease.ts';
import { patch, type TabMutant } from '../tabs/patch.ts';

const NOTHING = (): void => undefined;

/** Changes the parts of each node after each of its turns. */
function afterTurn(change: (deps: RoundsDeps) => unknown): TabMutant['patchTabs'] {
  return patch(IdleRounds.prototype, 'onTurn', (onTurn, rounds) => () => {
    change(Reflect.get(rounds, 'deps') as RoundsDeps);
    onTurn();
  });
}

const BUGS: readonly TabMutant[] = [
  {
    name: 'never-rests',
    breaks: 'a room rests if it may',
    bug: 'an idle room stays awake',
    patchTabs: patch(IdleRounds.prototype, 'onTurn', () => NOTHING),
  },
  {
    name: 'slow-room-rests',
    breaks: 'a room rests if it may',
    bug: 'a room tries to quiesce, however long its round trips are',
    patchTabs: patch(IdleRounds.prototype, 'isFit', () => () => true),
  },
  {
    name: 'flaky-room-rests',
    breaks: 'the votes are where the manual says',
    bug: 'a room quiesces while an unresponsive voter has yet to be replaced',
    patchTabs: afterTurn((deps) => (deps.isNeeded = () => false)),
  },
  {
    name: 'rests-with-orphan',
    breaks: 'a tab that answers keeps its locks',
    bug: 'a room quiesces although one of its leases is not claimed by any member',
    patchTabs: patch(IdleRounds.prototype, 'hasEachOwnerResponded', () => () => true),
  },
  {
    name: 'rests-without-renewal',
    breaks: 'a tab that answers keeps its locks',
    bug: 'a member does not renew its lease before quiescing',
    patchTabs: patch(Lease.prototype, 'renewNow', () => (done) => done()),
  },
  {
    name: 'rests-while-busy',
    breaks: 'a call is prompt',
    bug: 'a member quiesces while it is waiting for its leader',
    patchTabs: patch(IdleNode.prototype, 'mayQuiesce', () => () => true),
  },
  {
    name: 'round-of-majority',
    breaks: 'a resting room has only its rounds',
    bug: 'a round is complete once a majority of the members have responded',
    patchTabs: patch(IdleRounds.prototype, 'isComplete', () => (round) => {
      return 2 * round.leases.size > round.members.length;
    }),
  },
  {
    name: 'pong-too-soon',
    breaks: 'a resting room has only its rounds',
    bug: 'a member delays its pong for only half a round',
    patchTabs: patch(IdleNode.prototype, 'pauseMs', () => () => ROUND_MS / 2),
  },
  {
    name: 'rested-lease-too-long',
    breaks: 'no lease ends while its page trusts it',
    bug: 'a lock holder counts an incomplete round',
    patchTabs: patch(IdleNode.prototype, 'leaseMs', (leaseMs) => () => leaseMs() + ROUND_MS),
  },
  {
    name: 'rested-lease-too-short',
    breaks: 'a tab that answers keeps its locks',
    bug: 'a lock holder does not allow for the members’ pause',
    patchTabs: patch(IdleNode.prototype, 'leaseMs', (leaseMs) => () => leaseMs() - ROUND_MS),
  },
  {
    name: 'log-time-runs-at-rest',
    breaks: 'a resting room has only its rounds',
    bug: 'a complete round does not set log time back',
    patchTabs: patch(Driver.prototype, 'noteQuiescence', (noteQuiescence, { raft }) => (ms, outcome) => {
      const timeMs = raft.logTimeMs + ms;
      noteQuiescence(ms, outcome);
      if (outcome === 'complete') queueMicrotask(() => (raft.logTimeMs = timeMs));
    }),
  },
  {
    name: 'absence-stands-still',
    breaks: 'an absent learner is removed in time',
    bug: 'a complete round does not count toward a member’s absence',
    patchTabs: patch(Driver.prototype, 'noteQuiescence', (noteQuiescence) => (ms, outcome) => {
      noteQuiescence(outcome === 'complete' ? 0 : ms, outcome);
    }),
  },
  {
    name: 'last-round-forgotten',
    breaks: 'a silent tab loses its locks in time',
    bug: 'a node that wakes does not count the time of its last round',
    patchTabs: patch(IdleNode.prototype, 'idleMs', () => () => 0),
  },
  {
    name: 'last-round-twice',
    breaks: 'no lease ends while its page trusts it',
    bug: 'a node that wakes counts the time of its last round twice',
    patchTabs: patch(IdleNode.prototype, 'idleMs', (idleMs) => () => 2 * idleMs()),
  },
  {
    name: 'rest-lost-in-election',
    breaks: 'a silent tab loses its locks in time',
    bug: 'a new leader does not add the time since its last pong',
    patchTabs: afterTurn(({ raft }) => delete raft.lastRest),
  },
  {
    name: 'wakes-alone',
    breaks: 'a call is prompt',
    bug: 'a follower that has lost contact with the leader lets the others quiesce',
    patchTabs: patch(IdleNode.prototype, 'wakeOthers', () => NOTHING),
  },
  {
    name: 'lease-sleeps-on',
    breaks: 'a tab that answers keeps its locks',
    bug: 'a node that wakes stops renewing its lease',
    patchTabs: patch(Lease.prototype, 'wake', () => NOTHING),
  },
  {
    name: 'pinger-sleeps-on',
    breaks: 'the status is true',
    bug: 'a node that wakes still counts all members as reachable',
    patchTabs: patch(Pinger.prototype, 'wake', () => NOTHING),
  },
  {
    name: 'crash-not-probed',
    breaks: 'a leader that ends is replaced in time',
    bug: 'a node does not probe a tab that the server no longer lists',
    patchTabs: patch(WorkerLinks.prototype, 'command', (command) => (given) => {
      if (given.type !== 'probe') command(given);
    }),
  },
  {
    name: 'learner-sees-late',
    breaks: 'no call or view waits for a timer',
    bug: 'a learner is notified of a commit only on a tick, or after its own response',
    patchTabs: afterTurn(({ raft }) => Object.assign(raft.options, { offersCommitted: false })),
  },
];

/** Bugs in the quiescence of idle rooms. */
export const IDLE_MUTANTS = BUGS.map((bug) => ({ ...bug, runs: 'rest' as const }));
