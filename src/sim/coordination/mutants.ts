import type { Reader } from '../../core/common/bytes.ts';
import type { LockRequest } from '../../core/kv/locks.ts';
import { decodeTransaction } from '../../core/kv/instruction.ts';
import { decodeReply, encodeEnvelope } from '../../core/session/envelope.ts';
import { resultOf } from '../../node/session/session.ts';
import type { AssembledParts } from '../common/assembled-parts.ts';
import type { Mutant } from '../common/mutant.ts';

/** Sends lock requests outside the node's session, so that a duplicate is applied again. */
function askWithoutSession({ node: { session, driver } }: AssembledParts): void {
  const command = session.command.bind(session);
  session.command = (bytes, timeoutMs, onResult) => {
    if (!decodeTransaction(bytes).some(({ op }) => op === 'LOCK')) {
      command(bytes, timeoutMs, onResult);
      return;
    }
    const plain = encodeEnvelope({ kind: 'plain', command: bytes });
    driver.request({ kind: 'command', command: plain, repeatable: true }, timeoutMs, (result) => {
      const reply = result.outcome === 'ok' ? decodeReply(result.value) : null;
      onResult(
        result.outcome === 'ok' && reply?.kind === 'done'
          ? resultOf(result.index, result.term, reply)
          : result,
      );
    });
  };
}

/** Frees all locks at the first command after an election, at the new leader alone. */
function freeLocksWhenElected({ node: { values, raft } }: AssembledParts): void {
  const apply = values.apply.bind(values);
  let ledTerm = 0;
  values.apply = (command, at) => {
    if (raft.role === 'leader' && raft.term !== ledTerm) {
      ledTerm = raft.term;
      values.locks.releaseAllOf([...values.locks.owners.owners()], at.revision);
    }
    return apply(command, at);
  };
}

function forgetHistoryWhenRestored({ node: { values } }: AssembledParts): void {
  const restoring = values.restoring.bind(values);
  const changesFrom = values.changesFrom.bind(values);
  let restoredAt = 0;
  values.restoring = (clusterVersion) => {
    const state = restoring(clusterVersion);
    const finish = (rest: Reader): void => {
      state.finish(rest);
      restoredAt = values.revision;
    };
    return { read: (reader) => state.read(reader), finish };
  };
  values.changesFrom = (revision) =>
    changesFrom(revision)?.filter((change) => change.revision > restoredAt) ?? null;
}

export const COORDINATION_MUTANTS: readonly Mutant[] = [
  {
    name: 'expires-by-own-clock',
    breaks: 'same entries, same state',
    bug: 'each node expires sessions by its own clock instead of log time',
    assembled: ({ process, node: { machine } }) => {
      const apply = machine.apply.bind(machine);
      machine.apply = (command, index, timeMs) =>
        apply(command, index, Math.max(timeMs, Math.floor(process.now())));
    },
  },
  {
    name: 'expires-by-writes',
    breaks: 'what a tab owns goes with it',
    bug: 'sessions expire only when a client writes',
    assembled: ({ node: { machine } }) => {
      Object.defineProperty(machine, 'nextEndMs', { get: () => null });
    },
  },
  {
    name: 'lock-outlives-session',
    breaks: 'what a tab owns goes with it',
    bug: 'a lock stays held after its holder’s session ends',
    assembled: ({ node: { values } }) => {
      values.locks.releaseAllOf = () => [];
    },
  },
  {
    name: 'locks-not-in-snapshot',
    breaks: 'a restored state is the same',
    bug: 'locks are missing from the snapshot, and are granted again',
    assembled: ({ node: { values } }) => {
      values.locks.snapshot = (writer) => writer.integer(0);
    },
  },
  {
    name: 'leader-frees-locks',
    breaks: 'deterministic state machine',
    bug: 'a new leader forgets the lock holders, and grants their locks again',
    assembled: freeLocksWhenElected,
  },
  {
    name: 'unlocks-any-holder',
    breaks: 'a lock has one holder',
    bug: 'a lock is freed by name, so a late release takes it from the next holder',
    assembled: ({ node: { values } }) => {
      const { locks } = values;
      const release = locks.release.bind(locks);
      locks.release = (name, id, revision) => release(name, locks.queueOf(name)[0]?.id ?? id, revision);
    },
  },
  {
    name: 'lock-queues-twice',
    breaks: 'what a tab owns goes with it',
    bug: 'a retried lock request is queued twice, and the duplicate is never released',
    lockRules: { isStray: () => false },
    assembled: askWithoutSession,
  },
  {
    name: 'given-up-lock-stays',
    breaks: 'what a tab owns goes with it',
    bug: 'a lock request that was aborted in flight acquires the lock and never releases it',
    lockRules: { isStray: () => false },
  },
  {
    name: 'token-of-session',
    breaks: 'tokens rise',
    bug: 'a lock’s fencing token identifies its holder instead of increasing',
    assembled: ({ node: { values } }) => {
      const queueOf = values.locks.queueOf.bind(values.locks);
      const withSession = (request: LockRequest): LockRequest =>
        request.token === null ? request : { ...request, token: request.owner };
      values.locks.queueOf = (name) => queueOf(name).map(withSession);
      values.locks.find = (name, id) => values.locks.queueOf(name).find((request) => request.id === id);
    },
  },
  {
    name: 'watch-skips-snapshot',
    breaks: 'a watch sees exactly the committed changes',
    bug: 'a watch skips the changes that its node gets in a snapshot',
    assembled: ({ subscriptions: { watches } }) => {
      watches.onRestored = () => undefined;
    },
  },
  {
    name: 'watch-forgets-history',
    breaks: 'a watch sees exactly the committed changes',
    bug: 'a watch that begins after a snapshot misses the changes before it',
    assembled: forgetHistoryWhenRestored,
  },
  {
    name: 'watch-tells-again',
    breaks: 'a watch sees exactly the committed changes',
    bug: 'a watch that resumes on a lagging node reports changes twice',
    assembled: ({ subscriptions: { watches }, node: { values } }) => {
      const add = watches.add.bind(watches);
      watches.add = ({ from, ...keys }, port) =>
        add(from === undefined ? keys : { ...keys, from: Math.min(from, values.revision + 1) }, port);
    },
  },
];
