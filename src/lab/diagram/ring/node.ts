import { html, nothing } from 'lit';
import type { MemberStatus, Role } from '../../api.ts';
import { isAway, stateOf, type LiveNode, type NodeState } from '../../view.ts';
import { icon } from '../../common/icons.ts';
import { cellAt } from '../../inspect/logs/grid.ts';
import { hueOf } from '../../common/names.ts';
import type { Moment } from '../../common/playback/moments.ts';
import type { Place } from './places.ts';
import { roles } from '../../common/texts/roles.ts';
import * as text from '../texts/ring/node.ts';

/** The newest entries of each log that are drawn at its member. */
const LOG_CELLS = 5;
/** Members above this have their words above them, in percent of the stage. */
const UPPER = 40;

/** A member at its place: its role, term, vote, election timer and the end of its log. */
export function nodeAt(
  member: MemberStatus,
  place: Place | undefined,
  moment: Moment,
  isChosen: boolean,
  /** Null: nobody can act on it. */
  onChoose: (() => void) | null,
): unknown {
  if (place === undefined) return nothing;
  const state = stateOf(moment.states, member.name);
  // The last report of a member that is gone says nothing about its present state.
  const live = isAway(state) ? null : (moment.nodes.find(({ memberId }) => memberId === member.id) ?? null);
  const role = roleOf(member, live, state, moment);
  const { isSmall } = place;
  return html`<button
    class="node ${isAway(state) ? 'away' : ''} ${isSmall ? 'small-node' : place.y < UPPER ? 'upper' : ''}"
    data-name=${member.name}
    style="left: ${place.x}%; top: ${place.y}%; --hue: ${hueOf(member.name)}"
    aria-pressed=${isChosen ? 'true' : 'false'}
    ?disabled=${onChoose === null}
    @click=${onChoose ?? nothing}
  >
    <span class="timer" style="--elapsed: ${elapsedOf(live)}">
      <span class="badge" aria-hidden="true" style="--hue: ${hueOf(member.name)}"
        >${member.name.slice(0, 2)}</span
      >
    </span>
    <span class=${isSmall ? 'hidden-text' : 'words small'}>
      <span class="hidden-text">${member.name}: </span>
      <span class="mark"
        >${icon(state === 'running' ? role : state === 'paused' ? 'paused' : 'stopped')}${wordFor(role, state)}</span
      >
      ${
        live === null || isSmall
          ? nothing
          : html`<br /><span class="number">${text.vote(live.term, live.detail.votedFor)}</span>
              ${logOf(live, Math.max(...moment.nodes.map(({ detail }) => detail.log.last)))}`
      }
    </span>
  </button>`;
}

/** The end of the member's log, as the paper draws logs: a box for each entry, with its term. */
function logOf({ detail: { log } }: LiveNode, newest: number): unknown {
  const first = Math.max(1, newest - LOG_CELLS + 1);
  const cells = Array.from({ length: Math.min(LOG_CELLS, newest) }, (_, at) => cellAt(log, first + at));
  return html`<span class="log" aria-hidden="true"
    >${cells.map(({ kind, term }) => html`<i class=${kind}>${term}</i>`)}</span
  >`;
}

function roleOf(member: MemberStatus, live: LiveNode | null, state: NodeState, { leader }: Moment): Role {
  if (isAway(state)) return 'stopped';
  return live?.role ?? (member.name === leader ? 'leader' : member.kind === 'voter' ? 'follower' : 'learner');
}

function wordFor(role: Role, state: NodeState): string {
  if (state === 'gone') return text.notHeard;
  if (state === 'asleep') return text.asleep;
  return state === 'paused' ? text.paused(role) : roles[role];
}

/** The elapsed part of the election timeout, in percent. */
function elapsedOf(live: LiveNode | null): number {
  const timer = live?.detail.timer ?? null;
  return timer === null ? 0 : Math.min(100, Math.round((100 * timer.elapsedMs) / timer.timeoutMs));
}
