// What all lessons share. Each lesson has its own file in lessons/.

import type { ShownNodeState } from '../model/view.ts';
import type { ReadResult, WriteResult } from '../model/api.ts';

/** The title of each lesson, and what it shows. */

export const oneValue = 'One value, three copies';
export const aboutOneValue = 'How a write is replicated, and when it is committed.';

export const leaderDies = 'The leader dies';
export const aboutLeaderDies = 'The followers time out, elect a new leader and continue.';

export const twoLeaders = 'The network splits';
export const aboutTwoLeaders = 'Two tabs act as leader, but only one can commit.';

export const lostWrite = 'What “unknown” means';
export const aboutLostWrite = 'Why a write can time out, and what happens to it afterwards.';

export const figure8 = 'Figure 8';
export const aboutFigure8 = 'An entry stored on a majority can still be lost.';

export const staleRead = 'A stale read';
export const aboutStaleRead = 'Local and linearizable reads can return different values.';

export const raftAndAbd = 'Without a leader: ABD';
export const aboutRaftAndAbd = 'Compare Raft with a leaderless algorithm under the same fault.';

// Shared words

/** Formats a duration in seconds or milliseconds. */
export function duration(ms: number): string {
  if (ms >= 1000) return `${(ms / 1000).toFixed(1)} s`;
  return `${Math.max(1, Math.round(ms))} ms`;
}

export function shownOutcome(result: WriteResult): string {
  return `“${result.outcome}”`;
}

/** The result of a read, in words. */
export function shownRead(result: ReadResult): string {
  if (result.outcome !== 'ok') return `“${result.outcome}”`;
  return result.value === null ? 'nothing' : `“${result.value}”`;
}

/** The minimum length of a sentence shown on its own. A shorter one, such as “Right.”, is joined to the next. */
const LEAST_LENGTH = 12;

/** Formats a list, such as `A and B` or `A, B and C`. */
export function listed(names: readonly string[], conjunction = 'and'): string {
  if (names.length < 2) return names.join('');
  return `${names.slice(0, -1).join(', ')} ${conjunction} ${names.at(-1) ?? ''}`;
}

/** A phrase for the message that says what a lesson is waiting for. */
export function toFollow(name: string): string {
  return `${name} to become a follower`;
}

/** Splits a string into the sentences that a lesson shows one at a time. */
export function sentencesOf(text: string): string[] {
  const sentences: string[] = [];
  let short = '';
  for (const part of text.replace(/([.?!][)”]?)\s+(?=[^\sa-z])/g, '$1\n').split('\n')) {
    short = `${short} ${part}`.trim();
    if (short.length < LEAST_LENGTH) continue;
    sentences.push(short);
    short = '';
  }
  return short === '' ? sentences : [...sentences, short];
}

// Why a lesson cannot start

export const noCluster = 'Lessons are available once this tab has joined a cluster.';
export const testRuns = 'Wait for the running consistency test to finish, or cancel it.';
export const lessonElsewhere = 'Another tab is running a lesson, and will heal the cluster when it ends.';
export const broken = 'The cluster has active faults. Press Heal all before you start a lesson.';
export const votesCome = 'Three tabs are open. They will become voters shortly.';
export const threeTabs = 'Lessons need three tabs. Open them, or simulate a lesson here.';

export function tooMany(voters: number): string {
  return (
    `Lessons need exactly three voters, but this cluster has ${voters}. List three "servers" in ` +
    'config.json and start a new cluster.'
  );
}

export function noVote(voters: readonly string[]): string {
  return `This tab is not a voter. Start the lesson in tab ${listed(voters, 'or')}.`;
}

export function away(nodes: readonly { readonly name: string; readonly state: ShownNodeState }[]): string {
  const states = nodes.map(({ name, state }) => `${name} is ${state === 'gone' ? 'offline' : state}`);
  return `${listed(states)}. Lessons need all three tabs.`;
}

// A running lesson

export const happens = 'Running…';
export const clusterAnswers = 'Waiting for the result…';
export const healing = 'Healing the lesson’s faults…';
export const healed = 'All faults are healed.';
export const thatWasIt = 'Lesson complete.';
export const youLeft = 'You left the lesson.';

export function waitingFor(what: string): string {
  return `Waiting for ${what}…`;
}

export function failed(reason: string): string {
  return `The lesson could not continue: ${reason}`;
}

export function right(seen: string): string {
  return `Correct. ${seen}`;
}

export function wrong(why: string): string {
  return `Not quite. ${why}`;
}

// Scene

export const notOneLeader = 'the members do not agree on a leader';
export const logsDiffer = 'the logs have not converged';
export const inPreVote = 'in a pre-vote';
export const allSilent = 'No member is reporting its state.';

export function silent(names: readonly string[]): string {
  return `no report from ${names.join(', ')}`;
}

/** `state`: a role, or why the member has none now. */
export function member(
  name: string,
  state: string,
  isPaused: boolean,
  { term, last, committed }: { readonly term: number; readonly last: number; readonly committed: number },
): string {
  return `${name}: ${state}${isPaused ? ', paused' : ''}, term ${term}, log up to ${last}, committed up to ${committed}`;
}

// Stage

export const inOrder = 'the cluster to be healthy';
export const votersChanged = 'The voters changed while the lesson was starting.';
export const rulesCleared = 'The lesson’s fault rules were cleared. Start the lesson again.';
export const theWrite = 'The write';
export const allToHave = 'every member to store the entry';
export const majorityToHave = 'a majority to store the entry';

export function inVain(limitMs: number, what: string, seen: string): string {
  return `The lesson timed out after ${Math.round(limitMs / 1000)} s waiting for ${what}. Current state: ${seen}`;
}

export function notInOrder(missing: string): string {
  return `The cluster is not healthy: ${missing}. The lesson did not start.`;
}

export function notInOrderYet(missing: string): string {
  return `The cluster has not recovered yet: ${missing}.`;
}

export function toTakeOver(name: string): string {
  return `${name} to take over as leader`;
}

export function noTakeOver(name: string, reason: string): string {
  return `Could not transfer leadership to ${name}: ${reason}`;
}

export function toLead(name: string): string {
  return `${name} to become leader`;
}

/** `isReplaced`: a learner was about to replace the unreachable voter. */
export function tooLong(limitMs: number, isReplaced: boolean): string {
  const why = isReplaced ? ', because a learner was about to replace the unreachable voter' : '';
  return `The lesson stopped after ${Math.round(limitMs / 1000)} s${why}. Start it again.`;
}

export function keysLeft(keys: readonly string[]): string {
  return `These keys could not be deleted: ${keys.join(', ')}.`;
}

export function notThere(name: string, reason: string): string {
  return `${name} is unavailable: ${reason}`;
}

export function endedAs(what: string, outcome: string, reason: string): string {
  return `${what} returned ${outcome}: ${reason}`;
}

export function broughtBack(name: string): string {
  return `${name} was restored too early. Start the lesson again.`;
}
