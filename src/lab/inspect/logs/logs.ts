import { css, html, nothing } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { keyed } from 'lit/directives/keyed.js';
import { live as liveValue } from 'lit/directives/live.js';
import { controls } from '../../common/look/controls.ts';
import { label } from '../../common/look/label.ts';
import { answerStyles, panelAnswer, panelHeading } from '../../common/panel-answer.ts';
import { Resized } from '../../common/resized.ts';
import type { Figure } from '../../diagram/layout/places.ts';
import { shortWordFor, wordFor, cardStyles } from '../../diagram/stage/card.ts';
import { factsOfRows, type RowScene } from '../../diagram/stage/scene.ts';
import { note } from '../../diagram/stage/rows/footnotes.ts';
import { entryText, indexesText, logCells, logLegend, boxStyles } from '../../diagram/stage/rows/logs.ts';
import { NO_CARD, tableOf, rowStyles } from '../../diagram/stage/rows/rows.ts';
import { markStyles, tintStyles } from '../../diagram/stage/mark-styles.ts';
import { cellAt } from '../../model/cells.ts';
import type { ShownCluster } from '../../playback/cluster-at.ts';
import { ClusterView } from '../cluster-view.ts';
import './entry.ts';
import type { ReadEntry } from './entry.ts';
import * as text from '../../texts/inspect.ts';
import * as views from '../../texts/views.ts';
import { compareLogs } from '../findings.ts';

/** The selected index, and the last index that gets a column. */
interface Selection {
  readonly index: number;
  readonly until: number;
}

/** The stage's logs with every entry, and the details of a selected one. */
@customElement('tabraft-logs')
export class Logs extends ClusterView {
  /** Reads an entry of this tab's own log. */
  @property({ attribute: false }) read: ReadEntry | null = null;
  /** Null while the rows follow the newest entries. */
  @state() private selection: Selection | null = null;
  /** The width of the rows, in em. */
  @state() private width = 24;
  @query('.stage') private readonly rows!: HTMLElement | null;

  static override readonly styles = [
    controls,
    answerStyles,
    cardStyles,
    tintStyles,
    rowStyles,
    boxStyles,
    markStyles,
    css`
      .stage {
        --em: 0.875rem;
        --row: 2.25rem;
        font-size: var(--em);
        line-height: 1.25;
      }
      .place[data-index] {
        cursor: pointer;
      }
      .legend {
        margin-block-start: var(--gap-2);
      }
      input {
        flex: 1;
        min-inline-size: 0;
        block-size: 24px;
        accent-color: var(--accent);
      }
      .opened {
        display: grid;
        gap: var(--gap-2);
        overflow-wrap: anywhere;
      }
    `,
  ];

  constructor() {
    super();
    new Resized(this, () => this.#measure());
  }

  #measure(): void {
    const { rows } = this;
    if (rows !== null && rows.clientWidth > 0)
      this.width = rows.clientWidth / Number.parseFloat(getComputedStyle(rows).fontSize);
  }

  protected override renderCluster({ at, members, picture }: ShownCluster): unknown {
    if (this.hidden) return nothing;
    const figures = members.map((member) => ({ ...member, place: NO_CARD }));
    const last = Math.max(0, ...members.map(({ live }) => live?.detail.log.last ?? 0));
    const index = this.selection === null || last === 0 ? null : Math.min(last, this.selection.index);
    const indexes = index === null ? [] : [index];
    const scene: RowScene = {
      ...factsOfRows(picture, figures, { entries: indexes }),
      isPast: at !== null,
      algorithm: 'raft',
      named: { members: [], indexes, terms: [], writes: [], isClient: false, algorithm: null },
      showsEveryEntry: true,
    };
    const { table, cells } = tableOf(scene, figures, this.width, (room) =>
      logCells(scene, figures, room, this.selection?.until),
    );
    const comparison = compareLogs(members);
    const answer =
      comparison.kind === 'unknown' && at !== null ? text.unobserved : text.comparison(comparison);
    return html`
      <section aria-labelledby="heading">
        ${panelHeading(views.logs)}
        ${panelAnswer(answer, at === null ? cells.note : `${text.isPast} ${cells.note}`)}
        <div class="stage" @click=${(event: Event) => this.#onClick(event, last)}>
          ${table}
          <div class="legend soft">
            ${logLegend()}${cells.signs.map(([sign, meaning]) => note(sign, meaning))}
          </div>
        </div>
        ${this.#slider(index, last)}
        <div class="opened small">
          <ul>
            ${figures.map((figure) => html`<li>${memberText(scene, figure, index)}</li>`)}
          </ul>
          <div aria-live="polite">
            ${index === null ? html`<p class="soft">${text.choose}</p>` : this.#contents(figures, index)}
          </div>
        </div>
      </section>
    `;
  }

  #slider(index: number | null, last: number): unknown {
    const onInput = ({ target }: Event): void => this.#goTo((target as HTMLInputElement).valueAsNumber);
    return html`<div class="row">
      <input
        type="range"
        aria-label=${text.entry}
        min="1"
        max=${Math.max(1, last)}
        .valueAsNumber=${liveValue(index ?? Math.max(1, last))}
        @input=${onInput}
      />
      <wa-button
        appearance=${index === null ? 'filled' : 'plain'}
        size="s"
        @click=${() => (this.selection = null)}
        >${label(text.newest, index === null ? text.followOn : text.follow)}</wa-button
      >
    </div>`;
  }

  /** Selects the clicked entry without moving the rows. A click on a collapsed range opens its nearer end. */
  #onClick({ target }: Event, last: number): void {
    const range = (target as Element).closest<HTMLElement>('[data-index]')?.dataset['index'];
    if (range === undefined) return;
    const [from = 1, to] = range.split('–').map(Number);
    const until = this.selection?.until ?? last;
    if (to === undefined && from <= until) this.selection = { index: from, until };
    else this.#goTo(from > until ? from : (to ?? from));
  }

  #goTo(index: number): void {
    this.selection = { index, until: index + 1 };
  }

  /** Only this tab's log can be read, but an entry of the same index and term is the same in every log (§5.3). */
  #contents(figures: readonly Figure[], index: number): unknown {
    const cells = figures.map(({ live }) => cellAt(live?.detail.log ?? null, index));
    const terms = new Set(cells.flatMap(({ term }) => term ?? []));
    // Read the entry again when its state changes, because its effect is known only after it was applied.
    return keyed(
      String(cells.map(({ kind }) => kind)),
      [...terms].map(
        (term) =>
          html`<tabraft-event-entry .index=${index} .term=${term} .read=${this.read}></tabraft-event-entry>`,
      ),
    );
  }
}

/** A member's role and indexes, and its entry at the selected index. */
function memberText(scene: RowScene, figure: Figure, index: number | null): unknown {
  const log = figure.live?.detail.log;
  const entry = log === undefined || index === null ? '' : entryText(scene, figure, index, log);
  const role = figure.state === 'stopped' ? shortWordFor(figure, true) : wordFor(figure, true);
  return html`<b>${figure.name}: ${role}.</b> ${entry}
    <span class="soft number">${log === undefined ? text.unknown : indexesText(scene, figure, log)}</span>`;
}
