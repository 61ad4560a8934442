import { LitElement, css, html, noChange, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { live } from 'lit/directives/live.js';
import { controls } from '../common/look/controls.ts';
import { barStyles, timeButton } from '../diagram/bar-parts.ts';
import type { Playback } from '../playback/playback.ts';
import type { SimulatedView } from '../model/simulation.ts';
import { steer, steerButton, valueOf } from './steer.ts';
import * as text from '../texts/play.ts';

const SPEEDS = [1 / 20, 1 / 10, 1 / 4, 1 / 2, 1, 2, 10];
/** One step of the slider. */
const STEP_MS = 50;

/** Time controls for a simulated cluster: set the speed, run to the next milestone, or rewind. */
@customElement('tabraft-time-bar')
export class TimeBar extends LitElement {
  @property({ attribute: false }) view: SimulatedView | null = null;
  @property({ attribute: false }) playback: Playback | null = null;
  /** Whether to show the speed and milestone controls. */
  @property({ attribute: false }) showsDetails = false;

  static override readonly styles = [
    controls,
    barStyles,
    css`
      .time {
        min-inline-size: 7ch;
        text-align: end;
      }
      .notice.bad {
        font-weight: 600;
      }
    `,
  ];

  override render(): unknown {
    const { view } = this;
    if (view === null) return nothing;
    const { isPaused, isOver } = view;
    // The notice describes the present.
    const notice = (this.playback?.mode ?? 'live') === 'live' ? view.notice : null;
    return html`<div
      class="bar"
      role="group"
      aria-label=${text.time}
      aria-busy=${view.isSeeking ? 'true' : 'false'}
    >
      <div class="line">
        ${
          isPaused
            ? timeButton('play', text.run, () => steer(this, { do: 'play' }), isOver)
            : timeButton('pause', text.pause, () => steer(this, { do: 'pause' }), isOver)
        }
        ${this.#slider(view)}
      </div>
      ${this.playback?.mode === 'paused' ? this.#lookingBack(view, this.playback) : nothing}
      ${this.showsDetails && this.playback?.mode !== 'paused' ? this.#steps(view) : nothing}
      <div role="status">
        <p class="notice small ${notice?.level === 'error' ? 'bad' : 'soft'}" ?hidden=${notice === null}>
          ${notice?.text}
        </p>
      </div>
    </div>`;
  }

  #steps(view: SimulatedView): unknown {
    return html`<div class="row" data-repeatable>
      <select
        aria-label=${text.speed}
        .value=${String(view.speed)}
        @change=${(event: Event) => steer(this, { do: 'speed', speed: Number(valueOf(event)) })}
      >
        ${SPEEDS.map((speed) => html`<option value=${speed} ?selected=${speed === view.speed}>${text.times(speed)}</option>`)}
      </select>
      ${nextButtons(view)}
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

  /** Shown while the user views an earlier event from the timeline. The simulation itself has not been rewound. */
  #lookingBack({ ms, date }: SimulatedView, playback: Playback): unknown {
    const shownMs = Math.max(0, ms - (date - playback.at));
    return html`<div class="row">
      ${steerButton(text.rewindTo(shownMs), { do: 'seek', ms: shownMs })}
      <wa-button appearance="outlined" size="s" @click=${() => playback.live()}>${text.toPresent}</wa-button>
    </div>`;
  }
}

function nextButtons({ isOver, module }: SimulatedView): unknown {
  const milestones = module ? (['message', 'state'] as const) : (['message', 'election', 'commit'] as const);
  const buttons = milestones.map((until) =>
    steerButton(text.milestones[until], { do: 'next', until }, text.nextOf(until), isOver),
  );
  return html`<span class="small soft" aria-hidden="true">${text.next}</span> ${buttons}`;
}
