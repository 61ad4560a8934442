import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { cellAt } from '../../../inspect/logs/grid.ts';
import type { LogSummary, ProgressView } from '../../../node/contract.ts';
import type { Figure } from '../figures.ts';
import { columnsOf, evenWidthOf, type Box, type Column } from './columns.ts';
import type { Cells, Sight } from './sight.ts';
import * as text from '../../texts/ring/reports.ts';

/** The width of a number beside a log, in CSS pixels: the least, and that of a digit. */
const NUMBER = { least: 44, digit: 7.5 };
/** A screen reader hears of the newest write among so many entries. */
const SPOKEN_ENTRIES = 12;

/** The logs under their indexes, with each commit index, and with the leader's match and next indexes. */
export function logCells(sight: Sight, figures: readonly Figure[], room: number, hasNumbers: boolean): Cells {
  const { picture, named, labelOf } = sight;
  const logs = figures.map(({ live }) => live?.detail.log ?? null);
  const marked = picture.live.marks?.index ?? null;
  const last = Math.max(0, ...logs.map((log) => log?.last ?? 0));
  const digits = String(last + 1).length;
  const numberWidth = hasNumbers ? Math.max(NUMBER.least, (digits + 1) * NUMBER.digit) : 0;
  const wanted = [...(marked === null ? [] : [marked]), ...named.indexes];
  // A lesson or a story adds one entry at a time, and needs the room for those that it names.
  const evenWidth = sight.sentence === '' ? evenWidthOf(last, picture.live.entries ?? [], labelOf) : null;
  const columns = columnsOf(logs, labelOf, wanted, room - 3 * numberWidth, evenWidth);
  const numbers = (...all: readonly (string | number | undefined)[]): unknown =>
    hasNumbers
      ? html`<span class="numbers" style="--width: ${numberWidth}px"
          >${all.map((one) => html`<span>${replaced(one)}</span>`)}</span
        >`
      : nothing;
  const place = ({ width, followsGap }: Column, look: string, content: unknown): unknown =>
    html`<span class="place ${look} ${followsGap ? 'after-gap' : ''}" style="--width: ${width}px"
      >${content}</span
    >`;
  return {
    heading: html`${columns.map((column) => place(column, named.indexes.includes(column.index) ? 'named' : '', replaced(column.index)))}
    ${numbers(text.commit, text.match, text.next)}`,
    of(figure) {
      const at = figures.indexOf(figure);
      const log = logs[at] ?? null;
      if (log === null) return nothing;
      const progress = progressOf(sight, figure);
      const isBehind = log.last < (columns[0]?.index ?? 0) - 1 && marked === null;
      return html`${
        isBehind
          ? html`<span class="behind soft">${text.endsAt(log.last)}</span>`
          : columns.map((column) => {
              const { index, boxes } = column;
              const look = [
                index === log.commitIndex ? 'commit' : '',
                index === progress?.matchIndex ? 'match' : '',
                index === progress?.nextIndex ? 'next' : '',
              ];
              return place(column, look.join(' '), boxOf(sight, figure, index, boxes[at]));
            })
      }${numbers(log.commitIndex, progress?.matchIndex, progress?.nextIndex)}`;
    },
  };
}

/** A changed text gets a new node. Otherwise the browser takes a centred text of another length for one that has moved. */
function replaced(content: string | number | undefined): unknown {
  return keyed(content, content);
}

function progressOf({ leader }: Sight, { name }: Figure): ProgressView | undefined {
  return leader?.live?.detail.progress.find((one) => one.name === name);
}

function boxOf({ picture, named }: Sight, { name }: Figure, index: number, box: Box | undefined): unknown {
  if (box === undefined) return nothing;
  const { kind, term, label } = box;
  const isMarked = index === picture.live.marks?.index;
  const isOfNamed = term !== null && (named.members.length === 0 || named.members.includes(name));
  const isNamed = isOfNamed && (named.indexes.includes(index) || named.writes.includes(label.text));
  const state = kind === 'applied' || kind === 'committed' ? 'committed' : kind;
  return html`<i
    class="box ${state} ${label.kind} ${isMarked ? 'marked' : ''} ${isNamed ? 'named' : ''}"
    style="--term: ${term ?? 0}"
    title=${text.entry(index, box, isMarked)}
    >${term === null ? nothing : html`<b>${term}</b><bdi>${replaced(label.text)}</bdi>`}</i
  >`;
}

/** The marked entry, or else the newest write, and the indexes. */
export function spokenLog(sight: Sight, figure: Figure, log: LogSummary): string {
  const boxAt = (index: number): Box => {
    const cell = cellAt(log, index);
    return { ...cell, label: sight.labelOf(index, cell.term, log.entries) };
  };
  const marked = sight.picture.live.marks?.index ?? null;
  const newest = Array.from({ length: Math.min(SPOKEN_ENTRIES, log.last) }, (_, back) => log.last - back);
  const index = marked ?? newest.find((one) => boxAt(one).label.kind === 'write');
  const entry = index === undefined ? '' : text.entry(index, boxAt(index), marked !== null);
  return `${entry} ${text.indexes(log, progressOf(sight, figure))}`;
}
