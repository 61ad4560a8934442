import { LitElement, css, html, unsafeCSS } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { messageOf } from '../../../core/common/error-text.ts';
import { controls } from '../../common/look/controls.ts';
import { VisibilityObserver } from '../../common/visibility.ts';
import { Palette } from '../../common/look/palette.ts';
import { timeOfDay } from '../../common/time-labels.ts';
import { pageTime } from '../../model/page-time.ts';
import type { Latency } from '../../model/findings.ts';
import * as text from '../../texts/inspect.ts';
import * as views from '../../texts/views.ts';
import type { LiveNodesView } from '../../model/view.ts';
import type { Playback } from '../../playback/playback.ts';
import { answerStyles, panelAnswer, panelHeading } from '../../common/panel-answer.ts';
import type { Line, Plot } from './plot.ts';
import { CurveCollector, type CurveSeries as CurveData } from './series.ts';

const PERIOD_MS = 1000;
const HEIGHT = 130;

interface Curve {
  readonly id: string;
  readonly title: string;
  readonly unit: string;
  readonly lines: readonly (Line & { readonly of: (data: CurveData) => readonly (number | null)[] })[];
}

const CURVES: readonly Curve[] = [
  {
    id: 'latency',
    title: text.titles.latency,
    unit: ' ms',
    lines: [
      { label: text.median, token: '--calm', of: ({ medianMs }) => medianMs },
      { label: text.worst, token: '--bad', dash: [4, 3], of: ({ worstMs }) => worstMs },
    ],
  },
  {
    id: 'throughput',
    title: text.titles.throughput,
    unit: '',
    lines: [{ label: text.committed, token: '--good', of: ({ throughput }) => throughput }],
  },
  {
    id: 'lag',
    title: text.titles.lag,
    unit: '',
    lines: [{ label: text.behind, token: '--doubt', of: ({ lag }) => lag }],
  },
];

/** Performance charts, redrawn only while visible. The plotting library loads when they scroll into view. */
@customElement('tabraft-curves')
export class Curves extends LitElement {
  @property({ attribute: false }) live: LiveNodesView | null = null;
  @property({ attribute: false }) playback: Playback | null = null;
  @state() private problem: string | null = null;
  @state() private latency: Latency | null = null;
  /** The latest values as text, for users who cannot see the charts. */
  @state() private latest: readonly string[] = CURVES.map(() => text.nothing);

  readonly #collector = new CurveCollector();
  #plots: readonly Plot[] | null = null;
  #timer: ReturnType<typeof setInterval> | null = null;
  #isLoading = false;
  #unsubscribe: (() => void) | null = null;
  readonly #visibility = new VisibilityObserver(this, (isVisible) => {
    if (!isVisible) return;
    this.#show();
    void this.#load();
  });
  readonly #palette = new Palette(this, () => {
    for (const plot of this.#plots ?? []) plot.repaint();
  });
  readonly #resized = new ResizeObserver(() => {
    for (const [at, plot] of (this.#plots ?? []).entries()) plot.resize(this.#hosts[at]?.clientWidth ?? 0);
  });

  static override readonly styles = [
    controls,
    answerStyles,
    css`
      .plot {
        block-size: ${HEIGHT}px;
        overflow: clip;
      }
      .title {
        display: grid;
        min-block-size: 2lh;
        align-content: start;
      }
      /* The two latencies may need a second line. */
      @media (max-width: 30rem) {
        figure:first-of-type .title {
          min-block-size: 3lh;
        }
      }
    `,
  ];

  override connectedCallback(): void {
    super.connectedCallback();
    this.#timer = setInterval(() => this.#show(), PERIOD_MS);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#resized.disconnect();
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
    this.#unsubscribe?.();
    this.#unsubscribe = null;
    for (const plot of this.#plots ?? []) plot.destroy();
    this.#plots = null;
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    this.#unsubscribe ??= this.playback?.subscribe(() => this.#show()) ?? null;
    if (changed.has('live') && this.live !== null)
      this.#collector.take(this.live, this.playback?.present?.now() ?? pageTime());
  }

  override render(): unknown {
    return html`
      <section aria-labelledby="heading">
        ${panelHeading(views.curves)}
        ${this.latency === null ? panelAnswer(text.noCommit, text.howToMeasure) : panelAnswer(text.typical(this.latency), text.measured(this.latency))}
        ${this.problem === null ? null : html`<p class="bad">${this.problem}</p>`}
        ${CURVES.map(
          ({ id, title }, at) =>
            html`<figure style="margin: 0" aria-labelledby="title-${id}">
              <figcaption class="title small">
                <strong id="title-${id}">${title}</strong>
                <span class="soft number">${this.latest[at]}</span>
              </figcaption>
              <div class="plot" aria-hidden="true"></div>
            </figure>`,
        )}
      </section>
    `;
  }

  get #hosts(): HTMLElement[] {
    return [...this.renderRoot.querySelectorAll<HTMLElement>('.plot')];
  }

  async #load(): Promise<void> {
    if (this.#isLoading || this.#plots !== null) return;
    this.#isLoading = true;
    try {
      const { Plot, plotStyles } = await import('./plot.ts');
      const sheet = unsafeCSS(plotStyles).styleSheet;
      const root = this.renderRoot as ShadowRoot;
      if (!this.isConnected) return;
      if (sheet !== undefined) root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
      this.#plots = CURVES.map(({ lines, unit }, at) => {
        const host = this.#hosts[at];
        if (host === undefined) throw new Error('a curve has no place');
        this.#resized.observe(host);
        const choose = (moment: number): void => this.playback?.seek(1000 * moment);
        return new Plot(host, { lines, unit, height: HEIGHT }, this.#palette.of, choose);
      });
      this.#show();
    } catch (error) {
      this.problem = text.notLoaded(messageOf(error));
    } finally {
      this.#isLoading = false;
    }
  }

  #show(): void {
    if (!this.#visibility.value || document.hidden) return;
    const data = this.#collector.curves;
    const isLive = (this.playback?.mode ?? 'live') === 'live';
    const moment = isLive || this.playback === null ? null : this.playback.at / 1000;
    this.latency = this.#collector.latency;
    this.latest = CURVES.map((curve) =>
      moment === null ? newestValues(curve, data) : valuesAt(curve, data, moment),
    );
    for (const [at, { lines }] of CURVES.entries())
      this.#plots?.[at]?.show([data.seconds, ...lines.map(({ of }) => of(data))], moment);
  }
}

/** Formats the latest measurement, and adds its age if it is not current. */
function newestValues(curve: Curve, data: CurveData): string {
  const place = curve.lines[0]?.of(data).findLastIndex((value) => value !== null) ?? -1;
  const values = valuesOf(curve, data, place);
  if (values === null) return text.nothing;
  const ago = data.seconds.length - 1 - place;
  return ago <= 1 ? values : text.ago(values, ago);
}

/** Formats a curve's values at `moment`, which is in seconds since the epoch. */
function valuesAt(curve: Curve, data: CurveData, moment: number): string {
  const values = valuesOf(curve, data, data.seconds.indexOf(Math.floor(moment)));
  const time = timeOfDay(1000 * moment);
  return values === null ? text.nothingAt(time) : text.at(values, time);
}

/** Formats each line's name and value at data index `place`. Returns null if there is no measurement there. */
function valuesOf({ lines, unit }: Curve, data: CurveData, place: number): string | null {
  const values = lines.flatMap(({ label, dash, of }) => {
    const value = of(data)[place] ?? null;
    if (value === null) return [];
    const name = dash === undefined ? label : text.dashed(label);
    return text.latest(name, unit === '' ? String(value) : `${value.toFixed(1)}${unit}`);
  });
  return values.length === 0 ? null : values.join(', ');
}
