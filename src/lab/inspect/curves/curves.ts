import { LitElement, css, html, unsafeCSS } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { messageOf } from '../../../core/common/error-text.ts';
import { controls } from '../../common/controls.ts';
import { formatTime } from '../../common/texts/format.ts';
import { InSight } from '../../common/in-sight.ts';
import { Palette } from '../../common/palette.ts';
import { pageTime } from '../../page-time.ts';
import * as text from '../texts/curves/curves.ts';
import * as views from '../../shell/texts/views.ts';
import type { LiveNodesView } from '../../view.ts';
import type { Playback } from '../../common/playback/playback.ts';
import type { Line, Plot } from './plot.ts';
import { CurveCollector, SHOWN_S, type CurveSeries as CurveData } from './series.ts';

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

/**
 * Shows how fast the cluster is, while somebody looks. The plotting library is loaded when the reader scrolls to it.
 */
@customElement('tabraft-curves')
export class Curves extends LitElement {
  @property({ attribute: false }) live: LiveNodesView | null = null;
  @property({ attribute: false }) playback: Playback | null = null;
  @state() private problem: string | null = null;
  /** The newest values in words, for people who cannot see the curves. */
  @state() private latest: readonly string[] = CURVES.map(() => text.nothing);

  readonly #collector = new CurveCollector();
  #plots: readonly Plot[] | null = null;
  #timer: ReturnType<typeof setInterval> | null = null;
  #isLoading = false;
  #unsubscribe: (() => void) | null = null;
  readonly #inSight = new InSight(this, (isInSight) => {
    if (isInSight) void this.#load();
  });
  readonly #palette = new Palette(this, () => {
    for (const plot of this.#plots ?? []) plot.repaint();
  });
  readonly #resized = new ResizeObserver(() => {
    for (const [at, plot] of (this.#plots ?? []).entries()) plot.resize(this.#hosts[at]?.clientWidth ?? 0);
  });

  static override readonly styles = [
    controls,
    css`
      .plot {
        block-size: ${HEIGHT}px;
        overflow: clip;
      }
      .title {
        display: grid;
        min-block-size: 2.8em;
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
        <header>
          <h2 id="heading">${views.curves}</h2>
          <span class="small soft">${text.shown(SHOWN_S / 60)}</span>
        </header>
        ${this.problem === null ? null : html`<p class="bad">${this.problem}</p>`}
        ${CURVES.map(
          ({ id, title, lines }, at) =>
            html`<figure style="margin: 0" aria-labelledby="title-${id}">
              <figcaption class="title small">
                <span id="title-${id}">${title}</span>
                <span class="soft number"
                  >${text.latest(lines.map(keyOf).join(', '), this.latest[at] ?? '')}</span
                >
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
    if (!this.#inSight.value || document.hidden) return;
    const data = this.#collector.curves;
    const isLive = (this.playback?.mode ?? 'live') === 'live';
    const moment = isLive || this.playback === null ? null : this.playback.at / 1000;
    this.latest = CURVES.map(({ lines, unit }) =>
      valuesOf(
        lines.map(({ of }) => of(data)),
        unit,
        moment === null ? null : { at: data.seconds.indexOf(Math.floor(moment)), ms: 1000 * moment },
      ),
    );
    for (const [at, { lines }] of CURVES.entries())
      this.#plots?.[at]?.show([data.seconds, ...lines.map(({ of }) => of(data))], moment);
  }
}

/**
 * Names a line, and how it is drawn if there are several. It is short, because it must not wrap when numbers grow.
 */
function keyOf({ label, dash }: Line, _at: number, { length }: readonly unknown[]): string {
  return length === 1 ? label : `${label} ${dash === undefined ? '—' : '┄'}`;
}

/**
 * The values at this moment: its place in the lines, and its time. Without one, those of the newest second with a
 * measurement, and how long ago that is if it is not the last one.
 */
function valuesOf(
  lines: readonly (readonly (number | null)[])[],
  unit: string,
  moment: { readonly at: number; readonly ms: number } | null,
): string {
  if (moment !== null) {
    const then = lines.map((line) => textOf(line[moment.at] ?? null, unit));
    return text.at(then.join(', '), formatTime(moment.ms));
  }
  const [first = []] = lines;
  const at = first.findLastIndex((value) => value !== null);
  if (at < 0) return '–';
  const values = lines.map((line) => textOf(line[at] ?? null, unit));
  const ago = first.length - 1 - at;
  return ago <= 1 ? values.join(', ') : text.ago(values.join(', '), ago);
}

function textOf(value: number | null, unit: string): string {
  if (value === null) return '–';
  return `${unit === '' ? String(value) : value.toFixed(1)}${unit}`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-curves': Curves;
  }
}
