import type { MemberId } from '../../core/common/ids.ts';
import type { LogEntryView } from '../model/api.ts';
import type { ClientCall, LiveNode, Picture, StageDetails } from '../model/view.ts';
import type { LogSummary, Tagged } from '../node/contract.ts';
import { callsUntil } from '../playback/cluster-at.ts';
import type { Flight } from '../playback/flights.ts';
import type { Clip } from '../playback/show.ts';
import {
  membersAfter,
  type AbdMember,
  type RaftMember,
  type RecordedMember,
  type RecordedMessage,
  type Recording,
} from './recording.ts';

/** The only key that the explorer's clients use. */
const KEY = 'x';
/** Where a message waits on its link, as a fraction of the way. One in the other direction then has its own place. */
const WAITS_AT = 0.3;
/** The time in which a step's message arrives and its responses leave. */
const STEP_MS = 800;
const NO_LOG: LogSummary = {
  first: 1,
  last: 0,
  snapshotIndex: 0,
  commitIndex: 0,
  appliedIndex: 0,
  durableIndex: 0,
  terms: [],
};

/** One clip for the start, and one for each step. */
export function clipsOf(recording: Recording): Clip[] {
  return [recording.start, ...recording.steps.map(({ text }) => text)].map((sentence, step) => {
    let picture: Picture | undefined;
    const framesAt = (share: number) => {
      picture ??= pictureAfter(recording, step);
      return [{ picture, flights: flightsIn(recording, step, share) }];
    };
    return { sentence, captions: '', leadMs: 0, movesMs: step === 0 ? 0 : STEP_MS, framesAt };
  });
}

/** The stage's model of the cluster after `step` steps. */
export function pictureAfter(recording: Recording, step: number): Picture {
  const members = membersAfter(recording, step);
  const nodes = members.map((member) => (member.algorithm === 'raft' ? serverOf(member) : replicaOf(member)));
  const [leader] = nodes.filter(({ role }) => role === 'leader').sort((one, other) => other.term - one.term);
  const algorithm = members[0]?.algorithm ?? 'raft';
  const calls = recording.calls.map((call): ClientCall => ({ ...call, algorithm, key: KEY }));
  return {
    status: {
      members: nodes.map(({ memberId: name, role }) => ({
        id: name as MemberId,
        name,
        kind: role === 'learner' ? 'learner' : 'voter',
        reachable: true,
      })),
      leader: leader?.memberId ?? null,
    },
    rules: [],
    nodes: members.map(({ name }) => ({ name, state: 'running' })),
    live: {
      nodes,
      isRecorded: true,
      events: [],
      skipped: 0,
      verdicts: [],
      calls: callsUntil(calls, step),
      ...(step === recording.mistake?.step && { mistakeBy: recording.mistake.member }),
      ...(step === recording.steps.length && { marks: recording.violation }),
    },
  };
}

/** Shows the same details in every step, so that the stage keeps its layout. */
export function detailsOf({ members, steps }: Recording): StageDetails {
  const votersOf = (member: RecordedMember | null): string[] =>
    member?.algorithm === 'raft' ? [JSON.stringify(member.voters)] : [];
  const states = [...members, ...steps.map(({ member }) => member)];
  const voters = new Set(states.flatMap(votersOf)).size > 1;
  const wholeTags = states.some(
    (one) => one?.algorithm === 'abd' && (one.register ?? one.operation?.storing)?.operation !== undefined,
  );
  return { votes: true, noOps: true, heartbeats: true, indexes: true, voters, wholeTags };
}

/** The messages on their way after `step` steps. One that never arrives is included only in the step that sends it. */
export function messagesAfter({ messages }: Recording, step: number): RecordedMessage[] {
  return messages.filter(
    ({ sentAt, receivedAt }) => sentAt === step || (sentAt < step && receivedAt.some((at) => at > step)),
  );
}

/**
 * The messages on the links while `step` plays. As `share` goes from 0 to 1, the step's message arrives, and then the
 * responses leave.
 */
export function flightsIn({ messages, steps }: Recording, step: number, share: number): Flight[] {
  const arriving = Math.min(1, 2 * share);
  const leaving = 2 * share - 1;
  return messages.flatMap(({ from, to, type, facts, sentAt, receivedAt }, sent): Flight[] => {
    if (type === null) return [];
    const isLost = receivedAt.length === 0 && sentAt < steps.length;
    const flight = { from, to, type, facts, sent, end: isLost ? 'dropped' : 'arrives' } as const;
    if (sentAt === step) return leaving < 0 ? [] : [{ ...flight, progress: WAITS_AT * leaving }];
    if (arriving < 1 && receivedAt.includes(step))
      return [{ ...flight, progress: WAITS_AT + (1 - WAITS_AT) * arriving }];
    return sentAt < step && receivedAt.some((at) => at > step) ? [{ ...flight, progress: WAITS_AT }] : [];
  });
}

function serverOf(member: RaftMember): LiveNode {
  const { name, role, term, votedFor, granted, voters, value } = member;
  const isCampaigning = role === 'candidate' || role === 'preCandidate';
  return {
    memberId: name,
    role: isCampaigning ? 'candidate' : role,
    term,
    leader: null,
    at: 0,
    seq: 0,
    detail: {
      votedFor,
      voters,
      timer: null,
      progress: member.progress.map((follower) => ({ ...follower, state: 'replicate' })),
      log: logOf(member),
      copy: { key: KEY, value: value === null ? null : String(value) },
      ...(isCampaigning && { campaign: { isPreVote: role === 'preCandidate', granted } }),
    },
  };
}

function logOf({ first, log, commitIndex, durableIndex }: RaftMember): LogSummary {
  const entries = log.map(({ term, content }, offset): LogEntryView => {
    const index = first + offset;
    if (typeof content === 'string') return { index, term, kind: content, data: null };
    return { index, term, kind: 'transaction', data: [{ op: 'SET', key: KEY, val: String(content) }] };
  });
  return {
    first,
    last: first + log.length - 1,
    snapshotIndex: first - 1,
    commitIndex,
    appliedIndex: commitIndex,
    durableIndex,
    terms: entries.map(({ index, term }) => [index, term]),
    entries,
  };
}

function replicaOf({ name, isReplica, register, operation }: AbdMember): LiveNode {
  const registers = {
    held: register === null ? [] : [{ ...taggedOf(register), key: KEY }],
    hasMore: false,
    operation: operation && {
      ...operation,
      storing: operation.storing && taggedOf(operation.storing),
      key: KEY,
      outcome: null,
    },
  };
  return {
    memberId: name,
    role: isReplica ? 'follower' : 'learner',
    term: 0,
    leader: null,
    at: 0,
    seq: 0,
    detail: { votedFor: null, timer: null, progress: [], log: NO_LOG, registers },
  };
}

/** The stage draws a tag as its counter and its writer, so the operation follows the writer. */
function taggedOf({ value, counter, writer, operation }: NonNullable<AbdMember['register']>): Tagged {
  return { value, counter, writer: operation === undefined ? writer : `${writer}·${operation}` };
}
