import { dueAt } from '../../../../src/shared/base/deadline.ts';
import { DataCalls } from '../../../../src/tab/data/calls/data-calls.ts';
import { OpenWrites } from '../../../../src/tab/data/calls/open-writes.ts';
import { LeaseGuard } from '../../../../src/tab/data/locks/lease-guard.ts';
import { PageLockRequest } from '../../../../src/tab/data/locks/lock-request.ts';
import { ClusterLocks } from '../../../../src/tab/data/locks/locks.ts';
import { SharedData } from '../../../../src/tab/data/writes/shared-data.ts';
import { Watch } from '../../../../src/tab/data/reads/watch.ts';
import { OperationCalls } from '../../../../src/tab/supervisor/operation-calls.ts';
import { StandIns } from '../../../../src/rooms/library/member/stand-ins.ts';
import { RULES } from '../../../../src/core/raft/rules.ts';
import type { WorkerPlatform } from '../../../../src/node/platform/platform.ts';
import { WorkerMain } from '../../../../src/node/worker-main.ts';
import { VotePlacer, type PlacerDeps } from '../../../../src/rooms/library/worker/voters/vote-placer.ts';
import { Watches } from '../../../../src/node/operations/watches.ts';
import { OrderedCalls } from '../../../../src/node/calls/ordered-calls.ts';
import { OrderedReads } from '../../../../src/node/calls/ordered-reads.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { ACTION_MUTANTS } from './action-mutants.ts';
import { drawNetwork } from './scenario-runner.ts';
import { MESH_MUTANTS } from './mesh-mutants.ts';
import { both, patch, type TabMutant } from './patch.ts';

const NOTHING = (): void => undefined;

/** Bugs between `openCluster` and the core. */
export const TAB_MUTANTS: readonly TabMutant[] = [
  {
    name: 'lease-only-in-worker',
    breaks: 'a lock has one holder',
    bug: 'only the worker times the lease, so the page of a hung worker keeps its locks',
    patchTabs: patch(LeaseGuard.prototype, 'guard', () => () => NOTHING),
  },
  {
    name: 'lease-ignores-sleep',
    breaks: 'a lock has one holder',
    bug: 'the lease timer stops while the device sleeps',
    patchTabs: both(
      patch(LeaseGuard.prototype, 'extend', (extend) => (term) => extend({ ...term, endsAt: Infinity })),
      patch(LeaseGuard.prototype, 'compareClocks', () => NOTHING),
    ),
  },
  {
    name: 'lease-trusts-date',
    breaks: 'a lock has one holder',
    bug: 'a holder keeps its lock when its clocks diverge, so setting the date back hides a sleep',
    patchTabs: patch(LeaseGuard.prototype, 'compareClocks', () => NOTHING),
  },
  {
    name: 'lock-outlives-node',
    breaks: 'a lock has one holder',
    bug: 'a holder is not aborted when its node ends',
    patchTabs: patch(PageLockRequest.prototype, 'lose', (lose) => (reason) => {
      if (!reason.includes('node')) lose(reason);
    }),
  },
  {
    name: 'lock-requested-twice',
    breaks: 'every call settles',
    bug: 'a lock request during a restart reaches the new node twice, and waits for itself',
    patchTabs: patch(DataCalls.prototype, 'post', (post, calls) => (request) => {
      if (calls.node === null && request.type === 'lock') post({ ...request, id: -request.id });
      return post(request);
    }),
  },
  {
    name: 'denied-callback-again',
    breaks: 'errors are documented',
    bug: 'a request that got null is retried on the next node while its callback runs',
    patchTabs: patch(PageLockRequest.prototype, 'deny', (deny, request) => async () => {
      const result = await request.given.callback(null);
      Object.assign(request.given, { callback: () => result });
      deny();
    }),
  },
  {
    name: 'lock-needs-leader',
    breaks: 'a lock request waits',
    bug: 'a lock request rejects after five seconds without a leader',
    patchTabs: patch(
      OrderedCalls.prototype,
      'write',
      (write, { deps }) =>
        (call) =>
          write(Object.assign(call, { deadline: Math.min(dueAt(call.deadline), deps.clock.now() + 5000) })),
    ),
  },
  {
    name: 'lock-not-requeued',
    breaks: 'every call settles',
    bug: 'a lock request is forgotten when its lease ends',
    patchTabs: patch(ClusterLocks.prototype, 'onEvent', (onEvent) => (event) => {
      if (event.type !== 'interrupted') onEvent(event);
    }),
  },
  {
    name: 'plain-error-at-start',
    breaks: 'errors are documented',
    bug: 'a call throws a plain Error while the node restarts',
    patchTabs: patch(
      DataCalls.prototype,
      'call',
      (call, calls) =>
        (...given) =>
          calls.node === null ? Promise.reject(new Error('This node is still starting.')) : call(...given),
    ),
  },
  {
    name: 'lost-worker-is-failed',
    breaks: 'the outcome of a write is true',
    bug: 'a write in flight is reported as failed when its worker ends',
    patchTabs: patch(OperationCalls.prototype, 'call', (call) => async (...given) => {
      const result = await call(...given);
      return result.outcome === 'unknown' && result.code === 'not-running'
        ? { ...result, outcome: 'failed' }
        : result;
    }),
  },
  {
    name: 'ephemeral-overtaken',
    breaks: 'calls take effect in call order',
    bug: 'later calls overtake an ephemeral write',
    patchTabs: patch(DataCalls.prototype, 'write', (write) => async (instructions, ...rest) => {
      if (instructions.some(({ op }) => op === 'OWN')) await Promise.resolve();
      return write(instructions, ...rest);
    }),
  },
  {
    name: 'read-overtakes-write',
    breaks: 'calls take effect in call order',
    bug: 'a read does not wait for the earlier writes of its tab',
    patchTabs: patch(OrderedReads.prototype, 'beforeCommand', (respond) => () => respond(Infinity)),
  },
  {
    name: 'watch-shares-history',
    breaks: 'a watch gets every change once, in order',
    bug: 'large writes to other keys make a watch miss changes',
    patchTabs: patch(KeyValueMachine.prototype, 'apply', (apply, values) => (...given) => {
      const { listener, revision } = values;
      values.listener = listener instanceof Watches ? null : listener;
      const result = apply(...given);
      values.listener = listener;
      // The watches now take the transaction from the history, as they do after a snapshot.
      listener?.onRestored(revision);
      return result;
    }),
  },
  {
    name: 'watch-starts-over',
    breaks: 'a watch gets every change once, in order',
    bug: 'a watch delivers the initial state again on the next node',
    patchTabs: patch(
      Watch.prototype,
      'follow',
      (follow) => (channel, node) =>
        follow(channel, (scope, port, isResumed) =>
          node(isResumed ? { ...scope, from: 1 } : scope, port, isResumed),
        ),
    ),
  },
  {
    name: 'stand-in-beside-original',
    breaks: 'a member runs in one worker at a time',
    bug: 'a tab stands in for a member that is only silent, without taking its lock',
    patchTabs: both(
      patch(StandIns.prototype, 'setOwnStatus', (setOwnStatus) => (own, newestLog) => {
        const stored = own?.voting?.siblings?.stored ?? [];
        const closed = stored.filter((id) => id !== own?.memberId);
        setOwnStatus(
          own?.voting ? { ...own, voting: { ...own.voting, siblings: { stored, closed } } } : own,
          newestLog,
        );
      }),
      patch(WorkerMain.prototype, 'claim', (claim, worker) => (options) => {
        const platform = Reflect.get(worker, 'platform') as WorkerPlatform;
        if (options.isStandIn === true) platform.acquireLock = () => Promise.resolve(NOTHING);
        return claim(options);
      }),
    ),
  },
  {
    name: 'no-stand-in',
    breaks: 'calls succeed without faults',
    bug: 'no tab runs the members of closed tabs, so one browser can lose its quorum',
    patchTabs: patch(StandIns.prototype, 'setOwnStatus', () => NOTHING),
  },
  {
    name: 'goodbye-is-a-vote',
    breaks: 'a committed entry is stored by a majority',
    bug: 'a leader counts a voter that has announced its departure as storing every entry',
    patchTabs: patch(VotePlacer.prototype, 'review', (review, placer) => () => {
      const { raft, roster } = Reflect.get(placer, 'deps') as PlacerDeps;
      raft.rules.quorumIndex = (configuration, matchIndexOf) =>
        RULES.quorumIndex(configuration, (id) =>
          roster.closedForMs(id) === null ? matchIndexOf(id) : raft.log.lastIndex,
        );
      review();
    }),
  },
  {
    name: 'demotes-first',
    breaks: 'a fixed quorum keeps its voters',
    bug: 'a handover demotes the old voter before it promotes the new one',
    patchTabs: patch(VotePlacer.prototype, 'plan', (plan) => (leadership) => {
      const step = plan(leadership);
      const changes = step?.kind === 'change' ? step.changes.filter(({ kind }) => kind === 'demote') : [];
      return changes.length > 0 ? { kind: 'change', changes } : step;
    }),
  },
  {
    name: 'absent-keys-not-counted',
    breaks: 'each snapshot shows whole transactions',
    bug: 'a transaction has no condition for a key that it found absent',
    patchTabs: patch(SharedData.prototype, 'commit', (commit) => (instructions, ...rest) => {
      const kept = instructions.filter((each) => each.op !== 'ASSERT_REVISION' || each.revision > 0);
      return commit(kept, ...rest);
    }),
  },
  {
    name: 'elects-shorter-log',
    breaks: 'leader completeness',
    bug: 'the up-to-date check compares the two logs the wrong way round',
    patchTabs: patch(RULES, 'isUpToDate', (isUpToDate) => (candidate, own) => isUpToDate(own, candidate)),
  },
  {
    name: 'room-commits-in-hand-over',
    breaks: 'a committed entry is stored by a majority',
    bug: 'the sole voter of a room counts the new voters before its hand-over is durable (tabraft 0.3.0 to 0.7.0)',
    patchTabs: patch(RULES, 'mayCountReplicas', () => () => true),
    // The new voters must store an entry and answer before the old one has stored it.
    suits(seed) {
      const { diskMs, networkMs } = drawNetwork(seed, 3, false);
      return diskMs[1] >= 20 && networkMs[1] <= 8;
    },
  },
  {
    name: 'write-stays-open',
    breaks: 'everything comes back after the faults',
    bug: 'a write that overlaps another one is never counted as finished',
    patchTabs: patch(OpenWrites.prototype, 'begin', (begin, { isIdle }) => () => {
      const end = begin();
      return isIdle ? end : NOTHING;
    }),
  },
  ...ACTION_MUTANTS,
  ...MESH_MUTANTS,
];
