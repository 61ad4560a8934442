// The rows, the client and the menus of the stage.

import type { ClientCall } from '../model/view.ts';
import type { FaultRule } from '../model/api.ts';
import type { LinkFaultState } from '../../instruments/proxy/rules.ts';
import type { Phases, Tagged, Campaign, LogSummary, ProgressView, NodeDetail } from '../node/contract.ts';
import { plural, formatCount } from './format.ts';
import type { Box, LinkFault } from '../model/findings.ts';
import type { ScriptKind } from '../../shared/base/script-keys.ts';

// Legend

export const isHeld = 'Showing an earlier state.';
export const showPresent = 'Go live';
export const messages = 'Messages';

export const committed = 'committed';
export const pending = 'uncommitted';
export const volatile = 'not on disk';
export const ownEntry = 'internal entry';
export const changedNothingLegend = 'changed nothing';
export const tagLegend = 'Tag: counter·writer. The higher tag wins.';
export const wholeTag = 'Tag: counter·writer·operation. The higher tag wins.';

// Client

export const client = 'Client';
export const silent = 'Requests will appear here.';
export const onlyOthers = 'Other clients are active.';
export const waits = 'waiting…';
export const absent = 'nothing';

const OWNERS = { raft: 'Raft', abd: 'ABD', custom: 'Your' };
const VERBS = { write: 'write', read: 'read', 'local-read': 'local read', invoke: 'call' };

/** Describes a client's call. `what` is the write, such as `x=1`, or the key being read. */
export function asked({ kind, at }: ClientCall, what: string): string {
  return `${VERBS[kind]} ${what}${at === null ? '' : ` at ${at}`}`;
}

export function told(answer: string): string {
  return `→ ${answer}`;
}

/** Adds the algorithm to a call description returned by `asked()`. */
export function withAlgorithm(algorithm: ClientCall['algorithm'], call: string): string {
  return `${OWNERS[algorithm]} ${call}`;
}

// Link panel

export const cut = 'Cut';
export const slow = 'Slow';
export const hold = 'Hold';

export function actOnLink(one: string, other: string): string {
  return `Actions for the link between ${one} and ${other}`;
}

// Link

const STATES: Readonly<Record<LinkFaultState, string>> = {
  open: 'is healthy',
  cut: 'is cut',
  holding: 'is holding messages',
  lossy: 'is dropping messages',
  slow: 'is slow',
  shuffled: 'is reordering or duplicating messages',
};

/** The caption of a link. */
export const paths = { direct: 'WebRTC', turn: 'TURN', server: 'server', local: 'local' } as const;

const WAYS = {
  turn: 'through a TURN server',
  server: 'through the signaling server',
  local: 'within one browser',
} as const;

/** Adds the network path to a link description returned by `linkText()`. */
export function withPath(link: string, path: keyof typeof WAYS): string {
  return `${link}. It runs ${WAYS[path]}`;
}

/**
 * Describes both directions of a link in one sentence. `_rules` is unused here, but older translations of this function
 * still need it.
 */
export function linkText(
  _rules: readonly FaultRule[],
  one: string,
  other: string,
  there: LinkFaultState,
  back: LinkFaultState,
): string {
  if (there === back) return `The link between ${one} and ${other} ${STATES[there]}`;
  return `The link from ${one} to ${other} ${STATES[there]}, and the reverse direction ${STATES[back]}`;
}

// Member panel

export function actOnMember(name: string): string {
  return `Actions for ${name}`;
}

// Registers

export const phases = 'latest operation';
export const deleted = 'deleted';
/** Shown for a register that the replica may hold but has left out of its report. */
export const notKnown = '?';

export function tag({ counter, writer }: Tagged): string {
  return `${counter}·${writer}`;
}

/** Shown next to a value. */
export function namedTag(tagged: Tagged): string {
  return `tag ${tag(tagged)}`;
}

export function register(held: Tagged & { readonly key: string }): string {
  return `${held.key} is ${held.value ?? deleted}, with tag ${tag(held)}`;
}

/** Describes ABD's query phase. If `isLong` is true, includes the operation's kind and key. */
export function firstPhase({ kind, key, queried }: Phases, isLong: boolean): string {
  const step = queried.length === 0 ? 'Asking for tags' : `Got tags from ${queried.join(' ')}`;
  return isLong ? `${step} to ${kind} ${key}` : step;
}

export function secondPhase({ storing, stored, outcome }: Phases, isLong: boolean): string {
  const end = outcome === null || !isLong ? '' : ` → ${outcome}`;
  if (storing === null) {
    if (outcome === null) return 'Waiting for a majority';
    return `${outcome === 'ok' ? 'No write-back needed' : 'Stored nothing'}${end}`;
  }
  const what = isLong ? `the value as ${tag(storing)}` : tag(storing);
  return stored.length === 0 ? `Sent ${what}${end}` : `Stored ${what} on ${stored.join(' ')}${end}`;
}

/** The rows of a user's module. */
export const stored = 'Storage';
export const allStored = 'All keys in node.storage.';
export const newestStored = 'The newest keys. The Use view has all.';
export const nothingStored = 'Values in node.storage will appear here.';

export function storedKeys(count: number, hasMore: boolean): string {
  return hasMore ? `${count}+ keys` : plural(count, 'key');
}

export function storedValue(key: string, json: string): string {
  return `It stores ${json} under ${key}.`;
}

// Reports

export const involved = 'Involved in the violation.';
/** Labels the card of the member that makes a counterexample's mistake. */
export const mistake = 'Mistake';
export const makesMistake = 'Makes the mistake in this step.';
export const voteIsMarked = 'This vote is highlighted.';

/** An explanation of each kind of internal entry, keyed by its label. */
const OWN_ENTRIES: Readonly<Partial<Record<string, string>>> = {
  'no-op': ' Each leader begins its term with this empty entry.',
  members: ' It lists the cluster’s voters and learners.',
  version: ' It upgrades the cluster version.',
  session: ' It opens a session, so that a retried write is applied only once.',
  epoch: ' It lists the members that store the ABD registers.',
};

export const commit = 'commit';
export const match = 'match';
export const next = 'next';

export function spokenVotes({ isPreVote, granted }: Campaign): string {
  return `${isPreVote ? 'Pre-votes received' : 'Votes received'}: ${granted.join(', ')}.`;
}

export function allRows(members: number): string {
  return `All ${formatCount(members)} logs`;
}

export function observers(count: number): string {
  return `${plural(count, 'observer')} (non-voting, receiving committed entries)`;
}

/** Lists a log's indexes. `progress` is the leader's replication state for that log, if available. */
export function indexes({ last, commitIndex }: LogSummary, progress: ProgressView | undefined): string {
  const known =
    progress === undefined ? '' : `, match index ${progress.matchIndex}, next index ${progress.nextIndex}`;
  return `Last index ${last}, commit index ${commitIndex}${known}.`;
}

export function entry(index: number, { kind, term, label, changedNothing }: Box, isMarked: boolean): string {
  const name = `${isMarked ? 'Highlighted entry' : 'Entry'} ${formatCount(index)}`;
  if (kind === 'none') return `${name} is not in this log.`;
  if (kind === 'compacted') return `${name} is in the snapshot.`;
  const content = label.kind === 'unknown' ? 'content unknown' : label.text;
  const about = label.kind === 'internal' ? (OWN_ENTRIES[label.text] ?? '') : '';
  const state =
    kind === 'applied' || kind === 'committed'
      ? 'committed'
      : kind === 'volatile'
        ? 'not on disk yet'
        : 'not committed';
  return `${name}${term === null ? '' : ` from term ${term}`}: ${content}, ${state}${changedNothing ? ', but changed nothing' : ''}.${about}`;
}

// Algorithm switch

export const name = 'Algorithm';

export const aboutAlgorithms = {
  raft: 'A leader orders all writes in one log',
  abd: 'No leader: each operation contacts a majority',
  custom: 'The module that you passed with --algorithm',
};

// Card

export const noData = 'No data yet';
export const unknownValue = '?';
export const unseenDisk = 'State unknown';
export const lastSeen = 'Last known state';
export const unconfirmed = 'On disk, unconfirmed';

export function entriesRead(count: number): string {
  return `${formatCount(count)} ${count === 1 ? 'entry' : 'entries'} from disk`;
}

export function registersRead(count: number): string {
  return `${plural(count, 'register')} from disk`;
}

export function term(number: number): string {
  return `term ${number}`;
}

export function tally(inTerm: number, votes: number, all: number): string {
  return `term ${inTerm}, ${votes}/${all} votes`;
}

/** Shown if the member does not have this key. */
export function lacks(key: string): string {
  return `No value for ${key}`;
}

export function spokenCopy(key: string, value: string | null): string {
  return value === null ? `It has no value for ${key}.` : `Its value of ${key} is ${value}.`;
}

/** The voters in a member's configuration. Joint consensus needs a majority of both the old and the new voters. */
export function voters({ current, outgoing }: NonNullable<NodeDetail['voters']>): string {
  if (outgoing === null) return `voters ${current.join(' ')}`;
  return `old ${outgoing.join(' ')}, new ${current.join(' ')}`;
}

// Footnotes

/** Each string follows the symbol or word that it explains. */
export const lessonKey = 'a lesson key, separate from yours';
export const aboutSetup = 'the cluster’s own first entries';
export const folded = 'collapsed entries';
export const termHeading = 'Term:';
export const aboutTerm = 'a period with at most one leader';
export const aboutAbd = 'has no log. Its keys are separate from Raft’s.';
export const phasesHeading = 'Two phases:';
export const aboutPhases = 'ask a majority for its tags, then store the value on a majority';

/** The first sentence of each remark must fit on a phone. The second is shown only if there is space. */
type Remark = readonly [fact: string, reason: string];

export const notInPaper = 'Not in the paper:';
export const extensions = {
  commitOffer: (name: string): Remark => [
    `${name} commits first, on a commit offer.`,
    'Its disk and the leader’s already form a majority.',
  ],
  parallelWrite: (name: string): Remark => [
    `${name} sends entries before storing them.`,
    'Its copy counts once it is on disk (dissertation §10.2.1).',
  ],
  preVote: (name: string): Remark => [
    `${name} requests pre-votes first.`,
    'It increments its term only if it can win (dissertation §9.6).',
  ],
  checkQuorum: (name: string): Remark => [
    `${name} steps down without a quorum.`,
    'Its clients can then try elsewhere (dissertation §6.2).',
  ],
  storedCommit: (name: string): Remark => [
    `${name} keeps its commit index on disk.`,
    'It can recover its data without a leader.',
  ],
  forwarding: (name: string): Remark => [
    `${name} forwards the write to the leader.`,
    'In the paper, it redirects the client (§8).',
  ],
};

export const links = 'Links:';
export const overWebRtc = 'WebRTC data channels';
export const noWebRtc = 'No WebRTC:';
export const whyNoWebRtc = {
  unsupported: (name: string): Remark => [
    `disabled or unsupported in ${name}’s browser.`,
    'Check its settings and extensions.',
  ],
  local: (link: string): Remark => [
    `${link} is still connecting or has no network.`,
    'Even in one browser, it needs a network that allows UDP.',
  ],
  server: (link: string): Remark => [
    `${link} is still connecting or is blocked.`,
    'The server relays it, perhaps due to a NAT or firewall.',
  ],
};

// Link faults

/** Plain names for the message types that a filtered link drops. */
const CARGO: readonly (readonly [RegExp, string])[] = [
  [/^appendRequest$/, 'entries'],
  [/vote/i, 'votes'],
  [/^heartbeat$/, 'heartbeats'],
  [/Response$/, 'replies'],
];

/** A link's tag, which gives the direction of a one-way fault. Empty if the link is healthy. */
export function faultsOfLink(
  [one, other]: readonly [string, string],
  there: LinkFault | null,
  back: LinkFault | null,
): string {
  const forward = there === null ? '' : wordsOf(there);
  const backward = back === null ? '' : wordsOf(back);
  if (forward === backward) return forward;
  const lines = [forward && `${forward} ${one}→${other}`, backward && `${backward} ${other}→${one}`];
  return lines.filter((line) => line !== '').join('\n');
}

export const healPartition = 'Heal the partition';

/** Labels a partition with the names of its smaller group. */
export function cutOff(names: readonly string[]): string {
  return `${names.join(', ')} cut off`;
}

export function spokenPartition(one: readonly string[], other: readonly string[]): string {
  return `All links from ${one.join(', ')} to ${other.join(', ')} are cut`;
}

function wordsOf(fault: LinkFault): string {
  switch (fault.kind) {
    case 'cut':
      return 'cut';
    case 'holding':
      return 'held';
    case 'shuffled':
      return 'shuffled';
    case 'lossy':
      return `${Math.round(100 * fault.share)}% loss`;
    case 'slow':
      return `slow: ${Math.round(fault.meanMs)} ms`;
    case 'filtered': {
      const cargo = new Set(fault.messages.map((type) => CARGO.find(([types]) => types.test(type))?.[1]));
      return cargo.has(undefined) || cargo.size > 2 ? 'filtered' : `no ${[...cargo].join(', ')}`;
    }
  }
}

// Logs

export const logs = 'Logs';
export const registers = 'Registers';
export const noWrites = 'Writes will appear in each member’s log.';
/** Labels the collapsed internal entries at the start of a log. */
export const setup = 'setup';
export const unknown = 'unknown';
export const lastSeenMark = 'last known';
export const fromDisk = 'read from disk';
export const inMemory = '← only in memory';
/** Appended to the description of an entry that is not on disk. */
export const committedAnyway = 'This member considers it committed.';

interface NewestWrite {
  readonly label: string;
  readonly isCommitted: boolean;
  readonly disks: number;
  readonly members: number;
}

export function newestWrite({ label, isCommitted, disks, members }: NewestWrite): string {
  const where = members === 1 ? (disks === 1 ? 'on disk' : 'not on disk') : `on ${disks} of ${members} disks`;
  return `${label} is ${where} ${isCommitted ? 'and committed' : 'but not committed yet'}.`;
}

export function changedNothing(label: string): string {
  return `${label} is committed, but changed nothing.`;
}

interface PartlySeenWrite extends Omit<NewestWrite, 'isCommitted'> {
  readonly commit: 'committed' | 'pending' | 'unknown';
  /** False if `disks` is only a lower bound, because the page cannot see every disk. */
  readonly isExact: boolean;
}

export function partlySeenWrite({ label, commit, disks, members, isExact }: PartlySeenWrite): string {
  // Omit a lower bound that is short of a majority, which would be misleading for a committed write.
  const isTooLow = !isExact && 2 * disks <= members;
  if (commit === 'committed' && isTooLow) return `${label} is committed.`;
  const count = `on ${isExact ? '' : 'at least '}${disks} of ${members} disks`;
  const where = `${label} is ${isTooLow ? (disks === 0 ? 'in memory' : 'on disk') : count}`;
  if (commit === 'unknown') return `${where} and may be committed.`;
  return `${where} ${commit === 'committed' ? 'and committed' : 'but not committed yet'}.`;
}

export function unconfirmedEntry(index: number, label: string): string {
  return `Entry ${formatCount(index)}${label === '' ? '' : ` (${label})`} is on disk and may be committed.`;
}

export function unconfirmedFold({ to }: { readonly to: number }): string {
  return `Collapsed entries up to ${formatCount(to)}. They may be committed.`;
}

/** Labels a collapsed range in which the log ends. */
export function upTo(last: number): string {
  return `≤ ${last}`;
}

/** Labels a collapsed range of entries from tests, finished lessons, or both. */
export function entriesOf(scripts: readonly ScriptKind[]): string {
  if (scripts.length > 1) return 'test, lesson';
  return scripts.includes('test') ? 'test entries' : 'lesson entries';
}

/** Describes a collapsed range of entries. `last` is the log's last index. */
export function fold(
  { from, to, isOwn }: { readonly from: number; readonly to: number; readonly isOwn: boolean },
  last: number,
  isCommitted: boolean,
): string {
  const range =
    from === to ? `Entry ${formatCount(from)}` : `Entries ${formatCount(from)} to ${formatCount(to)}`;
  const what = isOwn ? 'internal, shown under Details' : 'collapsed, shown under Inspect';
  const state =
    last < to
      ? `This log ends with entry ${formatCount(last)}.`
      : isCommitted
        ? 'Committed.'
        : 'Not committed yet.';
  return `${range}: ${what}. ${state}`;
}

// Menu

export const more = 'More';
export const flaky = 'Flaky';
export const duplicate = 'Duplicate';
export const reorder = 'Reorder';

/** The accessible name of a member's recovery button. */
export function remedy(action: string, name: string): string {
  return `${action} ${name}`;
}

export function healLink(action: string, one: string, other: string): string {
  return `${action} the link between ${one} and ${other}`;
}
