import uPlot from 'uplot';
import type { ColourOf } from '../../common/look/palette.ts';
import { placesAlone } from './series.ts';
import styles from 'uplot/dist/uPlot.min.css?inline';

/** The minimum span of the time axis. */
const LEAST_SHOWN_S = 10;

const FONT = '11px system-ui, sans-serif';
/** Wide enough for "10000 ms", so that a slow commit does not shift the plot. Only longer labels widen the axis. */
const LEAST_AXIS_PX = 68;
/** uPlot leaves 5 pixels between a label and the plot. The rest is a margin. */
const AXIS_GAP_PX = 8;
const TIME_LABEL_PX = 60;

export const plotStyles: string = styles;

export interface Line {
  readonly label: string;
  /** A colour token of theme.css. */
  readonly token: string;
  readonly dash?: number[];
}

export interface PlotLook {
  readonly lines: readonly Line[];
  readonly unit: string;
  readonly height: number;
}

export type PlotData = readonly [readonly number[], ...(readonly (number | null)[])[]];

/** A scrolling time-series plot. */
export class Plot {
  /** The playback position in seconds since the epoch, or null if the view is live. */
  #moment: number | null = null;
  readonly #plot: uPlot;

  /** `choose` receives the time that the user clicks, in seconds since the epoch. */
  constructor(
    host: HTMLElement,
    { lines, unit, height }: PlotLook,
    colour: ColourOf,
    choose: (moment: number) => void,
  ) {
    const axis = (): uPlot.Axis => ({
      stroke: () => colour('--ink-soft'),
      grid: { stroke: () => colour('--line'), width: 1 },
      ticks: { show: false },
      font: FONT,
    });
    this.#plot = new uPlot(
      {
        width: host.clientWidth,
        height,
        // Leave space for half of a time label that is centred on the right edge.
        padding: [null, TIME_LABEL_PX / 2, null, null],
        legend: { show: false },
        cursor: { show: false },
        hooks: { draw: [(plot) => this.#drawMoment(plot, colour('--ink'))] },
        scales: {
          x: { range: timeRange },
          y: { range: (_plot, _low, high) => [0, Math.max(1, (high || 0) * 1.1)] },
        },
        axes: [
          { ...axis(), size: 26, space: TIME_LABEL_PX, values: (_plot, splits) => splits.map(clockTime) },
          {
            ...axis(),
            size: widthOfLabels,
            values: (_plot, splits) => splits.map((value) => `${value}${unit}`),
          },
        ],
        series: [
          {},
          ...lines.map(({ label, token, dash = [] }) => ({
            label,
            stroke: () => colour(token),
            width: 1.75,
            dash,
            spanGaps: false,
            points: {
              size: 4,
              show: true,
              filter: (plot: uPlot, line: number) => placesAlone(plot.data[line] ?? []),
            },
          })),
        ],
      },
      [[], ...lines.map(() => [])],
      host,
    );
    this.#plot.over.addEventListener('click', ({ offsetX }) => choose(this.#plot.posToVal(offsetX, 'x')));
  }

  show(data: PlotData, moment: number | null): void {
    this.#moment = moment;
    const [seconds, ...values] = data;
    this.#plot.setData([[...seconds], ...values.map((one) => [...one])]);
  }

  resize(width: number): void {
    if (width > 0 && width !== this.#plot.width) this.#plot.setSize({ width, height: this.#plot.height });
  }

  #drawMoment(plot: uPlot, colour: string): void {
    if (this.#moment === null) return;
    const { ctx, bbox } = plot;
    const x = plot.valToPos(this.#moment, 'x', true);
    if (x < bbox.left || x > bbox.left + bbox.width) return;
    ctx.fillStyle = colour;
    ctx.fillRect(x - devicePixelRatio / 2, bbox.top, devicePixelRatio, bbox.height);
  }

  /** Draws everything again in the current colours. */
  repaint(): void {
    this.#plot.redraw();
  }

  destroy(): void {
    this.#plot.destroy();
  }
}

/** The range of the time axis. By default, uPlot would show a whole day for a single data point. */
function timeRange({ data: [seconds] }: uPlot, low: number): [number, number] {
  const newest = seconds.at(-1) ?? low;
  return [Math.min(low, newest - LEAST_SHOWN_S), newest];
}

/** The axis width needed for `labels`, which is null until uPlot has chosen them. */
function widthOfLabels({ ctx }: uPlot, labels: readonly string[] | null): number {
  ctx.save();
  ctx.font = FONT;
  const widths = (labels ?? []).map((label) => Math.ceil(ctx.measureText(label).width) + AXIS_GAP_PX);
  ctx.restore();
  return Math.max(LEAST_AXIS_PX, ...widths);
}

function clockTime(second: number): string {
  return new Date(second * 1000).toLocaleTimeString([], { hour12: false });
}
