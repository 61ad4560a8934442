import { html, nothing } from 'lit';
import { icon } from '../../../common/icons.ts';
import { hueOf } from '../../../common/names.ts';
import { isAway } from '../../../view.ts';
import type { Figure } from '../figures.ts';
import { wordFor } from '../node.ts';
import { logCells, spokenLog } from './logs.ts';
import { registerCells, spokenRegisters } from './registers.ts';
import type { Sight } from './sight.ts';
import { vote } from '../../texts/ring/node.ts';
import * as text from '../../texts/ring/reports.ts';

/** The width of what stands before the cells of a row, in CSS pixels. */
const HEAD_WIDTH = { raft: { narrow: 124, wide: 140 }, abd: { narrow: 96, wide: 124 } };
/** From this width on, rows have room for numbers beside the marks. */
const WIDE = 480;

/** One row for each member: its log as in Figure 7 of the paper, or its registers. A screen reader finds it at the member. */
export function rows(sight: Sight, width: number): unknown {
  const { figures, choice, named, picture, algorithm } = sight;
  const isShown = ({ place, isMarked, name }: Figure): boolean =>
    !place.isSmall || isMarked || name === choice.chosen || named.members.includes(name);
  const shown = [
    ...figures.filter((figure) => choice.showsAllRows || isShown(figure)),
    ...ownObserver(sight),
  ];
  const isWide = width >= WIDE;
  const head = HEAD_WIDTH[algorithm][isWide ? 'wide' : 'narrow'];
  const cells = (algorithm === 'abd' ? registerCells : logCells)(sight, shown, width - head, isWide);
  return html`<div class="table" style="--head: ${head}px" aria-hidden="true">
      <div class="heading">
        <span class="head">${algorithm === 'abd' ? text.register : text.index}</span>${cells.heading}
      </div>
      ${shown.map(
        (figure) =>
          html`<div class="member ${isAway(figure.state) ? 'off' : ''}" data-row=${figure.name}>
            ${headOf(sight, figure)}${cells.of(figure)}
          </div>`,
      )}
    </div>
    ${
      figures.some(({ place }) => place.isSmall)
        ? html`<button
            class="tool"
            aria-pressed=${choice.showsAllRows ? 'true' : 'false'}
            @click=${() => choice.toggleRows()}
          >
            ${text.allRows(figures.length)}
          </button>`
        : nothing
    }
    ${picture.observers && html`<p class="observers small soft">${icon('observer')} ${text.observers(picture.observers.count)}</p>`}`;
}

/** This tab's own row, if it is an observer. An observer has no name, and no place in the ring. */
function ownObserver({ picture, moment }: Sight): Figure[] {
  const live = moment.nodes.find(({ memberId }) => memberId === picture.observers?.self);
  if (live === undefined) return [];
  const place = { x: 0, y: 0, isSmall: true };
  return [{ id: live.memberId, name: '·', place, state: 'running', role: 'observer', live, isMarked: false }];
}

function headOf(sight: Sight, figure: Figure): unknown {
  const { name, isMarked, state, live } = figure;
  const isAbd = sight.algorithm === 'abd';
  const campaign = isAbd ? undefined : live?.detail.campaign;
  const note = campaign
    ? text.votesOf(campaign.granted)
    : isAway(state) && live !== null && !isAbd
      ? text.disk
      : '';
  return html`<span class="head">
    <span
      class="badge ${isMarked ? 'marked' : ''} ${sight.named.members.includes(name) ? 'named' : ''}"
      style="--hue: ${hueOf(name)}"
      >${name.slice(0, 2)}</span
    >
    <span class="role"><b>${wordFor(figure, isAbd)}</b> ${note}</span>
    ${isAbd ? nothing : voteOf(sight, figure)}
  </span>`;
}

function voteOf({ picture, named }: Sight, { live, name }: Figure): unknown {
  if (live === null) return nothing;
  const { term, detail } = live;
  const said = vote(term, detail.votedFor);
  if (detail.votedFor !== null && term === picture.live.marks?.term)
    return html`<mark class="vote">${said}</mark>`;
  const isNamed = named.terms.includes(term) && (named.members.length === 0 || named.members.includes(name));
  return html`<span class="vote ${isNamed ? 'named' : ''}">${said}</span>`;
}

/** What the eye gets from a member's row. */
export function spoken(sight: Sight, figure: Figure): string {
  const { live, isMarked } = figure;
  if (live === null || (figure.place.isSmall && !isMarked)) return '';
  if (sight.algorithm === 'abd') return spokenRegisters(live);
  const { votedFor, campaign } = live.detail;
  return [
    `${vote(live.term, votedFor)}.`,
    campaign === undefined ? '' : text.spokenVotes(campaign),
    votedFor !== null && live.term === sight.picture.live.marks?.term ? text.voteIsMarked : '',
    isMarked ? text.involved : '',
    spokenLog(sight, figure, live.detail.log),
  ].join(' ');
}
