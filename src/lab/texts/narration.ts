// What the stage says about the cluster and its messages, and the controls for playing them back.

import type { MessageType } from '../../core/message.ts';
import type { Decision, Exchange, Damage, Lead, Outlook, SilentMajority } from '../model/findings.ts';
import type { Algorithm } from '../model/api.ts';

// Playback bar

export const playback = 'Playback controls';
export const live = 'Live';
export const freeze = 'Freeze';
export const play = 'Play';
export const stepBackLabel = '‹ step';
export const stepBack = 'Step back';
export const forward = 'step ›';
export const stepForward = 'Step forward';
export const replay = 'Replay election';
export const speed = 'Speed';
export const fullSpeed = 'full speed';
export const moment = 'Playback position';
/** Shown instead of a time while the view is live. */
export const now = 'live';
export const someMember = 'a member';

// Message panel

export const message = 'Message';
export const none = 'No messages are in flight.';
export const deliver = 'Deliver';
export const drop = 'Drop';
export const delay = 'Delay 1 s';
export const dropNext = 'Drop future messages';
export const delayNext = 'Delay future messages';
export const arrived = 'Delivered.';
export const unanswered = 'Delivered, with no response yet.';

export const ends = {
  arrives: 'Not delivered yet.',
  dropped: 'Dropped by a fault rule.',
  held: 'Held by a fault rule.',
};

/** What each message is for. */
export const about: Readonly<Record<MessageType, string>> = {
  preVoteRequest: 'asks whether the receiver would grant a vote, without changing any node’s term.',
  preVoteResponse: 'says whether the sender would vote for the receiver.',
  voteRequest: 'requests a vote (RequestVote in the paper).',
  voteResponse: 'grants or denies a vote.',
  appendRequest: 'carries the entries after prevIndex, and the commit index (AppendEntries in the paper).',
  appendResponse: 'says whether the follower’s log matches the leader’s.',
  heartbeat: 'tells a follower that the leader is alive, and carries the commit index.',
  heartbeatResponse: 'tells the leader the sender’s term.',
  snapshotRequest: 'carries a snapshot chunk to replace compacted entries (InstallSnapshot in the paper).',
  snapshotResponse: 'requests the next snapshot chunk.',
  forwardRequest: 'forwards a client request to the leader.',
  forwardResponse: 'returns the leader’s response to a forwarded request.',
  commitOffer: 'says that the leader has stored these entries, so that the follower can commit them.',
  readIndexRequest: 'asks the leader which entry must be applied before a read.',
  readIndexResponse: 'returns the index that must be applied before the read.',
  timeoutNow: 'tells the receiver to start an election immediately.',
  joinRequest: 'asks to become a member.',
  removedNotice: 'tells the receiver that it is no longer a member.',
  registerQuery: 'asks a replica for its value and tag (phase 1).',
  registerQueryResponse: 'returns the replica’s value and tag (phase 1).',
  registerStore: 'asks a replica to store a value, unless it has a higher tag (phase 2).',
  registerStoreResponse: 'confirms that the replica has this tag on disk, or a higher one (phase 2).',
  registerTransferRequest: 'asks a former replica for its registers.',
  registerTransferResponse: 'transfers registers to a new replica.',
  custom: 'is a message of your algorithm.',
  ping: 'measures the round-trip time.',
  pong: 'answers a ping.',
};

export function title(type: string, from: string, to: string): string {
  return `${type} from ${from} to ${to}`;
}

export function another(inFlight: number): string {
  return `Another (${inFlight} in flight)`;
}

export function ofNext(deed: string, type: string, from: string, to: string): string {
  return `${deed}: ${title(type, from, to)}`;
}

export function arrivesIn(ms: number): string {
  return `It arrives in ${ms} ms.`;
}

/** Explains how `node` responded to a request from `asker`. */
export function decision(
  decided: Decision,
  { message: type, facts }: Exchange['request'],
  asker: string,
  node: string,
): string {
  const term = String(facts['term']);
  const isPreVote = type === 'preVoteRequest';
  switch (decided.kind) {
    case 'refused':
      return `Rejected by ${node}: ${decided.reason}.`;
    case 'older-term':
      return `Rejected: ${node} is already in term ${decided.term}, so ${asker}’s term is stale.`;
    case 'granted': {
      if (!decided.isByRules) return `Granted by ${node}.`;
      const free = isPreVote
        ? 'has not heard from a leader'
        : `has not voted for anyone else in term ${term}`;
      return `Granted: ${node} ${free}, and ${asker}’s log is at least as up to date as its own.`;
    }
    case 'voted':
      return `Denied: ${node} already voted for ${decided.votedFor} in term ${term}.`;
    case 'newer-log':
      return (
        `Denied: ${node}’s log is more up to date. It ends with entry ${decided.lastIndex} from term ` +
        `${decided.lastTerm}, while ${asker}’s ends with entry ${String(facts['lastIndex'])} from term ` +
        `${String(facts['lastTerm'])}.`
      );
    case 'has-leader':
      return `Denied: ${node} is the leader, or has recently heard from one.`;
    case 'denied':
      return `Denied by ${node}.`;
    case 'stored':
      return (
        `Accepted: ${node} has entry ${String(facts['prevIndex'])} from term ${String(facts['prevTerm'])}, ` +
        `so its log now matches up to entry ${decided.matchIndex}.`
      );
    case 'no-match':
      return (
        `Rejected: ${node} has no entry ${String(facts['prevIndex'])} from term ` +
        `${String(facts['prevTerm'])}, so ${asker} will retry from an earlier index.`
      );
    case 'follows':
      return `Accepted: ${node} has seen no term higher than ${term}. It follows ${asker} and resets its election timer.`;
  }
}

// Highlighted names

/** The things that a sentence mentions, which the diagram highlights. */
export interface Named {
  readonly members: readonly string[];
  readonly indexes: readonly number[];
  readonly terms: readonly number[];
  /** The labels of the mentioned writes, such as `x=1`. */
  readonly writes: readonly string[];
  readonly isClient: boolean;
  /** The first algorithm mentioned. */
  readonly algorithm: Algorithm | null;
}

/**
 * Finds the items that a sentence mentions. A sentence must not begin with the article "A", which would be mistaken for
 * the member of that name.
 */
export function namedIn(sentence: string, members: readonly string[]): Named {
  const words = sentence.split(/[^\p{L}\p{N}_=-]+/u);
  const numbers = (pattern: RegExp): number[] =>
    [...sentence.matchAll(pattern)].flatMap(([found]) => found.match(/\d+/g) ?? []).map(Number);
  const algorithm = words.find((word) => word === 'Raft' || word === 'ABD');
  return {
    members: members.filter((name) => words.includes(name)),
    indexes: numbers(/\b(?:entry|index) \d+|\bentries \d+(?:(?:, | and | to )\d+)*/gi),
    terms: numbers(/\bterm \d+/gi),
    writes: words.filter((word) => word.includes('=')),
    isClient: /\bclient\b/i.test(sentence),
    algorithm: algorithm === undefined ? null : algorithm === 'ABD' ? 'abd' : 'raft',
  };
}

// Show player

export const whatHappens = 'What happens';
export const back = 'Back';
export const next = 'Next';
export const pause = 'Pause';
export const again = 'Play again';

/** The labels of messages in flight. Each must fit on a link. */

export const asksForVote = 'vote for me?';
export const grants = 'yes';
export const denies = 'no';
export const heartbeat = 'heartbeat';
export const query = 'query';
export const store = 'store';
export const stored = 'stored';
export const ok = 'ok';
export const slowMotion = 'slow motion';

/** Labels a read request from the client. */
export function asksFor(key: string): string {
  return `${key}?`;
}

// Summary

export const starting = 'Starting…';
export const looksForCluster = 'Looking for the cluster.';
export const replayingWrite = 'Replaying a write in slow motion.';
export const unobserved = 'This tab did not observe that moment.';
export const whyUnobserved = 'It was hidden or suspended.';
export const healAll = 'Heal all';
export const reloadAll = 'Reload all tabs';
export const allAreBack = 'All members recovered their data.';

const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];
/** The maximum numbers of names and fault kinds in the summary sentence. */
const MAX_NAMES = 3;
const MAX_KINDS = 2;

/** Describes the current faults. Returns an empty string if there are none. */
export function damage({ crashed, paused, silent, cutOff, links }: Damage): string {
  const kinds = [
    sayOf(crashed, 'has crashed', 'have crashed'),
    sayOf(silent, 'is offline', 'are offline'),
    sayOf(paused, 'is paused', 'are paused'),
    sayOf(cutOff, 'is cut off', 'are cut off'),
    aboutLinks(links),
  ];
  return kinds
    .filter((said) => said !== '')
    .slice(0, MAX_KINDS)
    .join(' ');
}

export function lead(who: Lead): string {
  switch (who.kind) {
    case 'alone':
      return `${who.name} is the only member.`;
    case 'stranded':
      return `Leader ${who.name} has no quorum.`;
    case 'leaders':
      return sayOf(who.names, 'is the leader', 'claim leadership');
    case 'candidates':
      return sayOf(who.names, 'is requesting votes', 'are requesting votes');
    case 'nobody':
      return 'There is no leader.';
    case 'not-needed':
      return 'ABD needs no leader.';
    case 'unknown':
      return 'The nodes run your algorithm.';
  }
}

export function outlook(what: Outlook): string {
  switch (what.kind) {
    case 'few-tabs':
      if (what.members > 1) return 'Only the leader votes until a third tab joins.';
      return what.seats < 3
        ? 'Open another tab to add a replica.'
        : `${capital(what.seats)} tabs can survive a failure.`;
    case 'agree':
      if (what.members === 1) return 'It is the only replica.';
      return what.members === 2 ? 'Both replicas agree.' : `All ${word(what.members)} replicas agree.`;
    case 'catching-up':
      return 'Some replicas are behind.';
    case 'differ':
      return 'The replicas differ.';
    case 'writable':
      return 'A majority can write.';
    case 'majority':
      if (what.able === what.voters) return 'Any majority can read and write.';
      return `${capital(what.able)} of ${word(what.voters)} can still write.`;
    case 'running':
      if (what.voters === 1) return `Its only voter is ${what.running === 1 ? 'up' : 'down'}.`;
      return `${what.running === 0 ? 'None' : capital(what.running)} of its ${word(what.voters)} voters ${what.running === 1 ? 'is' : 'are'} up.`;
    case 'electable':
      return 'Writes wait until a majority elects a leader.';
    case 'no-majority':
      if (what.voters === 1) return 'Writes are blocked.';
      return `Writes need ${word(what.needed)} of ${word(what.voters)} voters.`;
  }
}

/** Labels the past moment that the stage shows. */
export function earlier(time: string): string {
  return `Earlier, at ${time}:`;
}

/** Labels a past moment of a simulated run. */
export function earlierInRun(ms: number): string {
  return earlier(`${(ms / 1000).toFixed(2)} s`);
}

/** Follows the description of a violation. */
export function happenedAt(time: string): string {
  return `This happened at ${time}.`;
}

export function isBack(name: string): string {
  return `${name} recovered its data.`;
}

export function writesWait({ names, needed }: SilentMajority): string {
  if (needed > 1) return `This tab needs ${word(needed)} more voters to write.`;
  return `This tab needs ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(names)} to write.`;
}

/** Explains that the named learners do not vote. Returns an empty string if there are none. */
export function learnersDoNotVote(names: readonly string[]): string {
  return sayOf(names, 'is a non-voting learner', 'are non-voting learners');
}

function sayOf(names: readonly string[], ofOne: string, ofMany: string): string {
  if (names.length === 0) return '';
  if (names.length > MAX_NAMES) return `${capital(names.length)} members ${ofMany}.`;
  const subject = new Intl.ListFormat('en-GB').format(names);
  return `${subject} ${names.length === 1 ? ofOne : ofMany}.`;
}

function aboutLinks(links: Damage['links']): string {
  const [first] = links;
  if (first === undefined) return '';
  const isPlain = ['cut', 'slow', 'lossy'].includes(first.fault);
  const fault = isPlain && links.every((link) => link.fault === first.fault) ? first.fault : 'faulty';
  return links.length === 1
    ? `The link ${first.ends.join('–')} is ${fault}.`
    : `${capital(links.length)} links are ${fault}.`;
}

function word(count: number): string {
  return NUMBERS[count] ?? String(count);
}

function capital(count: number): string {
  return word(count).replace(/^./, (first) => first.toUpperCase());
}
