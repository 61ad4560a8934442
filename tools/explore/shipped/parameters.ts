import type { RegisterRules } from '../../../src/core/abd/rules.ts';
import type { Rules } from '../../../src/core/raft/rules.ts';

type NamesOf<List> = { readonly [At in keyof List]: string };

/** The names of each rule's parameters. The compiler checks that none is missing. */
type ParametersOf<All> = {
  readonly [Name in keyof All]: All[Name] extends (...args: infer List) => unknown ? NamesOf<List> : never;
};

export const RAFT_PARAMETERS: ParametersOf<Rules> = {
  isUpToDate: ['candidate', 'own'],
  hasVoteToGive: ['votedFor', 'candidate'],
  countsVote: ['replyTerm', 'currentTerm'],
  recordVote: ['votes', 'vote'],
  isElected: ['configuration', 'votes'],
  staysCandidate: ['isVoter'],
  asksBeforeCampaign: [],
  hasRecentLeader: ['ticksSinceLeader', 'minElectionTimeoutTicks'],
  tellsOlderLeader: [],
  mayCommit: ['quorumIndex', 'termAtQuorumIndex', 'commitIndex', 'term'],
  ownMatchIndex: ['durableIndex', 'lastIndex'],
  quorumIndex: ['configuration', 'matchIndexOf'],
  commitIndexAfterAppend: ['commitIndex', 'leaderCommit', 'lastMatched'],
  commitIndexForFollower: ['commitIndex', 'matchIndex'],
  commitIndexAfterResponse: ['commitIndex', 'index', 'term', 'ownTerm'],
  offeredIndex: ['durableIndex', 'lastIndex'],
  isQuorumOfTwo: ['configuration', 'leader', 'follower'],
  storedByBoth: ['offeredIndex', 'durableIndex', 'lastIndex'],
  nextIndexAfterRejection: ['matchIndex', 'rejectedPrevIndex', 'lastPossibleAgreement'],
  durableBefore: ['message'],
  lastForObserver: ['lastIndex', 'commitIndex'],
  mayServeReads: ['termAtCommitIndex', 'term'],
  highestOffer: ['offeredIndex', 'storedIndex'],
  readIndex: ['commitIndex', 'offeredIndex'],
  isReadIndexVoid: ['readIndex', 'givenInTerm', 'commitIndex', 'term'],
  readsThatWait: ['rounds'],
  readsConfirmedByQuestion: ['rounds', 'asker'],
  whyUnreadable: ['command', 'clusterVersion'],
  firstEntry: [],
  allowedAbsenceTicks: ['usualTicks'],
  entryBeforeEviction: ['absent'],
  uncompressedLength: ['command'],
  isReadConfirmed: ['configuration', 'confirmed'],
  logTimeOfLeader: ['own', 'newestInLog'],
  isCertainlyUndone: ['isQueued', 'attempts'],
  staysPossible: ['operation'],
  electorates: ['configuration'],
  mayChangeConfiguration: ['termAtCommitIndex', 'term', 'configurationIndex', 'commitIndex'],
  isSoleVoter: ['voters', 'leader'],
  mayCountReplicas: ['isHandOverPending'],
  commonVersion: ['read'],
  termOfVersionOnlySnapshot: ['lastTerm'],
  leavesWhenRemoved: [],
};

export const ABD_PARAMETERS: ParametersOf<RegisterRules> = {
  quorum: ['replicas'],
  writesBack: ['holders', 'quorum'],
  awaits: ['sequence', 'type'],
  nextTag: ['known', 'writer', 'operation'],
  supersedes: ['stored', 'held'],
  serves: ['epoch', 'state'],
  sealedOnTransfer: ['sealed', 'ended'],
  transferQuorum: ['previous'],
  nameOfResponse: ['from', 'responses'],
  carriedOver: ['stored'],
  isUncertain: ['hasStored'],
};
