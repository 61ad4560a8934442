import type { SliceState } from '../../model/run-chart.ts';

/** A label's preferred position and its width, in pixels. */
export interface WantedLabel {
  readonly left: number;
  readonly width: number;
}

export interface PlacedLabel extends WantedLabel {
  readonly row: number;
}

const MAX_ROWS = 3;
const GAP = 6;

/** Puts each label in the first row with space, or gives null if there is none. Labels must be sorted left to right. */
export function placeLabels(labels: readonly WantedLabel[], pictureWidth: number): (PlacedLabel | null)[] {
  const freeFrom = Array<number>(MAX_ROWS).fill(0);
  return labels.map(({ left: wanted, width }) => {
    const left = Math.min(wanted, pictureWidth - width);
    const row = freeFrom.findIndex((free) => free <= left);
    if (row < 0) return null;
    freeFrom[row] = left + width + GAP;
    return { left, width, row };
  });
}

/** A mark in a member's lane. `from` and `to` are indexes of the chart's time slices. */
export interface LaneMark {
  readonly state: Exclude<SliceState, 'idle'>;
  readonly from: number;
  to: number;
}

/** One mark per slice with a response. Consecutive waiting slices merge into one mark. */
export function marksOf(slices: readonly SliceState[]): LaneMark[] {
  const marks: LaneMark[] = [];
  for (const [at, state] of slices.entries()) {
    const last = marks.at(-1);
    if (last !== undefined && state === 'waiting' && slices[at - 1] === 'waiting') last.to += 1;
    else if (state !== 'idle') marks.push({ state, from: at, to: at + 1 });
  }
  return marks;
}
