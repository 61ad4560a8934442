import { html, nothing } from 'lit';
import { hasLeader, hasLog } from '../../../model/algorithms.ts';
import { icon } from '../../../common/look/icons.ts';
import { hueOf } from '../../../common/names.ts';
import { isAway } from '../../../model/view.ts';
import { shortWordFor } from '../common/card.ts';
import type { Figure } from '../../layout/figures.ts';
import { isLarge } from '../../layout/places.ts';
import { termOf } from './card-facts.ts';
import { footnotes } from './footnotes.ts';
import { logCells } from './logs.ts';
import { STORES } from './stores.ts';
import type { Cells, RowScene, StageScene } from '../common/scene.ts';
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
    ${footnotes(scene, cells.signs)}`;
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
