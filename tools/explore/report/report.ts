import { topologyOf, type Bounds } from '../explore.ts';
import type { Replay } from '../search/counterexample.ts';
import { withNames, type Model } from '../search/model.ts';
import { finalState } from './grid.ts';
import { invitationTo } from './link.ts';
import { record } from './record.ts';

const HEALING = 'Then any messages in flight are lost, and the faults end.';

export interface Report {
  /** The initial state and the numbered steps. A counterexample ends with its violation and the final logs. */
  readonly text: string;
  /** How to watch the counterexample in the lab. Null if the run violates nothing. */
  readonly invitation: string | null;
}

export function reportOf(model: Model, bounds: Pick<Bounds, 'protocol' | 'members'>, replay: Replay): Report {
  const { violation } = replay;
  const start = describeStart(bounds, replay.start !== null);
  if (violation === null) return { text: numbered(start, replay.lines), invitation: null };
  const recording = record(model, bounds.protocol, start, replay, violation);
  const lastFault = recording.steps[(replay.healsAfter ?? 0) - 1];
  if (lastFault !== undefined) lastFault.text += ` ${HEALING}`;
  const lines = recording.steps.map(({ text }) => text);
  const verdict = `Violation of "${violation.invariant}": ${violation.message}.`;
  return {
    text: [numbered(start, lines), verdict, finalState(recording)].join('\n\n'),
    invitation: invitationTo(recording),
  };
}

function describeStart(
  { protocol, members }: Pick<Bounds, 'protocol' | 'members'>,
  hasStarted: boolean,
): string {
  const { voters, learners } = topologyOf(members);
  const healthy =
    protocol === 'abd' ? 'The register is empty.' : 'A leads term 2, and entries 1 to 3 are committed.';
  const state = hasStarted ? healthy : 'This happens while the cluster starts.';
  return withNames(`Voters: ${voters.join(', ')}. Learners: ${learners.join(', ') || 'none'}. ${state}`);
}

function numbered(start: string, lines: readonly string[]): string {
  return [start, '', ...lines.map((line, at) => `${String(at + 1).padStart(3)}. ${line}`)].join('\n');
}
