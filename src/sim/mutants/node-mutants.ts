/** Bugs in Raft, in the registers, in sessions and in storage. */

import { RULES, type Rules, type Vote } from '../../core/raft/rules.ts';
import { hearsQuorum } from '../../core/raft/replication.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { Reader, Writer } from '../../core/common/bytes.ts';
import { FIRST_CLUSTER_VERSION } from '../../core/common/cluster-version.ts';
import { crc32 } from '../../core/raft/checksum.ts';
import { SessionMachine } from '../../core/session/machine.ts';
import type { Restoring } from '../../core/session/restoring.ts';
import type { RaftLog } from '../../core/raft/log.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import { majorityOf } from '../../core/abd/epochs.ts';
import { REGISTER_RULES } from '../../core/abd/rules.ts';
import type { Disk } from '../../node/driver/disk.ts';
import { StoredChunks, type StoredChunk } from '../../node/storage/chunks.ts';
import type { Storage } from '../../node/storage/storage.ts';
import type { LogFile } from '../../node/storage/wal/file.ts';
import type { LogFiles } from '../../node/storage/wal/log.ts';
import type { Mutant } from '../common/mutant.ts';

const isGranted = ({ granted }: Vote): boolean => granted;

/** The explorer prepares a node before each turn, but a log must be patched only once. */
const PATCHED_LOGS = new WeakSet<RaftLog>();

/** Restores the entries after a conflict as soon as the conflicting entry is overwritten. They take its term. */
function keepTail(raft: Raft): void {
  const { log } = raft;
  if (PATCHED_LOGS.has(log)) return;
  PATCHED_LOGS.add(log);
  const truncateFrom = log.truncateFrom.bind(log);
  const append = log.append.bind(log);
  let tail: LogEntry[] = [];
  log.truncateFrom = (index) => {
    tail = log.range(index + 1, log.lastIndex);
    truncateFrom(index);
  };
  log.append = (entry) => {
    append(entry);
    for (const old of tail.splice(0))
      if (old.index === log.lastIndex + 1) append({ ...old, term: entry.term });
  };
}

/** Reports a write as durable once the term is, and writes the vote later. */
function splitVote(storage: Storage): Storage {
  return {
    load: () => storage.load(),
    loadRegisters: () => storage.loadRegisters(),
    close: () => storage.close(),
    write: async (batch) => {
      const { hardState } = batch;
      if (hardState === null) return storage.write(batch);
      await storage.write({ ...batch, hardState: { ...hardState, votedFor: null } });
      const nothing = { snapshot: null, compactTo: null, truncateFrom: null, entries: [] };
      // Write the vote in the background. Only the next batch waits for it.
      void storage.write({ ...nothing, hardState }).catch(() => undefined);
    },
  };
}

/** A broken group commit. When a write completes, it also reports the writes that arrived meanwhile as durable. */
function reportWaiting(disk: Disk): void {
  const write = disk.write.bind(disk);
  let waiting: (() => void)[] = [];
  disk.write = (batch, onDurable) => {
    waiting.push(onDurable);
    write(batch, () => {
      const told = waiting;
      waiting = [];
      for (const tell of told) tell();
    });
  };
}

/** Gives snapshots the server's current term. */
function stampWithOwnTerm(raft: Raft): void {
  let inFlight = raft.snapshots.inFlight;
  Object.defineProperty(raft.snapshots, 'inFlight', {
    get: () => inFlight,
    set: (value: typeof inFlight) => {
      inFlight = value && { ...value, term: raft.term };
    },
  });
}

/** Confirms an observer's reads by its own commit index, without a request to its parent. */
function readAsObserver(raft: Raft): void {
  const { reads } = raft;
  let { inFlight } = reads;
  Object.defineProperty(reads, 'inFlight', {
    get: () => inFlight,
    set: (batch: typeof inFlight) => {
      const isOwn = batch !== null && raft.observers.parent !== null;
      inFlight = isOwn ? null : batch;
      if (isOwn)
        reads.confirmed.push({ readIndex: raft.commitIndex, term: raft.term, requests: batch.requests });
    },
  });
}

/** Skips emptying the old log file once the new file's header is written. */
function keepReplacedLog(files: LogFiles): LogFiles {
  let hasNewHead = false;
  const kept = (file: LogFile): LogFile => ({
    read: (buffer, options) => file.read(buffer, options),
    write: (buffer, options) => {
      hasNewHead = options?.at === 0;
      return file.write(buffer, options);
    },
    truncate: (size) => {
      if (!hasNewHead) file.truncate(size);
    },
    getSize: () => file.getSize(),
    flush: () => file.flush(),
    close: () => file.close(),
  });
  return [kept(files[0]), kept(files[1])];
}

class AppliesAcrossGaps extends SessionMachine {
  protected override isEarly(): boolean {
    return false;
  }

  protected override isOvertaken(): boolean {
    return false;
  }
}

class AppliesLateCommands extends SessionMachine {
  protected override isOvertaken(): boolean {
    return false;
  }
}

class ForgetfulSessions extends SessionMachine {
  protected override recall(): undefined {
    return undefined;
  }
}

class SessionsWithoutSnapshot extends SessionMachine {
  protected override writeSessions(writer: Writer): void {
    writer.integer(0);
  }

  protected override readSessions(reader: Reader): () => void {
    reader.integer();
    return () => undefined;
  }
}

class PartlyRestored extends SessionMachine {
  override restoring(): Restoring {
    const restoring = super.restoring();
    const finish = (): void => {
      const { newest } = this;
      restoring.finish();
      this.newest = newest;
    };
    return { add: (chunk) => restoring.add(chunk), finish };
  }
}

class ForgetfulOfVersion extends SessionMachine {
  override restoring(): Restoring {
    const restoring = super.restoring();
    const finish = (): void => {
      restoring.finish();
      this.at.clusterVersion = FIRST_CLUSTER_VERSION;
    };
    return { add: (chunk) => restoring.add(chunk), finish };
  }
}

/** Encodes each snapshot chunk from the current state, instead of the state when the snapshot began. */
class ChangesInFlight extends SessionMachine {
  override *capture(chunkBytes: number): ReturnType<SessionMachine['capture']> {
    for (let at = 0; ; at += 1) {
      const chunk = [...super.capture(chunkBytes)][at];
      if (chunk === undefined) return;
      yield chunk;
    }
  }
}

/** Gives the chunks of each snapshot the same keys. */
class ReusedKeys extends StoredChunks {
  #newest = 0;

  override newId(): number {
    this.#newest += 1;
    return this.#newest;
  }

  override replaced(...snapshot: Parameters<StoredChunks['replaced']>): void {
    super.replaced(...snapshot);
    this.#newest = 0;
  }
}

/** Removes all chunks of the former snapshot, including those that the new one shares. */
class RemovesShared extends StoredChunks {
  readonly #shared = new Set<number>();

  override withDigest(digest: string): StoredChunk | null {
    const found = super.withDigest(digest);
    if (found !== null) this.#shared.add(found.id);
    return found;
  }

  override obsolete(...snapshot: Parameters<StoredChunks['obsolete']>): number[] {
    const removed = [...super.obsolete(...snapshot), ...this.#shared];
    this.#shared.clear();
    return removed;
  }
}

/** Reports a chunk as durable too early. */
function stageLater(storage: Storage): Storage {
  const { staging } = storage;
  if (staging === undefined) return storage;
  return {
    load: () => storage.load(),
    loadRegisters: () => storage.loadRegisters(),
    close: () => storage.close(),
    write: (batch) => storage.write(batch),
    staging: {
      read: (...range) => staging.read(...range),
      stage: async (index, offset, chunk, isNeeded) => {
        void staging.stage(index, offset, chunk, isNeeded);
        return Promise.resolve(crc32(chunk));
      },
    },
  };
}

/** Enables commit offers to all voters, which some bugs need but low-numbered seeds leave off. */
function offerToAll({ options }: Raft): void {
  Object.assign(options, { offersToAll: true });
}

/** Keeps its state in the node, because the explorer copies nodes but not their rules. */
function readOnlyWritersOffers(raft: () => Raft & { offeredToWriters?: number }): Partial<Rules> {
  const toWriters = (): number => raft().offeredToWriters ?? 0;
  return {
    durableBefore: (message) => {
      if (message.type === 'commitOffer' && message.placements.length > 0)
        raft().offeredToWriters = Math.max(toWriters(), message.storedIndex);
      return RULES.durableBefore(message);
    },
    readIndex: (commitIndex, offeredIndex) =>
      RULES.readIndex(commitIndex, Math.min(offeredIndex, toWriters())),
  };
}

function commitReadIndex(raft: () => Raft): Partial<Rules> {
  return {
    isReadIndexVoid: (readIndex, givenInTerm, commitIndex, term) => {
      if (readIndex > commitIndex && raft().log.termAt(readIndex) === term) raft().commitIndex = readIndex;
      return RULES.isReadIndexVoid(readIndex, givenInTerm, commitIndex, term);
    },
  };
}

export const NODE_MUTANTS: readonly Mutant[] = [
  {
    name: 'commit-older-term',
    breaks: 'commits its own term',
    bug: 'commits an entry of an older term by counting replicas (Figure 8; PySyncObj)',
    rules: () => ({ mayCommit: (reached, _term, commitIndex) => reached > commitIndex }),
  },
  {
    name: 'vote-before-durable',
    breaks: 'a vote is durable',
    bug: 'answers a vote before it is durable (raft.tla PR)',
    rules: () => ({
      durableBefore: (message) =>
        message.type === 'voteResponse' ? 'nothing' : RULES.durableBefore(message),
    }),
  },
  {
    name: 'term-and-vote-apart',
    breaks: 'a vote is durable',
    bug: 'persists term and vote in two separate writes (hashicorp/raft)',
    storage: splitVote,
  },
  {
    name: 'forgets-vote',
    breaks: 'one vote a term',
    bug: 'forgets an earlier vote of the same term (akka-raft)',
    rules: (raft) => ({ hasVoteToGive: (votedFor) => votedFor !== raft().id }),
  },
  {
    name: 'counts-stale-vote',
    breaks: 'leader completeness',
    bug: 'counts a vote reply from a stale term (little-raft)',
    rules: () => ({ countsVote: () => true }),
  },
  {
    name: 'counts-vote-twice',
    breaks: 'election safety',
    bug: 'counts a duplicated vote twice',
    rules: (raft) => ({
      recordVote: (votes, vote) => [...votes, vote],
      isElected: (configuration, votes) =>
        RULES.electorates(configuration).every(
          (ids) =>
            votes.filter((vote) => isGranted(vote) && ids.includes(vote.voter)).length > ids.length / 2,
        ) && raft().role !== 'leader',
    }),
  },
  {
    name: 'leader-votes-again',
    breaks: 'one vote a term',
    bug: 'a leader grants a vote in its own term (daos-stack/raft)',
    rules: (raft) => ({
      hasVoteToGive: (votedFor, candidate) =>
        raft().role === 'leader' || RULES.hasVoteToGive(votedFor, candidate),
      // Also bypass §5.4.1, which would hide the bug: a rival in the same term always lacks the leader's no-op entry.
      isUpToDate: (candidate, own) => raft().role === 'leader' || RULES.isUpToDate(candidate, own),
    }),
  },
  {
    name: 'length-before-term',
    breaks: 'leader completeness',
    bug: 'compares log length before last term in the up-to-date check (openraft)',
    rules: () => ({
      isUpToDate: (candidate, own) =>
        candidate.lastIndex > own.lastIndex ||
        (candidate.lastIndex === own.lastIndex && candidate.lastTerm >= own.lastTerm),
    }),
  },
  {
    name: 'keeps-tail',
    breaks: 'log matching',
    bug: 'overwrites a conflicting entry but keeps the tail after it (mofa)',
    prepare: keepTail,
  },
  {
    name: 'commit-index-assigned',
    breaks: 'monotonic commit index',
    bug: 'assigns the commit index instead of taking the maximum (PySyncObj)',
    rules: () => ({ commitIndexAfterAppend: (_own, leader, matched) => Math.min(leader, matched) }),
  },
  {
    name: 'next-below-match',
    breaks: 'no node stops by itself',
    bug: 'lets next index fall to or below match index (PySyncObj)',
    rules: () => ({
      nextIndexAfterRejection: (_match, rejected, agreement) =>
        Math.max(1, Math.min(rejected, agreement + 1)),
    }),
  },
  {
    name: 'ack-before-durable',
    breaks: 'acknowledged is durable',
    bug: 'a follower acknowledges entries before they are durable (yugabyte)',
    rules: () => ({ durableBefore: () => 'term' }),
  },
  {
    name: 'own-write-not-awaited',
    breaks: 'committed is durable on a majority',
    bug: 'a leader counts itself before its own write is durable (etcd)',
    rules: () => ({ ownMatchIndex: (_durable, last) => last }),
  },
  {
    name: 'offers-before-durable',
    breaks: 'committed is durable on a majority',
    bug: 'a leader offers entries that it has sent, but has not stored yet',
    rules: () => ({ offeredIndex: (_durable, last) => last }),
  },
  {
    name: 'offer-without-own-write',
    breaks: 'committed is durable on a majority',
    bug: 'a follower commits an offer before its own write is durable',
    rules: () => ({ storedByBoth: (offered, _durable, last) => Math.min(offered, last) }),
  },
  {
    name: 'offers-to-anybody',
    breaks: 'committed is durable on a majority',
    bug: 'a leader makes an offer to a learner, or to one of five voters',
    rules: () => ({ isQuorumOfTwo: () => true }),
  },
  {
    name: 'read-ignores-offers',
    breaks: 'reads are not stale',
    bug: 'a read index omits entries that a follower has committed through an offer',
    rules: () => ({ readIndex: (commitIndex) => commitIndex }),
  },
  {
    name: 'read-ignores-voters',
    profile: 'room',
    breaks: 'reads are not stale',
    bug: 'a read index includes only the offers to writers',
    prepare: offerToAll,
    rules: readOnlyWritersOffers,
  },
  {
    name: 'read-index-commits',
    profile: 'room',
    breaks: 'committed is durable on a majority',
    bug: 'a voter treats its read index as committed, although it is only offered',
    prepare: offerToAll,
    rules: commitReadIndex,
  },
  {
    name: 'read-outlives-offer',
    profile: 'room',
    breaks: 'reads wait for no lost entry',
    bug: 'a read keeps waiting for an offered entry after the offer’s term has ended',
    prepare: offerToAll,
    rules: () => ({ isReadIndexVoid: () => false }),
  },
  {
    name: 'reports-waiting-writes',
    breaks: 'own log is durable',
    bug: 'group commit: queued writes are reported as durable when the write in flight completes',
    disk: reportWaiting,
  },
  {
    name: 'early-read-index',
    breaks: 'reads are not stale',
    bug: 'serves ReadIndex before an entry of the current term is committed (etcd)',
    rules: () => ({ mayServeReads: () => true }),
  },
  {
    name: 'read-without-quorum',
    breaks: 'reads are not stale',
    bug: 'serves a linearizable read without a quorum round (d-engine)',
    rules: () => ({ isReadConfirmed: () => true }),
  },
  {
    name: 'lease-read',
    breaks: 'reads are not stale',
    bug: 'serves a lease read after a pause (etcd)',
    rules: (raft) => ({
      isReadConfirmed: () => {
        const { leadership } = raft();
        return leadership !== null && hearsQuorum(raft(), leadership);
      },
    }),
  },
  {
    name: 'change-before-own-commit',
    breaks: 'no change before an own commit',
    bug: 'starts a configuration change before an entry of its term is committed (erratum of 2015)',
    rules: () => ({
      mayChangeConfiguration: (_committed, _term, index, commitIndex) => index <= commitIndex,
    }),
  },
  {
    // This bug needs a partition while two voters are being replaced.
    name: 'half-a-joint-quorum',
    breaks: 'committed is durable on a majority',
    bug: 'counts only one half of a joint quorum (openraft)',
    rules: () => ({ electorates: (configuration) => RULES.electorates(configuration).slice(0, 1) }),
  },
  {
    name: 'pre-vote-deadlock',
    breaks: 'liveness',
    bug: 'pre-vote and check-quorum deadlock: an older leader is never told of the newer term (etcd)',
    rules: () => ({ tellsOlderLeader: () => false }),
  },
  {
    name: 'raises-terms',
    breaks: 'stable terms',
    bug: 'a removed or asymmetrically partitioned node raises the term forever (hashicorp)',
    rules: () => ({ asksBeforeCampaign: () => false, hasRecentLeader: () => false }),
  },
  {
    name: 'removed-leader-leads',
    breaks: 'a removed leader steps down',
    bug: 'a removed leader keeps sending heartbeats (etcd)',
    rules: () => ({ leavesWhenRemoved: () => false }),
  },
  {
    name: 'applies-twice',
    breaks: 'linearizability',
    bug: 'a retried request is applied twice (dissertation §6.3)',
    machine: (inner) => new ForgetfulSessions(inner),
  },
  {
    name: 'retry-is-overtaken',
    breaks: 'commands take effect in call order',
    bug: 'a command takes effect before an earlier, lost or delayed command from the same node',
    machine: (inner) => new AppliesAcrossGaps(inner),
  },
  {
    name: 'unknown-comes-late',
    breaks: 'commands take effect in call order',
    bug: 'a command that timed out takes effect after a later one from the same node',
    machine: (inner) => new AppliesLateCommands(inner),
  },
  {
    name: 'sessions-not-in-snapshot',
    breaks: 'deterministic state machine',
    bug: 'sessions are missing from the snapshot (dissertation §6.3)',
    machine: (inner) => new SessionsWithoutSnapshot(inner),
  },
  {
    name: 'keeps-old-field',
    breaks: 'same entries, same state',
    bug: 'a state machine that is restored from a snapshot keeps a part of its old state',
    machine: (inner) => new PartlyRestored(inner),
  },
  {
    name: 'snapshot-of-own-term',
    breaks: 'a snapshot has the term of its last entry',
    bug: 'a snapshot has the term of the server, not of its last entry',
    prepare: stampWithOwnTerm,
  },
  {
    name: 'keeps-replaced-log',
    breaks: 'contract of the store',
    bug: 'an OPFS log leaves the old file unchanged when it is rewritten',
    files: keepReplacedLog,
  },
  {
    name: 'changes-under-way',
    breaks: 'deterministic state machine',
    bug: 'a snapshot includes changes that were applied while its chunks were being captured',
    machine: (inner) => new ChangesInFlight(inner),
  },
  {
    name: 'piece-of-another-snapshot',
    breaks: 'contract of the store',
    bug: 'a new snapshot overwrites the current snapshot’s chunks',
    pieces: () => new ReusedKeys(),
  },
  {
    name: 'loses-piece',
    breaks: 'contract of the store',
    bug: 'a chunk shared by two snapshots is deleted with the older one',
    pieces: () => new RemovesShared(),
  },
  {
    name: 'piece-not-awaited',
    breaks: 'contract of the store',
    bug: 'a write refers to snapshot chunks that are not durable yet',
    storage: stageLater,
  },
  {
    name: 'timeout-is-failure',
    breaks: 'what failed never happens',
    bug: 'a timeout is reported as a definite failure (hashicorp)',
    rules: () => ({ isCertainlyUndone: () => true }),
  },
  {
    name: 'refused-is-failed',
    breaks: 'what failed never happens',
    bug: 'a command that a leader rejects is reported as failed, but a duplicate is applied later',
    rules: () => ({ staysPossible: () => false }),
  },
  {
    name: 'own-log-time',
    breaks: 'log time passes no faster than a clock',
    bug: 'a re-elected leader continues from its own log time, so sessions expire too early',
    rules: () => ({ logTimeOfLeader: (own, newestInLog) => Math.max(own, newestInLog) }),
  },
  {
    name: 'two-changes-at-once',
    breaks: 'one change at a time',
    bug: 'a configuration change starts before the previous one is committed (dissertation §4.1)',
    rules: () => ({ mayChangeConfiguration: (termAtCommitIndex, term) => termAtCommitIndex === term }),
  },
  {
    name: 'read-joins-round',
    breaks: 'reads are not stale',
    bug: 'a read is confirmed by responses that predate it (dissertation §6.4)',
    rules: () => ({
      readsThatWait: ({ confirmedRound, readRound, roundReads, waitingReads }) =>
        confirmedRound < readRound ? roundReads : waitingReads,
    }),
  },
  {
    name: 'question-confirms-all',
    breaks: 'reads are not stale',
    bug: 'a server’s read request also confirms other reads that arrived after it was sent',
    rules: () => ({
      readsConfirmedByQuestion: ({ waitingReads, roundReads }) => [
        ...waitingReads.keys(),
        ...roundReads.keys(),
      ],
    }),
  },
  {
    name: 'read-counts-learners',
    breaks: 'reads are not stale',
    bug: 'learners count toward the quorum that confirms leadership',
    rules: () => ({
      isReadConfirmed: ({ members }, has) =>
        members.filter(({ id }) => has(id)).length * 2 >
        members.filter(({ kind }) => kind === 'voter').length,
    }),
  },
  {
    name: 'observer-gets-uncommitted',
    breaks: 'observers have committed entries only',
    bug: 'a parent sends its observers entries that are not committed',
    rules: () => ({ lastForObserver: (lastIndex) => lastIndex }),
  },
  {
    name: 'observer-reads-alone',
    breaks: 'reads are not stale',
    bug: 'an observer answers a linearizable read without asking its parent',
    prepare: readAsObserver,
  },
  {
    name: 'level-too-early',
    breaks: 'the level rises once every member reads it',
    bug: 'a leader raises the cluster version as soon as one member supports it',
    rules: () => ({ commonVersion: (read) => Math.max(...read) }),
  },
  {
    name: 'forgets-level',
    breaks: 'same entries, same state',
    bug: 'a node that starts from a snapshot forgets the cluster version',
    machine: (inner) => new ForgetfulOfVersion(inner),
  },
  {
    name: 'commit-during-hand-over',
    profile: 'room',
    breaks: 'committed is durable on a majority',
    bug: 'a sole voter counts the new voters before its hand-over is durable (tabraft 0.3.0 to 0.7.0)',
    rules: () => ({ mayCountReplicas: () => true }),
  },
  {
    name: 'demoted-leader-hands-over',
    needsExplorer: true,
    profile: 'room',
    breaks: 'committed is durable on a majority',
    bug: 'a demoted candidate that wins its election acts as the sole voter (tabraft 0.3.0 to 0.7.0)',
    rules: () => ({ staysCandidate: () => true, isSoleVoter: (voters) => voters.length === 1 }),
  },
  {
    name: 'version-snapshot-commits',
    profile: 'lab',
    breaks: 'committed is durable on a majority',
    bug: 'a version-only snapshot commits the leader’s last entry (tabraft 0.1.0 to 0.7.0)',
    rules: () => ({ termOfVersionOnlySnapshot: (lastTerm) => lastTerm }),
  },
  {
    name: 'offered-index-falls',
    profile: 'room',
    breaks: 'reads are not stale',
    bug: 'a read index includes the latest offer instead of the highest one',
    rules: () => ({ highestOffer: (_highest, latest) => latest }),
  },
  {
    name: 'abd-no-write-back',
    breaks: 'linearizability',
    bug: 'a read does not write back a value that only a minority stores',
    registerRules: { writesBack: () => false },
  },
  {
    name: 'abd-volatile-replica',
    breaks: 'an acknowledged write is durable on a majority',
    bug: 'a replica acknowledges a write before it is durable',
    registerRules: { awaits: () => 0 },
  },
  {
    name: 'abd-no-query-phase',
    breaks: 'linearizability',
    bug: 'a write picks its tag without querying the replicas (the Python system: a local counter)',
    registerRules: {
      nextTag: (_, writer, operation) => ({ counter: operation % 1000, writer, operation }),
    },
  },
  {
    name: 'abd-no-tie-break',
    breaks: 'an acknowledged write is durable on a majority',
    bug: 'two writers that pick the same counter are not told apart (the Python system)',
    registerRules: { supersedes: (stored, held) => stored.counter > held.counter },
  },
  {
    name: 'abd-one-reply',
    breaks: 'an acknowledged write is durable on a majority',
    bug: 'the first reply counts as a quorum',
    registerRules: { quorum: () => 1 },
  },
  {
    name: 'abd-counts-copies',
    breaks: 'an acknowledged write is durable on a majority',
    bug: 'a duplicated reply is counted twice',
    registerRules: { nameOfResponse: (from, responses) => `${from} ${responses}` },
  },
  {
    name: 'abd-overwrites',
    breaks: 'an acknowledged write is durable on a majority',
    bug: 'a replica stores every value that it receives, even one with an older tag',
    registerRules: { supersedes: () => true },
  },
  {
    name: 'abd-any-epoch',
    breaks: 'linearizability',
    bug: 'a replica answers in epochs that have ended, or for which it is not ready',
    registerRules: { serves: () => true },
  },
  {
    name: 'abd-unsealed-transfer',
    breaks: 'what is handed over is durable',
    bug: 'a replica keeps storing writes in an epoch that it has handed over',
    registerRules: { sealedOnTransfer: (sealed) => sealed },
  },
  {
    name: 'abd-early-handover',
    breaks: 'what is handed over is durable',
    bug: 'a replica hands over before its seal on the old epoch is durable',
    registerRules: {
      awaits: (sequence, type) => (type === 'registerTransferResponse' ? 0 : sequence),
    },
  },
  {
    name: 'abd-transfer-from-one',
    breaks: 'linearizability',
    bug: 'a new replica takes over from one of the old ones, not from a majority',
    registerRules: { transferQuorum: () => 1 },
  },
  {
    name: 'abd-majority-hands-over',
    breaks: 'liveness',
    bug: 'a majority of the old replicas must hand over, so neither of two can continue without the other',
    registerRules: { transferQuorum: majorityOf },
  },
  {
    name: 'abd-no-transfer',
    breaks: 'linearizability',
    bug: 'a new replica copies no registers from the old ones',
    registerRules: { transferQuorum: () => 0 },
  },
  {
    name: 'abd-new-tag',
    breaks: 'linearizability',
    bug: 'a write that continues in a new epoch gets a new tag, and is seen twice',
    registerRules: { carriedOver: () => null },
  },
  {
    name: 'abd-timeout-is-failure',
    breaks: 'linearizability',
    bug: 'a write that may have been stored is reported as failed',
    registerRules: { isUncertain: () => false },
  },
  {
    name: 'abd-amnesia',
    breaks: 'linearizability',
    bug: 'a restarted replica continues as if it had never stored anything',
    storedRegisters: ({ state }) => ({ state, registers: [] }),
  },
  {
    name: 'abd-reused-tags',
    breaks: 'linearizability',
    bug: 'a restarted writer reuses a tag, because tags omit the operation and the incarnation',
    registerRules: {
      nextTag: (known, writer) => ({ ...REGISTER_RULES.nextTag(known, writer, 0), operation: 0 }),
    },
  },
];
