import type { Campaign, LogSummary, ProgressView } from '../../../node/contract.ts';
import { formatCount, plural } from '../../../model/texts/format.ts';
import type { Box } from '../../findings/columns.ts';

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
