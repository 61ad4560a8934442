import { html, nothing } from 'lit';
import { hueOf } from '../../../common/names.ts';
import { isAway, type LiveView, type Marks } from '../../../view.ts';
import type { Figure } from '../figures.ts';
import { roleLine } from '../node.ts';
import { columnsOf, type Box, type Column } from './columns.ts';
import * as text from '../../texts/ring/reports.ts';
import { vote } from '../../texts/ring/node.ts';

/** What the members report about themselves: term, vote and the end of the log, with the marks of a violation. */
export class Reports {
  /** The members that have room for a report. */
  readonly #figures: readonly Figure[];
  readonly #columns: readonly Column[];
  readonly #marks: Marks | undefined;

  /** `hasRows`: the reports are rows beside the ring, and only a screen reader finds them at the members. */
  constructor(
    figures: readonly Figure[],
    { entries, marks }: LiveView,
    private readonly hasRows: boolean,
  ) {
    this.#figures = figures.filter(({ place, isMarked }) => !place.isSmall || isMarked);
    const logs = this.#figures.map(({ live }) => live?.detail.log ?? null);
    this.#columns = columnsOf(logs, entries, marks?.index ?? null);
    this.#marks = marks;
  }

  /** For the member's place in the ring. */
  at(figure: Figure): unknown {
    if (!this.#figures.includes(figure)) return nothing;
    return html`${this.#vote(figure)} ${this.hasRows ? nothing : this.#log(figure)}
      <span class="hidden-text">${this.#spoken(figure)}</span>`;
  }

  /** One row for each member, as in Figure 7 of the paper. */
  rows(): unknown {
    return this.#figures.map(
      (figure) =>
        html`<div class="member ${figure.isMarked ? 'marked' : ''} ${figure.live === null ? 'silent' : ''}">
          <span class="badge" style="--hue: ${hueOf(figure.name)}">${figure.name.slice(0, 2)}</span>
          <span class="about ${isAway(figure.state) ? 'soft' : ''}"
            >${roleLine(figure)} ${this.#vote(figure)}</span
          >
          ${this.#log(figure)}
        </div>`,
    );
  }

  #vote(figure: Figure): unknown {
    const { live } = figure;
    if (live === null) return nothing;
    const { votedFor } = live.detail;
    return votedFor !== null && live.term === this.#marks?.term
      ? html`<mark class="vote">${text.markedVote(live.term, votedFor)}</mark>`
      : html`<span class="vote">${vote(live.term, votedFor)}</span>`;
  }

  #log(figure: Figure): unknown {
    if (figure.live === null) return nothing;
    const at = this.#figures.indexOf(figure);
    const later = ({ live }: Figure): number => (live?.detail.log.last ?? 0) - (this.#columns[0]?.index ?? 0);
    const mostLater = Math.max(...this.#figures.map(later));
    return html`<span class="log" aria-hidden="true"
      >${
        mostLater > 0
          ? html`<span class="later" style="--width: ${text.later(mostLater).length}"
              >${later(figure) > 0 ? text.later(later(figure)) : nothing}</span
            >`
          : nothing
      }${this.#columns.map((column) => boxOf(column, column.boxes[at]))}</span
    >`;
  }

  /** What the eye gets from the log and the marks: the marked entry, or else the newest write. */
  #spoken(figure: Figure): string {
    const { live, isMarked } = figure;
    const at = this.#figures.indexOf(figure);
    const column = this.#columns.find((one) => one.isMarked || one.boxes[at]?.label.kind === 'write');
    const box = live === null ? undefined : column?.boxes[at];
    const isVoteMarked = live !== null && live.detail.votedFor !== null && live.term === this.#marks?.term;
    return [
      isVoteMarked ? text.voteIsMarked : '',
      isMarked ? text.involved : '',
      column === undefined || box === undefined ? '' : text.entry(column.index, box, column.isMarked),
    ].join(' ');
  }
}

function boxOf({ index, width, isMarked }: Column, box: Box | undefined): unknown {
  if (box === undefined) return nothing;
  const { kind, term, label, showsTerm } = box;
  const word =
    isMarked && term === null ? text.instead[kind] : label.kind === 'write' ? label.text : undefined;
  return html`<i
    class="box ${lookOf(box)} ${isMarked ? 'marked' : ''} ${width === 0 ? 'thin' : ''}"
    style="--width: ${width}; --term: ${term ?? 0}"
    title=${text.entry(index, box, isMarked)}
    >${showsTerm ? html`<b>${term}</b>` : nothing}${word === undefined ? nothing : html`<bdi>${word}</bdi>`}</i
  >`;
}

function lookOf({ kind, label }: Box): string {
  if (kind === 'none' || kind === 'compacted') return kind;
  return `${label.kind} ${kind === 'applied' || kind === 'committed' ? 'committed' : 'pending'}`;
}
