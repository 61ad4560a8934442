import { LitElement, adoptStyles, html, nothing, svg, css } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { hasLeader } from '../../../harness/cluster/algorithms.ts';
import { repeat } from '../../common/look/repeat.ts';
import type { Algorithm } from '../../model/api.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/look/controls.ts';
import { icon } from '../../common/look/icons.ts';
import { momentOf, type Moment, type Moments } from '../../playback/moments.ts';
import type { Playback } from '../../playback/playback.ts';
import { whenVisible } from '../../common/visibility.ts';
import { timeOf, type Picture, type StageDetails } from '../../model/view.ts';
import type { Flight } from '../../playback/flights.ts';
import { cardStyles, boxOf, cardOf } from './card.ts';
import {
  figuresOf,
  withoutAbsentLearners,
  edgeOf,
  placesOf,
  type Figure,
  type Place,
  type Size,
} from '../layout/places.ts';
import { drawnLinks, type DrawnLink } from '../layout/links.ts';
import type { Parts } from './parts.ts';
import type { StageScene } from './scene.ts';
import * as text from '../../texts/diagram.ts';

/** Styles for the first paint. They reserve space for the lazily loaded parts, to prevent layout shifts. */
export const styles = css`
  :host {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    container-type: inline-size;
  }
  /* Descendants have their own font sizes, so lengths use --em, the stage's font size. */
  .stage {
    --em: var(--stage-em, clamp(13px, min(1.75cqi, 1.9dvh), 22px));
    --row: calc(var(--em) * var(--stage-row, 2.35));
    display: flex;
    flex-direction: column;
    gap: 0.5em;
    font-size: var(--em);
    line-height: 1.25;
  }
  .many {
    --stage-ring: 15;
    --row: calc(var(--em) * 1.7);
  }
  .crowd {
    --stage-ring: 20;
  }
  .top {
    min-block-size: 3.65em;
  }
  :host([told]) .top {
    display: none;
  }
  .client {
    block-size: 1.9em;
  }
  .ring {
    position: relative;
    flex: 1 0 calc(var(--em) * var(--stage-ring, 17));
    margin: 0.2em 1px 0.9em;
  }
  .logs {
    min-block-size: calc(var(--rows) * var(--row) + 5.6em);
    padding: 0.45em 0.8em 0.3em;
    border: 1px solid var(--line);
    border-radius: 0.8em;
    background: var(--surface);
  }
  @container (width < 34rem) {
    .top {
      min-block-size: 4.3em;
    }
  }
  @media (width < 30rem) {
    .ring {
      flex-basis: calc(var(--em) * var(--stage-ring, 18.6));
    }
  }
  .ring > svg {
    position: absolute;
    inline-size: 100%;
    block-size: 100%;
    overflow: visible;
  }
  line {
    stroke: color-mix(in oklab, var(--line-strong) 70%, var(--ground));
    stroke-width: 2;
    stroke-linecap: round;
    vector-effect: non-scaling-stroke;
  }
  .many line {
    stroke-width: 1;
  }
  line.absent {
    stroke-dasharray: 0 8;
  }
  line.cut {
    stroke: var(--bad);
    stroke-dasharray: 1 8;
  }
  line.disturbed {
    stroke: var(--doubt);
    stroke-dasharray: 8 7;
  }
  button {
    padding: 0;
    font: inherit;
    color: inherit;
    touch-action: manipulation;
  }
  button:enabled {
    cursor: pointer;
  }
  .ring > :not(svg, .layer),
  .layer > * {
    position: absolute;
    inset: 0 auto auto 0;
    translate: calc(var(--x) * var(--em) - 50%) calc(var(--y) * var(--em) - 50%);
  }
  /* Borders and letters are sharp only on whole pixels. */
  @supports (translate: round(1px, 1px)) {
    .ring > :not(svg, .layer) {
      translate: round(var(--x) * var(--em) - 50%, 1px) round(var(--y) * var(--em) - 50%, 1px);
    }
  }
`;

/** The cluster: one sentence, the client, the members with their links and messages, and the logs or registers. */
@customElement('tabraft-stage')
export class Stage extends LitElement {
  @property({ attribute: false }) view: Picture | null = null;
  /** Whether the stage is read-only. */
  @property({ attribute: false }) isFixed = false;
  /** Shows every entry, the commit, match and next indexes, each heartbeat, and the legend. */
  @property({ attribute: false }) showsDetails = false;
  /** The value of the algorithm switch. If null, the stage has no switch and follows the client's calls. */
  @property({ attribute: false }) algorithm: Algorithm | null = null;
  /** The id of this tab's member, or null if this tab is not part of the displayed cluster. */
  @property({ attribute: false }) self: string | null = null;
  /** The target number of members. Each missing member is drawn as a button that opens a tab. */
  @property({ attribute: false }) seats = 0;
  @property({ attribute: false }) playback: Playback | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  /** The messages in flight. Used only when there is no `playback`. */
  @property({ attribute: false }) flights: readonly Flight[] = [];
  /** Replaces the stage's summary sentence. The `told` attribute hides the sentence altogether. */
  @property({ attribute: false }) headline: string | null = null;
  /** The current story or lesson sentence. The stage highlights what it mentions. */
  @property({ attribute: false }) sentence = '';
  /** The details that the story or the lesson talks about. */
  @property({ attribute: false }) shows: StageDetails | undefined;
  /** The cluster at the time of `sentence`. The stage shows this if the cluster has changed since. */
  @property({ attribute: false }) saidIn: Picture | null = null;
  /** The lazily loaded parts of the stage, or null until they have loaded. */
  @state() private parts: Parts | null = null;
  /** The space available for the cards, in em. A hidden page is never measured, so it keeps this default. */
  @state() room: Size = { width: 56, height: 26 };

  #unsubscribe: (() => void) | null = null;
  readonly #resized = new ResizeObserver(([entry]) => {
    if (entry === undefined || entry.contentRect.width === 0) return;
    const em = Number.parseFloat(getComputedStyle(entry.target).fontSize);
    this.room = { width: entry.contentRect.width / em, height: entry.contentRect.height / em };
  });

  static override readonly styles = [controls, styles, cardStyles];

  override connectedCallback(): void {
    super.connectedCallback();
    this.#subscribe();
    void this.updateComplete.then(() => {
      const ring = this.renderRoot.querySelector('.ring');
      if (ring !== null && this.isConnected) this.#resized.observe(ring);
    });
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#unsubscribe?.();
    this.#resized.disconnect();
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    if (changed.has('playback') && this.isConnected) this.#subscribe();
  }

  override firstUpdated(): void {
    whenVisible(() => void this.#load());
  }

  override render(): unknown {
    const { view, parts, room } = this;
    const scene = view === null ? undefined : parts?.look(view);
    const now = view && withoutAbsentLearners(momentOf(view, timeOf(view)));
    // Reserve space for the current members even if a past moment has fewer, so that the slider does not move.
    const present = placesOf(now?.members ?? [], this.seats, room);
    const { places, figures, links } = scene ?? bareScene(now, present);
    const rows = Math.max(...[places, present].map((all) => all.filter(({ card }) => card !== 'dot').length));
    const isCrowded = present.some(({ card }) => card === 'dot');
    return html`<div
      class="stage ${scene?.isPast === true ? 'past' : ''} ${Math.max(places.length, present.length) > 5 ? 'many' : ''} ${isCrowded ? 'crowd' : ''}"
      style="--rows: ${rows}; --room: ${room.width}"
      @keydown=${parts?.choice.onKey ?? nothing}
    >
      <div class="top">${scene && parts?.top(scene)}</div>
      <div class="client">${scene && parts?.client(scene)}${scene && parts?.algorithmSwitch(scene)}</div>
      <div class="ring">
        <svg viewBox="0 0 ${room.width} ${room.height}" preserveAspectRatio="none" aria-hidden="true">
          ${links.map(lineOf)} ${emptyLinks(places, figures.length).map(lineOf)}
        </svg>
        ${repeat(
          figures,
          ({ id }) => id,
          (figure) => html`${this.#card(figure, scene)}${scene && parts?.atMember(scene, figure)}`,
        )}
        ${places.slice(figures.length).map((place) => this.#seat(place, figures.length > 0))}
        ${scene && parts?.onLinks(scene)}
      </div>
      <div class="logs">${scene && parts?.rows(scene)}</div>
      ${scene && parts?.below(scene)}
    </div>`;
  }

  #card(figure: Figure, scene: StageScene | undefined): unknown {
    const { parts } = this;
    return cardOf(figure, {
      hasRoles: scene === undefined || hasLeader(scene.algorithm),
      isSelf: figure.id === this.self,
      isChosen: parts?.choice.isChosen({ kind: 'member', name: figure.name }) === true,
      facts: scene && parts?.factsOf(scene, figure),
      onChoose: this.isFixed ? null : () => this.parts?.choice.choose({ kind: 'member', name: figure.name }),
    });
  }

  /** Renders an empty place. If `isOffered` is true, another tab can join, so the place is a button that opens one. */
  #seat(place: Place, isOffered: boolean): unknown {
    const open = (): boolean => this.dispatchEvent(new ActionEvent({ kind: 'open-tab' }));
    if (!isOffered) return html`<div class="seat" style=${boxOf(place)}></div>`;
    return html`<button class="seat" style=${boxOf(place)} @click=${open}>
      <span>${icon('add')}${text.openTab}</span>
    </button>`;
  }

  #subscribe(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = this.playback?.subscribe(() => this.requestUpdate()) ?? null;
  }

  async #load(): Promise<void> {
    // Ignore a load failure here: the page also imports this module, and reports the failure to the user.
    const loaded = await import('./parts.ts').catch(() => null);
    if (loaded === null) return;
    adoptStyles(this.renderRoot as ShadowRoot, [...Stage.elementStyles, ...loaded.styles]);
    this.parts = new loaded.Parts(this);
  }
}

/** The current members and their links, which are all that the first paint shows. */
function bareScene(
  moment: Moment | null,
  places: readonly Place[],
): Pick<StageScene, 'places' | 'figures' | 'links'> {
  if (moment === null) return { places, figures: [], links: [] };
  const figures = figuresOf(moment, places);
  return { places, figures, links: drawnLinks(moment, figures) };
}

type Line = Pick<DrawnLink, 'a' | 'b' | 'state'>;

function lineOf({ state: look, a, b }: Line): unknown {
  return svg`<line class=${look} x1=${a.x} y1=${a.y} x2=${b.x} y2=${b.y}></line>`;
}

/** Placeholder links to the empty places. */
function emptyLinks(places: readonly Place[], taken: number): Line[] {
  return places.flatMap((one, at) =>
    places
      .slice(Math.max(at + 1, taken))
      .map((other) => ({ a: edgeOf(one, other), b: edgeOf(other, one), state: 'absent' })),
  );
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-stage': Stage;
  }
}
