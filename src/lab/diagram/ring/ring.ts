import { LitElement, html, nothing, svg } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { isCalm } from '../../common/reduced-motion.ts';
import { controls } from '../../common/controls.ts';
import { InSight } from '../../common/in-sight.ts';
import { Palette } from '../../common/palette.ts';
import { momentOf, type Moment, type Moments } from '../../common/playback/moments.ts';
import type { Playback } from '../../common/playback/playback.ts';
import { timeOf, type Picture } from '../../view.ts';
import { drawFlights } from './draw.ts';
import { FLIGHT_KINDS, flightsAt, type InFlight } from './flights.ts';
import { linkText } from '../texts/ring/link.ts';
import { nodeAt } from './node.ts';
import { drawnLinks, type DrawnLink } from './links.ts';
import { isCrowd, placesOf } from './places.ts';
import { styles } from './styles.ts';
import * as text from '../texts/ring/ring.ts';

/** How often the words beside the members are updated during playback, in milliseconds. */
const RENEW_MS = 60;
/** The animation stops this long after the last event, until another comes. */
const SILENCE_MS = 3000;

/** The members as a ring, with their roles, their election timers and the messages between them. */
@customElement('tabraft-ring')
export class Ring extends LitElement {
  @property({ attribute: false }) view: Picture | null = null;
  /** Nobody can act on what is drawn. */
  @property({ attribute: false }) isFixed = false;
  @property({ attribute: false }) playback: Playback | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  /** The member on which a person acts, or the two ends of a link. */
  @state() private chosen: string | readonly [string, string] | null = null;
  @query('canvas') private readonly canvas!: HTMLCanvasElement | null;

  #moment: Moment | null = null;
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
    const places = placesOf(members);
    const links = drawnLinks(moment, places);
    const size = members.length <= 3 ? 'few' : isCrowd(members) ? 'crowd' : '';
    return html`
      <div
        class="stage ${isLive ? '' : 'past'} ${size}"
        style="--learners: ${places.filter(({ isSmall }) => isSmall).length}"
        @keydown=${this.#onKey}
      >
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          ${links.map(
            ({ state, a, b }) => svg`<line class=${state} x1=${a.x} y1=${a.y} x2=${b.x} y2=${b.y}></line>`,
          )}
        </svg>
        <canvas aria-hidden="true"></canvas>
        ${members.length === 0 ? html`<p class="nobody soft">${text.nobody}</p>` : nothing}
        ${this.isFixed ? nothing : links.filter(({ a, b }) => !a.isSmall && !b.isSmall).map((link) => this.#linkButton(link))}
        ${members.map((member, at) =>
          nodeAt(
            member,
            places[at],
            moment,
            this.chosen === member.name,
            this.isFixed ? null : () => this.#choose(member.name),
          ),
        )}
      </div>
      ${
        this.isFixed
          ? nothing
          : html`<p class="hint small soft">${text.hint}</p>
              ${this.#below(view)}`
      }
    `;
  }

  /** What the shapes mean, or what can be done to the chosen member. Both take the same room, so that nothing moves. */
  #below(view: Picture): unknown {
    // People can act only on the current state, so that shows even during playback.
    const member = view.status.members.find(({ name }) => name === this.chosen) ?? null;
    if (member !== null)
      return html`<tabraft-member-panel
        class="below panel"
        .member=${member}
        .view=${view}
        @close=${() => this.#letGo()}
        @keydown=${this.#onKey}
      ></tabraft-member-panel>`;
    if (typeof this.chosen === 'object' && this.chosen !== null)
      return html`<tabraft-link-panel
        class="below panel"
        .ends=${this.chosen}
        .rules=${view.rules}
        @close=${() => this.#letGo()}
        @keydown=${this.#onKey}
      ></tabraft-link-panel>`;
    const { flights, skipped } = this.#inFlight();
    return html`<div class="below legend small soft">
      ${FLIGHT_KINDS.map((kind) => html`<span class="kind">${text.flights[kind]}</span>`)}
      <span class="number counts">${this.#countsText(flights.length, skipped)}</span>
    </div>`;
  }

  /** In the middle of the link. */
  #linkButton({ ends, a, b }: DrawnLink): unknown {
    const isChosen = String(this.chosen) === String(ends);
    return html`<button
      class="link"
      data-name=${String(ends)}
      style="left: ${(a.x + b.x) / 2}%; top: ${(a.y + b.y) / 2}%"
      aria-pressed=${isChosen ? 'true' : 'false'}
      aria-label=${linkText(this.view?.rules ?? [], ...ends)}
      @click=${() => (this.chosen = isChosen ? null : ends)}
    ></button>`;
  }

  #countsText(drawn: number, skipped: number): string {
    const untold = this.view?.live.skipped ?? 0;
    return isCalm() && this.playback?.mode !== 'paused'
      ? text.noneDrawn(drawn + skipped, untold)
      : text.drawn(drawn, skipped, untold);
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

  #choose(name: string): void {
    this.chosen = this.chosen === name ? null : name;
  }

  #shownMoment(): Moment | null {
    const { view, playback, moments } = this;
    if (view === null) return null;
    if (playback === null || moments === null || playback.mode === 'live')
      return momentOf(view, timeOf(view));
    return moments.at(playback.at, view.live.events);
  }

  #inFlight(): InFlight {
    const { view, playback } = this;
    if (view === null || playback === null) return { flights: [], skipped: 0 };
    if (playback.mode === 'live' && playback.present !== null)
      return { flights: playback.present.flights(), skipped: 0 };
    return flightsAt(view.live.events, playback.at, playback.slowness);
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
      drawFlights(canvas, this.#size, flights, places, this.#palette.of);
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
