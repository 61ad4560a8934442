import { html, nothing, css } from 'lit';
import { hasLeader, hasLog } from '../../../../harness/cluster/algorithms.ts';
import { icon } from '../../../common/look/icons.ts';
import { hueOf } from '../../../common/names.ts';
import { isAway } from '../../../model/view.ts';
import { shortWordFor } from '../card.ts';
import { isLarge, type Figure } from '../../layout/places.ts';
import { termOf } from './card-facts.ts';
import { footnotes } from './footnotes.ts';
import { logCells } from './logs.ts';
import { STORES } from './stores.ts';
import type { Cells, RowScene, StageScene } from '../scene.ts';
import { voters } from '../../../texts/stage.ts';
import * as text from '../../../texts/stage.ts';

/** The width of each kind of row header, in em. A header can show facts that do not fit on the member's card. */
const HEAD_WIDTH = { letter: 2.3, term: 7, vote: 9.8, voters: 12.4 };
/** The padding and the border of the rows' frame, in em. */
const FRAME_WIDTH = 1.8;

const UNKNOWN_ROW = html`<div class="track">
  <span class="unseen" style="--left: 0">${text.unknown}</span>
</div>`;

/** The place of a member without a card. Its row then shows its role and term. */
export const NO_CARD = { x: 0, y: 0, width: 0, height: 0, card: 'dot' } as const;

type Head = keyof typeof HEAD_WIDTH;

/** One row per member, with its log or registers. Screen readers get this information from the member's card. */
export function rows(scene: StageScene): unknown {
  const { figures, choice, named, picture, algorithm, host } = scene;
  const isShown = ({ place, isMarked, name }: Figure): boolean =>
    place.card !== 'dot' ||
    isMarked ||
    choice.isChosen({ kind: 'member', name }) ||
    named.members.includes(name);
  const shown = [
    ...figures.filter((figure) => choice.showsAllRows || isShown(figure)),
    ...ownObserver(scene),
  ];
  const store = hasLog(algorithm) ? null : STORES[algorithm];
  const { table, cells } = tableOf(
    scene,
    shown,
    host.room.width - FRAME_WIDTH,
    (room) => store?.cells(scene, room) ?? logCells(scene, shown, room),
  );
  return html`<p class="note"><b>${store?.title ?? text.logs}</b> ${cells.note}</p>
    ${table}
    ${
      figures.some(({ place }) => place.card === 'dot')
        ? html`<button
            class="tool"
            aria-pressed=${choice.showsAllRows ? 'true' : 'false'}
            @click=${() => choice.toggleRows()}
          >
            ${text.allRows(figures.length)}
          </button>`
        : nothing
    }
    ${picture.observers && html`<p class="note">${icon('observer')} ${text.observers(picture.observers.count)}</p>`}
    ${footnotes(scene, cells)}`;
}

/** Draws a row for each of these members. `width` and the `room` that remains for the cells are in em. */
export function tableOf(
  scene: RowScene,
  shown: readonly Figure[],
  width: number,
  cellsIn: (room: number) => Cells,
): { readonly table: unknown; readonly cells: Cells } {
  const head = headFor(scene, shown);
  const cells = cellsIn(width - HEAD_WIDTH[head]);
  const table = html`<div class="table" style="--head: ${HEAD_WIDTH[head]}" aria-hidden="true">
    <div class="heading">${cells.heading}</div>
    ${shown.map(
      (figure) =>
        html`<div class="member ${isAway(figure.state) ? 'off' : ''}" data-row=${figure.name}>
          ${headOf(scene, figure, head)}${figure.live === null ? UNKNOWN_ROW : cells.of(figure)}
        </div>`,
    )}
  </div>`;
  return { table, cells };
}

function headFor({ shows, algorithm }: RowScene, shown: readonly Figure[]): Head {
  if (shows.voters && shown.some(({ live }) => live?.detail.voters !== undefined)) return 'voters';
  const isOnCard = ({ place }: Figure): boolean =>
    isLarge(place) || (!hasLeader(algorithm) && place.card === 'compact');
  if (shown.every(isOnCard)) return 'letter';
  return shows.votes || shown.some(({ live }) => live?.detail.campaign !== undefined) ? 'vote' : 'term';
}

/** This tab's own row, if it is an observer. An observer has no name, and no place in the ring. */
function ownObserver({ picture, moment }: StageScene): Figure[] {
  const live = moment.nodes.find(({ memberId }) => memberId === picture.observers?.self);
  if (live === undefined) return [];
  const { memberId: id } = live;
  return [
    {
      id,
      name: '·',
      kind: 'learner',
      place: NO_CARD,
      state: 'running',
      role: 'observer',
      live,
      isMarked: false,
    },
  ];
}

function headOf(scene: RowScene, figure: Figure, head: Head): unknown {
  const { name, isMarked, live, place } = figure;
  const hasRoles = hasLeader(scene.algorithm);
  const hasFacts = head === 'term' || head === 'vote';
  const showsWord = hasFacts && (place.card === 'letter' || place.card === 'dot');
  const known = live?.detail.voters;
  return html`<span class="head">
    <span class="badge ${isMarked ? 'marked' : ''}" style="--hue: ${hueOf(name)}">${name.slice(0, 2)}</span>
    <span class="facts">
      ${showsWord ? html`<b>${shortWordFor(figure, hasRoles)}</b>` : nothing}
      ${hasFacts && live !== null && hasRoles ? termOf(scene, figure, live) : nothing}
      ${head === 'voters' && known !== undefined ? html`<span class="term">${voters(known)}</span>` : nothing}
    </span>
  </span>`;
}

export const rowStyles = css`
  .note {
    overflow: hidden;
    color: var(--ink-soft);
    font-size: 0.86em;
    line-height: 1.4;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .note b {
    margin-inline-end: 0.5em;
    color: var(--ink);
    font-weight: 650;
  }
  .logs {
    display: flex;
    flex-direction: column;
  }
  .logs > .tool {
    align-self: start;
  }
  /* Whole footnotes only: those that do not fit go to a second line, which is cut off. */
  .footnotes {
    display: flex;
    flex-wrap: wrap;
    column-gap: 1.2em;
    block-size: 1lh;
    margin-block-start: auto;
    overflow: clip;
    color: var(--ink-soft);
    font-size: 0.78em;
    line-height: 1.3;
  }
  .remark {
    padding-inline: 0.4em;
    border-radius: 0.3em;
    background: color-mix(in oklab, var(--accent) 16%, var(--surface));
    color: var(--ink);
  }
  .table {
    white-space: nowrap;
  }
  .heading {
    padding-inline-start: calc(var(--head) * var(--em));
    color: var(--ink-soft);
    font-size: 0.76em;
    font-variant-numeric: tabular-nums;
  }
  .track {
    position: relative;
    flex: 1;
    display: flex;
    align-items: center;
    contain: size layout;
  }
  .heading .track {
    block-size: calc(1.2 * var(--em));
  }
  .member {
    display: flex;
    block-size: var(--row);
  }
  .head {
    --badge: 1.9em;
    display: flex;
    align-items: center;
    gap: 0.45em;
    inline-size: calc(var(--head) * var(--em));
  }
  .stage .head .badge {
    font-size: var(--stage-small, min(0.85em, var(--row) / 2.2));
  }
  .facts {
    display: grid;
    line-height: 1.05;
  }
  .facts :is(b, .term) {
    font-size: 0.76em;
  }
  .numbers {
    display: flex;
    margin-inline-start: auto;
    font-variant-numeric: tabular-nums;
    text-align: end;
  }
  .numbers > * {
    inline-size: calc(var(--width) * var(--em));
  }
  .member .numbers {
    font-size: 0.9em;
  }
  .place,
  .memory,
  .unseen,
  .phases {
    position: absolute;
    inset: 0 auto 0 0;
    display: grid;
    align-items: center;
    translate: calc(var(--left) * var(--em));
  }
  .place {
    grid-auto-flow: column;
    grid-template-columns: minmax(0, 1fr);
    inline-size: calc(var(--width) * var(--em));
    padding: 0.17em;
    text-align: center;
  }
  .unseen {
    padding-inline-start: 0.3em;
    color: var(--ink-soft);
    font-size: 0.82em;
  }
  .memory {
    padding-inline-start: 0.3em;
    color: var(--doubt);
    font-size: 0.82em;
    font-weight: 600;
  }
  .band {
    inline-size: calc((var(--width) - 0.34) * var(--em));
    margin-inline-start: calc(0.17 * var(--em));
    padding: 0;
    border-block-end: 2px solid var(--edge);
    font-weight: 600;
    text-align: start;
  }
  .phases {
    max-inline-size: calc(100% - var(--left) * var(--em));
    align-content: center;
    padding-inline-start: 0.5em;
    overflow: hidden;
    line-height: 1.15;
  }
  .member .phases {
    font-size: 0.74em;
  }
  .phases .now {
    font-weight: 700;
  }
`;
