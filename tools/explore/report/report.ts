import { describeMistake } from '../../../src/lab/counterexample/recording.ts';
import { unknownMistake } from '../../../src/lab/texts/counterexample.ts';
import { topologyOf, type Bounds } from '../explore.ts';
import type { Difference, Edit } from '../mistake/edit.ts';
import { locateMistake } from '../mistake/locate.ts';
import type { Replay } from '../search/counterexample.ts';
import { withNames, type Model } from '../search/model.ts';
import { finalState } from './grid.ts';
import { invitationTo } from './link.ts';
import { record } from './record.ts';

const HEALING = 'Then any messages in flight are lost, and the faults end.';
const MARK = '     ^ the mistake';

export interface Report {
  /** The initial state and the numbered steps. A counterexample ends with its mistake, its violation and the final logs. */
  readonly text: string;
  /** How to watch the counterexample in the lab. Null if the run violates nothing. */
  readonly invitation: string | null;
  /** The call that the report marks as the mistake. */
  readonly call: Difference | null;
}

/** `model` and `edit` have the same rules. */
export function reportOf(model: Model, bounds: Bounds, replay: Replay, edit: Edit): Report {
  const { violation } = replay;
  const start = describeStart(bounds, replay.start !== null);
  if (violation === null) return { text: numbered(start, replay.lines), invitation: null, call: null };
  const located = locateMistake(edit, bounds, replay);
  const recording = record(model, bounds.protocol, start, replay, violation, located?.recorded ?? null);
  const lastFault = recording.steps[(replay.healsAfter ?? 0) - 1];
  if (lastFault !== undefined) lastFault.text += ` ${HEALING}`;
  const { mistake } = recording;
  const lines = recording.steps.map(({ text }, at) => (at + 1 === mistake?.step ? `${text}\n${MARK}` : text));
  const cause = mistake ? describeMistake(mistake).join('\n') : unknownMistake;
  const verdict = `Violation of "${violation.invariant}": ${violation.message}.`;
  return {
    text: [numbered(start, lines), cause, verdict, finalState(recording)].join('\n\n'),
    invitation: invitationTo(recording),
    call: located?.difference ?? null,
  };
}

function describeStart(
  { protocol, members }: Pick<Bounds, 'protocol' | 'members'>,
  hasStarted: boolean,
): string {
  const { voters, learners } = topologyOf(members);
  const healthy =
    protocol === 'abd'
      ? 'The register is empty. Tags are compared in the order counter·writer·operation.'
      : 'A leads term 2, and entries 1 to 3 are committed.';
  const state = hasStarted ? healthy : 'This happens while the cluster starts.';
  return withNames(`Voters: ${voters.join(', ')}. Learners: ${learners.join(', ') || 'none'}. ${state}`);
}

function numbered(start: string, lines: readonly string[]): string {
  return [start, '', ...lines.map((line, at) => `${String(at + 1).padStart(3)}. ${line}`)].join('\n');
}
