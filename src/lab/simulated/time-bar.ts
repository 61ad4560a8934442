import { LitElement, css, html, noChange, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { live } from 'lit/directives/live.js';
import { controls } from '../common/controls.ts';
import type { Playback } from '../common/playback/playback.ts';
import type { SimulatedView } from './contract.ts';
import { steer, steerButton, valueOf } from './steer.ts';
import * as text from './texts/time-bar.ts';

const SPEEDS = [1 / 20, 1 / 10, 1 / 4, 1 / 2, 1, 2, 10];
/** One step of the slider. */
const STEP_MS = 50;

/** The time of a simulated cluster: its speed, its next milestone, and any earlier moment. */
@customElement('tabraft-time-bar')
export class TimeBar extends LitElement {
  @property({ attribute: false }) view: SimulatedView | null = null;
  @property({ attribute: false }) playback: Playback | null = null;

  static override readonly styles = [
    controls,
    css`
      .bar {
        display: grid;
        gap: var(--gap-2);
      }
      .row {
        gap: var(--gap-1) var(--gap-2);
      }
      .toggle {
        min-inline-size: 4.2rem;
      }
      select {
        inline-size: auto;
      }
      input {
        flex: 1 1 5rem;
        min-inline-size: 0;
        min-block-size: 1.5rem;
        margin: 0;
        accent-color: var(--accent);
      }
      .time {
        min-inline-size: 7ch;
        text-align: end;
      }
      .notice.bad {
        font-weight: 600;
      }
      /* The picture must leave room for a lesson. */
      @media (max-width: 40rem) {
        .jumps:not([data-paused]) {
          display: none;
        }
      }
    `,
  ];

  override render(): unknown {
    const { view } = this;
    if (view === null) return nothing;
    const { isPaused, isOver, notice } = view;
    return html`<div
      class="bar"
      role="group"
      aria-label=${text.time}
      aria-busy=${view.isSeeking ? 'true' : 'false'}
    >
      <div role="status">
        <p class="notice small ${notice?.level === 'error' ? 'bad' : 'soft'}" ?hidden=${notice === null}>
          ${notice?.text}
        </p>
      </div>
      <div class="row">
        <wa-button
          class="toggle"
          variant="brand"
          size="s"
          ?disabled=${isOver}
          @click=${() => steer(this, { do: isPaused ? 'play' : 'pause' })}
          >${isPaused ? text.run : text.pause}</wa-button
        >
        <select
          aria-label=${text.speed}
          .value=${String(view.speed)}
          @change=${(event: Event) => steer(this, { do: 'speed', speed: Number(valueOf(event)) })}
        >
          ${SPEEDS.map((speed) => html`<option value=${speed} ?selected=${speed === view.speed}>${text.times(speed)}</option>`)}
        </select>
        ${this.#slider(view)}
      </div>
      <div class="row jumps" ?data-paused=${isPaused || this.playback?.mode === 'paused'}>
        ${this.playback?.mode === 'paused' ? this.#lookingBack(view, this.playback) : nextButtons(isOver)}
      </div>
    </div>`;
  }

  /** The slider's end is rounded up, so that it can reach the last event. */
  #slider({ ms, endMs, isSeeking }: SimulatedView): unknown {
    const seek = (event: Event): void =>
      steer(this, { do: 'seek', ms: Math.min(endMs, Number(valueOf(event))) });
    return html`<input
        type="range"
        aria-label=${text.moment}
        aria-valuetext=${text.seconds(ms)}
        min="0"
        max=${Math.ceil(endMs / STEP_MS) * STEP_MS}
        step=${STEP_MS}
        .value=${isSeeking ? noChange : live(String(ms === endMs ? ms + STEP_MS : ms))}
        @input=${seek}
      /><span class="time number small">${text.seconds(ms)}</span>`;
  }

  /** The person has chosen an earlier event in the timeline. The run is still where it was. */
  #lookingBack({ ms, date }: SimulatedView, playback: Playback): unknown {
    const shownMs = Math.max(0, ms - (date - playback.at));
    return html`${steerButton(text.rewindTo(shownMs), { do: 'seek', ms: shownMs })}
      <wa-button appearance="outlined" size="s" @click=${() => playback.live()}
        >${text.toPresent}</wa-button
      >`;
  }
}

function nextButtons(isOver: boolean): unknown {
  const buttons = (['message', 'election', 'commit'] as const).map((until) =>
    steerButton(text.milestones[until], { do: 'next', until }, text.nextOf(until), isOver),
  );
  return html`<span class="small soft" aria-hidden="true">${text.next}</span> ${buttons}`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-time-bar': TimeBar;
  }
}
