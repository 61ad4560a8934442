import { LitElement, css, html, nothing, type PropertyValues } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { messageName } from '../../instruments/trace/events/describe.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { firstAt } from '../../shared/base/first-at.ts';
import { timeLabel } from '../common/time-labels.ts';
import { reloadAll } from '../texts/narration.ts';
import * as text from '../texts/narration.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { label } from '../common/look/label.ts';
import type { TimelineSpan } from '../model/view.ts';
import { barStyles, timeButton } from './bar-parts.ts';
import { electionIn } from '../playback/elections.ts';
import { SPEEDS, type Playback } from '../playback/playback.ts';

/** How often the shown time is updated while the view plays, in milliseconds. */
const PERIOD_MS = 100;
const EVER: TimelineSpan = { from: Number.NEGATIVE_INFINITY, to: Number.POSITIVE_INFINITY };

/** Pauses and slows the view, and steps through what was recorded. It also has the button that reloads all tabs. */
@customElement('tabraft-playback-bar')
export class PlaybackBar extends LitElement {
  @property({ attribute: false }) playback: Playback | null = null;
  /** The recorded events, sorted by time. */
  @property({ attribute: false }) events: readonly TraceEvent[] = [];
  /** The earliest time that can be shown, or null if nothing has been recorded yet. */
  @property({ attribute: false }) first: number | null = null;
  /** Whether to show the step and speed controls. */
  @property({ attribute: false }) showsDetails = false;
  @property({ attribute: false }) canReloadAll = false;

  #election: TimelineSpan | null = null;
  #unsubscribe: (() => void) | null = null;
  #timer: ReturnType<typeof setInterval> | null = null;

  static override readonly styles = [
    controls,
    barStyles,
    css`
      :host {
        container-type: inline-size;
      }
      input {
        inline-size: 0;
      }
      .reload {
        flex: none;
        block-size: var(--control);
        padding: 0 var(--gap-2);
        border: 1px solid var(--line-strong);
        border-radius: var(--radius-small);
        background: var(--surface);
        color: inherit;
        font: 0.875rem/1 var(--font);
        cursor: pointer;
      }
      .reload:disabled {
        cursor: not-allowed;
        opacity: 0.5;
      }
      @container (width < 24rem) {
        /* The Live button needs the space of the time. */
        output:has(+ wa-button) {
          display: none;
        }
        .reload {
          inline-size: 3.75rem;
          padding: 0 var(--gap-1);
          font-size: 0.75rem;
        }
      }
      .event {
        flex: 1 1 8rem;
        min-block-size: 1lh;
        overflow: hidden;
        text-overflow: ellipsis;
        white-space: nowrap;
      }
    `,
  ];

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#unsubscribe?.();
    this.#unsubscribe = null;
    this.#renew(false);
  }

  override willUpdate(changed: PropertyValues<this>): void {
    if (this.showsDetails && (changed.has('events') || changed.has('showsDetails')))
      this.#election = electionIn(this.events, EVER);
    this.#unsubscribe ??= this.playback?.subscribe(() => this.requestUpdate()) ?? null;
    this.#renew(this.playback?.mode === 'playing');
  }

  /** Starts or stops the timer that refreshes the displayed time, which changes only during playback. */
  #renew(isNeeded: boolean): void {
    if (isNeeded === (this.#timer !== null)) return;
    if (this.#timer !== null) clearInterval(this.#timer);
    const renew = (): void => {
      if (!document.hidden) this.requestUpdate();
    };
    this.#timer = isNeeded ? setInterval(renew, PERIOD_MS) : null;
  }

  override render(): unknown {
    const { playback, first } = this;
    if (playback === null) return null;
    const { at, edge, mode } = playback;
    const from = Math.min(first ?? edge, edge - 1);
    const isLive = mode === 'live';
    return html`
      <div class="bar" role="group" aria-label=${text.playback}>
        <div class="line">
          ${
            mode === 'paused'
              ? timeButton('play', text.play, () => playback.play())
              : timeButton('pause', text.freeze, () => playback.pause())
          }
          <input
            type="range"
            aria-label=${text.moment}
            aria-valuetext=${isLive ? text.now : timeLabel(at, 1)}
            min="0"
            max="1000"
            step="1"
            .value=${String(Math.round((1000 * (at - from)) / (edge - from)))}
            @input=${(event: Event) => this.#scrub(Number((event.target as HTMLInputElement).value), from, edge)}
          />
          <output class="number small soft" aria-live="off">${isLive ? text.now : timeLabel(at, 1)}</output>
          ${isLive ? nothing : html`<wa-button variant="brand" size="s" @click=${this.#goLive}>${text.live}</wa-button>`}
          <button class="reload" ?disabled=${!this.canReloadAll} @click=${this.#reloadAll}>
            ${reloadAll}
          </button>
        </div>
        ${this.showsDetails ? this.#steps(playback) : nothing}
      </div>
    `;
  }

  #steps(playback: Playback): unknown {
    return html`<div class="row" data-repeatable>
      <wa-button appearance="outlined" size="s" @click=${() => this.#step(-1)}
        >${label(text.stepBackLabel, text.stepBack)}</wa-button
      >
      <wa-button appearance="outlined" size="s" @click=${() => this.#step(1)}
        >${label(text.forward, text.stepForward)}</wa-button
      >
      <wa-button
        appearance="outlined"
        size="s"
        ?disabled=${this.#election === null}
        @click=${() => this.#replay()}
        >${text.replay}</wa-button
      >
      <select
        aria-label=${text.speed}
        @change=${(event: Event) => playback.play(Number((event.target as HTMLSelectElement).value))}
      >
        ${SPEEDS.map(
          (slowness) =>
            html`<option value=${slowness} ?selected=${slowness === playback.slowness}>
              ${slowness === 1 ? text.fullSpeed : `1/${slowness}`}
            </option>`,
        )}
      </select>
      <span class="event small soft">${playback.mode === 'paused' ? this.#eventsAt(playback.at) : ''}</span>
    </div>`;
  }

  /** The Live button disappears when pressed, so focus moves to the slider. */
  readonly #goLive = (): void => {
    this.renderRoot.querySelector('input')?.focus();
    this.playback?.live();
  };

  readonly #reloadAll = (): void => {
    this.dispatchEvent(new ActionEvent({ kind: 'reload-all' }));
  };

  #replay(): void {
    if (this.#election !== null) this.playback?.replay(this.#election);
  }

  /** Briefly describes the events at time `at`. The timeline shows their details. */
  #eventsAt(at: number): string {
    const { events } = this;
    const told: string[] = [];
    for (let place = firstAt(events, ({ time }) => time, at); events[place]?.time === at; place += 1) {
      const event = events[place];
      if (event !== undefined) told.push(fewWords(event));
    }
    return told.join(', ');
  }

  #scrub(share: number, from: number, edge: number): void {
    if (share >= 1000) this.playback?.live();
    else this.playback?.seek(from + (share / 1000) * (edge - from));
  }

  /** Goes to the moment of the next or the previous event. */
  #step(direction: 1 | -1): void {
    const { playback, events } = this;
    if (playback === null) return;
    const at = direction === 1 ? nextAfter(events, playback.at) : lastBefore(events, playback.at);
    playback.seek(at ?? playback.at);
  }
}

function fewWords(event: TraceEvent): string {
  const what =
    'facts' in event
      ? ` ${messageName(event.message, event.facts)}`
      : 'message' in event
        ? ` ${event.message}`
        : 'role' in event
          ? ` ${event.role}`
          : '';
  return `${event.name ?? text.someMember}: ${event.kind}${what}`;
}

function nextAfter(events: readonly TraceEvent[], at: number): number | null {
  for (let place = firstAt(events, ({ time }) => time, at); place < events.length; place += 1) {
    const time = events[place]?.time ?? at;
    if (time > at) return time;
  }
  return null;
}

function lastBefore(events: readonly TraceEvent[], at: number): number | null {
  return events[firstAt(events, ({ time }) => time, at) - 1]?.time ?? null;
}
