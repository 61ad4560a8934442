import { LitElement, adoptStyles, html, nothing, svg } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { isCalm } from '../../common/reduced-motion.ts';
import { controls } from '../../common/controls.ts';
import { InSight } from '../../common/in-sight.ts';
import { Palette } from '../../common/palette.ts';
import { momentOf, type Moment, type Moments } from '../../common/playback/moments.ts';
import type { Playback } from '../../common/playback/playback.ts';
import { whenVisible } from '../../shell/when-visible.ts';
import { timeOf, type Picture } from '../../view.ts';
import type { Chosen } from './details/below.ts';
import type * as Details from './details/details.ts';
import { figuresOf } from './figures.ts';
import type { Flight, InFlight } from './flights.ts';
import { nodeAt } from './node.ts';
import { drawnLinks } from './links.ts';
import { areFew, isCrowd, placesOf } from './places.ts';
import { styles } from './styles.ts';
import * as text from '../texts/ring/ring.ts';

/** How often the words beside the members are updated during playback, in milliseconds. */
const RENEW_MS = 60;
/** The animation stops this long after the last event, until another comes. */
const SILENCE_MS = 3000;
/** So many members have room for a handle on each link. The voters within a crowd have less room. */
const ALL_HANDLES = { ring: 5, crowd: 4 };

/** The members as a ring, with their roles, their election timers and the messages between them. */
@customElement('tabraft-ring')
export class Ring extends LitElement {
  @property({ attribute: false }) view: Picture | null = null;
  /** Nobody can act on what is drawn. */
  @property({ attribute: false }) isFixed = false;
  @property({ attribute: false }) playback: Playback | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  /** The messages in flight, where no playback tells them. */
  @property({ attribute: false }) flights: readonly Flight[] = [];
  /** The diagram marks what this sentence names. */
  @property({ attribute: false }) sentence = '';
  /** The member on which a person acts, or the two ends of a link. */
  @state() private chosen: Chosen | null = null;
  /** Null: not loaded yet. */
  @state() private details: typeof Details | null = null;
  @query('canvas') private readonly canvas!: HTMLCanvasElement | null;

  #moment: Moment | null = null;
  #hub: string | null = null;
  #frame: number | null = null;
  #isDrawn = false;
  #renewedAt = 0;
  #measured: HTMLCanvasElement | null = null;
  /** The size of the canvas, in CSS pixels. */
  #size = { width: 0, height: 0 };
  #unsubscribe: (() => void) | null = null;
  readonly #inSight = new InSight(this, () => this.#animate());
  readonly #palette = new Palette(this, () => this.#animate());
  readonly #resized = new ResizeObserver((entries) => {
    this.#size = entries.at(-1)?.contentRect ?? this.#size;
    this.#animate();
  });

  static override readonly styles = [controls, styles];

  override connectedCallback(): void {
    super.connectedCallback();
    this.#unsubscribe = this.playback?.subscribe(() => this.#onPlayback()) ?? null;
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#unsubscribe?.();
    this.#unsubscribe = null;
    this.#measure(null);
    if (this.#frame !== null) cancelAnimationFrame(this.#frame);
    this.#frame = null;
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    if (changed.has('playback') && this.isConnected) {
      this.#unsubscribe?.();
      this.#unsubscribe = this.playback?.subscribe(() => this.#onPlayback()) ?? null;
    }
    this.#moment = this.#shownMoment();
    const ends = [this.chosen ?? []].flat();
    const isThere = (name: string): boolean =>
      this.#moment?.members.some((one) => one.name === name) === true;
    if (!ends.every(isThere)) this.chosen = null;
  }

  override firstUpdated(): void {
    whenVisible(() => void this.#load());
  }

  override updated(): void {
    this.#measure(this.canvas);
    this.#animate();
  }

  override render(): unknown {
    const { view } = this;
    const moment = this.#moment;
    if (view === null || moment === null) return nothing;
    const { members } = moment;
    const isLive = (this.playback?.mode ?? 'live') === 'live';
    // Keep the bar while looking back, also at a time without members: the reader needs it to return.
    if (members.length === 0 && isLive) return nothing;
    return html`
      <div class="scene ${isLive ? '' : 'past'}" @keydown=${this.#onKey}>${this.#scene(view, moment)}</div>
      ${
        this.isFixed
          ? nothing
          : html`<div class="below" @keydown=${this.#onKey}>
              ${this.details?.below(view, this.chosen, this.#hubOf(moment) !== null, () => this.#letGo())}
            </div>`
      }
    `;
  }

  #scene(view: Picture, moment: Moment): unknown {
    const { details, chosen } = this;
    const figures = figuresOf(moment, view.live.marks);
    const names = figures.flatMap(({ name, place }) => (place.isSmall ? [] : name));
    const links = drawnLinks(moment, placesOf(moment.members));
    const hasRows = !areFew(moment.members);
    const reports = details && new details.Reports(figures, view.live, hasRows);
    return html`<div
      class="layout ${hasRows ? 'many' : 'few'}"
      style="--members: ${figures.length}; --rows: ${names.length}"
    >
      <div class="stage">
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          ${links.map(
            ({ state, path, a, b }) =>
              svg`<line class=${path === null ? state : `${state} indirect`} x1=${a.x} y1=${a.y} x2=${b.x} y2=${b.y}></line>`,
          )}
        </svg>
        <canvas aria-hidden="true"></canvas>
        ${figures.length === 0 ? html`<p class="nobody soft">${text.nobody}</p>` : nothing}
        ${figures.map((figure) =>
          nodeAt(
            figure,
            reports?.at(figure),
            chosen === figure.name,
            this.isFixed ? null : () => this.#choose(figure.name),
          ),
        )}
        ${
          this.isFixed
            ? nothing
            : details?.handles(links, {
                names,
                hub: this.#hubOf(moment),
                rules: view.rules,
                chosen,
                onChoose: (ends) => this.#choose(ends),
              })
        }
      </div>
      ${hasRows ? html`<div class="rows small" aria-hidden="true">${reports?.rows()}</div>` : nothing}
    </div>`;
  }

  /** The member whose links have handles: the one that was chosen last, or else the leader. Null: all have. */
  #hubOf({ members, leader }: Moment): string | null {
    const isCrowded = isCrowd(members);
    const names = members.flatMap(({ name, kind }) => (kind === 'voter' || !isCrowded ? name : []));
    if (names.length <= ALL_HANDLES[isCrowded ? 'crowd' : 'ring']) return null;
    return [this.#hub, leader, ...names].find((name) => name !== null && names.includes(name)) ?? null;
  }

  async #load(): Promise<void> {
    // The page loads them too, and tells the person if that fails.
    const details = await import('./details/details.ts').catch(() => null);
    if (details === null) return;
    adoptStyles(this.renderRoot as ShadowRoot, [...Ring.elementStyles, ...details.styles]);
    this.details = details;
  }

  readonly #onKey = ({ key }: KeyboardEvent): void => {
    if (key === 'Escape' && this.chosen !== null) this.#letGo();
  };

  /** Returns the focus to where the panel was opened. */
  #letGo(): void {
    const name = String(this.chosen);
    this.chosen = null;
    for (const node of this.renderRoot.querySelectorAll<HTMLElement>('.node, .link'))
      if (node.dataset['name'] === name) node.focus();
  }

  #choose(chosen: Chosen): void {
    // The handle of a chosen link must stay, even if another member begins to lead.
    this.#hub = typeof chosen === 'string' ? chosen : this.#moment && this.#hubOf(this.#moment);
    this.chosen = String(this.chosen) === String(chosen) ? null : chosen;
  }

  #shownMoment(): Moment | null {
    const { view, playback, moments } = this;
    if (view === null) return null;
    if (playback === null || moments === null || playback.mode === 'live')
      return momentOf(view, timeOf(view));
    return this.details?.momentAt(moments, playback.at, view.live.events) ?? moments.before(playback.at);
  }

  #inFlight(): InFlight {
    const { view, playback } = this;
    if (view === null || playback === null) return { flights: [], skipped: 0 };
    return playback.inFlight(view.live.events);
  }

  /** Watches the canvas, which comes and goes with the members. */
  #measure(canvas: HTMLCanvasElement | null): void {
    if (canvas === this.#measured) return;
    this.#measured = canvas;
    this.#resized.disconnect();
    if (canvas !== null) this.#resized.observe(canvas);
  }

  #onPlayback(): void {
    this.requestUpdate();
    this.#animate();
  }

  /**
   * Requests frames while something moves and is visible. If the person wants less motion, messages are drawn only
   * while the view is paused.
   */
  #animate(): void {
    if (!this.#inSight.value) return;
    this.#frame ??= requestAnimationFrame((now) => {
      this.#frame = null;
      this.#draw(now);
    });
  }

  #draw(now: number): void {
    const { canvas, view, playback } = this;
    const moment = this.#moment;
    if (canvas === null || view === null || playback === null || moment === null) return;
    const { members } = moment;
    const places = new Map(placesOf(members).map((place, at) => [members[at]?.id ?? '', place]));
    const { isStill } = playback;
    const calm = isCalm();
    const { flights } = calm && !isStill ? { flights: [] } : this.#inFlight();
    if (flights.length > 0 || this.#isDrawn)
      this.details?.drawFlights(canvas, this.#size, flights, places, this.#palette.of);
    this.#isDrawn = flights.length > 0;
    if (isStill || calm) return;
    if (playback.mode === 'playing' && now - this.#renewedAt > RENEW_MS) {
      this.#renewedAt = now;
      this.requestUpdate();
    }
    const newest = view.live.events.at(-1)?.time ?? 0;
    if (playback.mode === 'playing' || newest + SILENCE_MS > playback.at) this.#animate();
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-ring': Ring;
  }
}
