import { LitElement, adoptStyles, html, nothing, svg } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import type { Algorithm } from '../../api.ts';
import { isCalm } from '../../common/reduced-motion.ts';
import { controls } from '../../common/controls.ts';
import { InSight } from '../../common/in-sight.ts';
import { Palette } from '../../common/palette.ts';
import { momentOf, type Moment, type Moments } from '../../common/playback/moments.ts';
import type { Playback } from '../../common/playback/playback.ts';
import { whenVisible } from '../../shell/when-visible.ts';
import { timeOf, type Picture } from '../../view.ts';
import type { Choice } from './details/choice.ts';
import type * as Details from './details/details.ts';
import { figuresOf } from './figures.ts';
import type { Flight } from './flights.ts';
import { nodeAt } from './node.ts';
import { drawnLinks } from './links.ts';
import { placesOf } from './places.ts';
import { styles } from './styles.ts';
import * as text from '../texts/ring/ring.ts';

/** How often the rows are updated during playback, in milliseconds. */
const RENEW_MS = 60;
/** The animation stops this long after the last event, until another comes. */
const SILENCE_MS = 3000;

/** The diagram: the members as a ring with their messages, the client, and a row for each member's log or registers. */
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
  /** The cluster when the sentence was said. The diagram shows it in place of a present that differs. */
  @property({ attribute: false }) saidIn: Picture | null = null;
  /** Null: not loaded yet. */
  @state() private details: typeof Details | null = null;
  /** The width of the rows, in CSS pixels. */
  @state() private width = 0;
  @query('canvas') private readonly canvas!: HTMLCanvasElement | null;

  /** What the person has chosen in the diagram. Null: the details are not loaded yet. */
  #choice: Choice | null = null;
  #moment: Moment | null = null;
  /** Null: the diagram shows the present, or what the playback says. */
  #held: Picture | null = null;
  #algorithm: Algorithm = 'raft';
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
    for (const { target, contentRect } of entries)
      if (target === this.#measured) this.#size = contentRect;
      else this.width = Math.floor(contentRect.width);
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
    this.#held = this.#isLive ? (this.#choice?.heldPicture() ?? null) : null;
    this.#moment = this.#shownMoment();
    this.#choice?.follow(this.#moment);
  }

  override firstUpdated(): void {
    whenVisible(() => void this.#load());
  }

  override updated(): void {
    this.toggleAttribute('abd', this.#algorithm === 'abd');
    this.#measure(this.canvas);
    this.#animate();
  }

  override render(): unknown {
    const { view, details } = this;
    const moment = this.#moment;
    if (view === null || moment === null) return nothing;
    // Keep the bar while looking back, also at a time without members: the reader needs it to return.
    if (moment.members.length === 0 && this.#isLive) return nothing;
    const picture = this.#held ?? view;
    const figures = figuresOf(moment, picture.live.marks);
    const choice = this.#choice;
    const until = this.#isLive ? Infinity : (this.playback?.at ?? Infinity);
    const sight =
      choice && details?.sightOf({ picture, moment, figures, until, sentence: this.sentence, choice });
    this.#algorithm = sight?.algorithm ?? 'raft';
    const links = drawnLinks(moment, placesOf(moment.members));
    // A moment with fewer members takes the room of the present, so that the slider below stays where it is.
    const sizing = view.status.members.length > figures.length ? view.status.members : moment.members;
    const rows = placesOf(sizing).filter(({ isSmall }) => !isSmall).length;
    return html`
      <div
        class="scene ${this.#isLive && this.#held === null ? '' : 'past'}"
        @keydown=${choice?.onKey ?? nothing}
      >
        <div
          class="layout ${sizing.length > 3 ? 'many' : 'few'} ${this.isFixed ? 'fixed' : ''}"
          style="--members: ${sizing.length}; --rows: ${rows}"
        >
          <div class="top">
            <div class="client small">${sight && details?.client(sight)}</div>
            <div class="stage" @click=${this.#onStageClick}>
              <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
                ${links.map(
                  ({ state, path, a, b }) =>
                    svg`<line class=${path === null ? state : `${state} indirect`} x1=${a.x} y1=${a.y} x2=${b.x} y2=${b.y}></line>`,
                )}
                ${sight && details?.clientLine(sight)}
              </svg>
              ${figures.length === 0 ? html`<p class="nobody soft">${text.nobody}</p>` : nothing}
              ${figures.map((figure) =>
                nodeAt(figure, {
                  isAbd: this.#algorithm === 'abd',
                  voters: moment.members.filter(({ kind }) => kind === 'voter').length,
                  isNamed: sight?.named.members.includes(figure.name) === true,
                  isChosen: choice?.chosen === figure.name,
                  spoken: (sight && details?.spoken(sight, figure)) ?? '',
                  onChoose: this.isFixed ? null : () => this.#choice?.choose(figure.name),
                }),
              )}
              ${this.isFixed ? nothing : sight && details?.handles(links, sight)}
              <canvas aria-hidden="true"></canvas>
            </div>
          </div>
          <div class="rows">${sight && details?.rows(sight, this.width)}</div>
        </div>
      </div>
      <div class="below ${this.isFixed ? 'fixed' : ''}" @keydown=${choice?.onKey ?? nothing}>
        ${sight && details?.below(sight, this.#held !== null)}
      </div>
    `;
  }

  /** The messages of the shown algorithm that are in flight at the shown moment. */
  inFlight(): readonly Flight[] {
    const { view, playback, details } = this;
    if (view === null || details === null || this.#held !== null) return [];
    const flights = playback?.inFlight(view.live.events).flights ?? this.flights;
    return flights.filter((flight) => details.algorithmOf(flight) === this.#algorithm);
  }

  get #isLive(): boolean {
    return (this.playback?.mode ?? 'live') === 'live';
  }

  async #load(): Promise<void> {
    // The page loads them too, and tells the person if that fails.
    const details = await import('./details/details.ts').catch(() => null);
    if (details === null) return;
    adoptStyles(this.renderRoot as ShadowRoot, [...Ring.elementStyles, ...details.styles]);
    this.#choice = new details.Choice(this);
    this.details = details;
  }

  /** A click beside the buttons chooses the nearest message. The keyboard has the button below the diagram. */
  readonly #onStageClick = ({ target, clientX, clientY }: MouseEvent): void => {
    const { canvas, details } = this;
    if (canvas === null || details === null || this.isFixed || (target as Element).closest('button') !== null)
      return;
    const box = canvas.getBoundingClientRect();
    const flight = details.flightNear(clientX - box.x, clientY - box.y, box, this.inFlight(), this.#places());
    if (flight !== null) this.#choice?.chooseMessage(flight);
  };

  #shownMoment(): Moment | null {
    const { view, playback, moments } = this;
    if (view === null) return null;
    if (playback === null || moments === null || this.#isLive)
      return momentOf(this.#held ?? view, timeOf(view));
    return this.details?.momentAt(moments, playback.at, view.live.events) ?? moments.before(playback.at);
  }

  #places(): Map<string, ReturnType<typeof placesOf>[number]> {
    const members = this.#moment?.members ?? [];
    return new Map(placesOf(members).map((place, at) => [members[at]?.id ?? '', place]));
  }

  /** Watches the canvas and the rows, which come and go with the members. */
  #measure(canvas: HTMLCanvasElement | null): void {
    if (canvas === this.#measured) return;
    this.#measured = canvas;
    this.#resized.disconnect();
    if (canvas === null) return;
    for (const part of this.renderRoot.querySelectorAll('canvas, .rows')) this.#resized.observe(part);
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
    if (canvas === null || view === null) return;
    const isStill = playback?.isStill ?? true;
    const calm = isCalm();
    const flights = calm && !isStill ? [] : this.inFlight();
    if (flights.length > 0 || this.#isDrawn) {
      const chosen = this.#choice?.message ?? null;
      this.details?.drawFlights(canvas, this.#size, { flights, chosen }, this.#places(), this.#palette.of);
    }
    this.#isDrawn = flights.length > 0;
    if (playback === null || isStill || calm) return;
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
