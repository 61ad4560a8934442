import type { LinkCounters, Status } from '../model/api.ts';
import { unsettled } from '../../harness/cluster/cluster-port.ts';
import {
  isAway,
  isInPreVote,
  stateOf,
  type LiveNode,
  type ShownNodeState,
  type PageView,
} from '../model/view.ts';
import type { LogSummary, ProgressView } from '../node/contract.ts';
import { LESSON_VOTERS } from './catalog.ts';
import * as text from '../texts/lessons.ts';

/** A voter, as its own node last reported it. */
export interface SceneMember {
  readonly name: string;
  readonly state: ShownNodeState;
  readonly role: LiveNode['role'];
  readonly isInPreVote: boolean;
  readonly term: number;
  readonly votedFor: string | null;
  readonly leader: string | null;
  readonly log: LogSummary;
  /** A leader's record of the others' replication progress. Empty for other nodes. */
  readonly progress: readonly ProgressView[];
  /** When the report came, in milliseconds since the epoch. */
  readonly at: number;
}

/** The cluster state available to a lesson, derived entirely from the page's view. */
export interface Scene {
  readonly now: number;
  /** The status of this tab's node. */
  readonly status: Status;
  readonly learners: number;
  readonly actors: readonly SceneMember[];
  /** Each link's message counts since the tabs were opened, as last reported. */
  readonly links: readonly LinkCounters[];
}

export function sceneOf({ status, nodes, live, links }: PageView, now: number): Scene {
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  const actors = voters.flatMap(({ id, name }): SceneMember[] => {
    const node = live.nodes.find(({ memberId }) => memberId === id);
    if (node === undefined) return [];
    const { role, term, leader, at, detail } = node;
    const state = stateOf(nodes, name);
    const { votedFor, log, progress } = detail;
    return [{ name, state, role, isInPreVote: isInPreVote(node), term, votedFor, leader, log, progress, at }];
  });
  return { now, status, learners: status.members.length - voters.length, actors, links };
}

export function actorIn({ actors }: Scene, name: string): SceneMember | null {
  return actors.find((actor) => actor.name === name) ?? null;
}

export function isFollowing({ role, leader }: SceneMember): boolean {
  return role === 'follower' && leader !== null;
}

/** How many messages the fault rules have held so far. */
export function heldBetween({ links }: Scene, from: string, to: string): number {
  return links.find((link) => link.from === from && link.to === to)?.held ?? 0;
}

/** The running leader of the highest term. */
export function leaderIn({ actors }: Scene): SceneMember | null {
  const leaders = actors.filter(({ state, role }) => state === 'running' && role === 'leader');
  return leaders.sort((a, b) => b.term - a.term)[0] ?? null;
}

/** The term of the entry at `index`. Null if there is no such entry, or it is too old to be in the report. */
export function termAt({ last, terms }: LogSummary, index: number): number | null {
  if (index > last) return null;
  return terms.findLast(([first]) => first <= index)?.[1] ?? null;
}

/** The index of the first entry that this node does not know to be committed, or null if there is none. */
export function uncommitted({ log }: SceneMember): number | null {
  return log.last > log.commitIndex ? log.commitIndex + 1 : null;
}

/** The voters that have the entry (`index`, `term`) on disk. */
export function holders({ actors }: Scene, index: number, term: number): string[] {
  return actors
    .filter(({ log }) => termAt(log, index) === term && log.durableIndex >= index)
    .map(({ name }) => name);
}

/** Older reports are considered stale. */
const FRESH_MS = 2000;

/**
 * Describes why a lesson cannot start yet. Returns null once all voters are reporting, follow one leader, and have the
 * same fully committed log.
 */
export function disorderIn({ now, status, actors }: Scene): string | null {
  const missing = unsettled(status, LESSON_VOTERS);
  if (missing !== null) return missing;
  const silent = status.members
    .filter(({ kind, name }) => kind === 'voter' && !isHeard(actors, name, now))
    .map(({ name }) => name);
  if (silent.length > 0) return text.silent(silent);
  const [first] = actors;
  const isOne = actors.every(({ term, leader }) => term === first?.term && leader === status.leader);
  const leader = actors.find(({ role }) => role === 'leader');
  if (!isOne || leader?.name !== status.leader) return text.notOneLeader;
  const { last } = leader.log;
  const isEqual = actors.every(({ log }) => log.last === last && log.commitIndex === last);
  return isEqual ? null : text.logsDiffer;
}

function isHeard(actors: readonly SceneMember[], name: string, now: number): boolean {
  const actor = actors.find((other) => other.name === name);
  return actor?.state === 'running' && now - actor.at < FRESH_MS;
}

/** Describes the state of the voters. */
export function describeScene({ actors }: Scene): string {
  if (actors.length === 0) return text.allSilent;
  const told = actors.map(({ name, state, term, log, ...actor }) => {
    const role = actor.isInPreVote ? text.inPreVote : actor.role;
    const progress = { term, last: log.last, committed: log.commitIndex };
    return text.member(name, isAway(state) ? state : role, state === 'paused', progress);
  });
  return `${told.join('; ')}.`;
}
