import { LitElement, html, nothing } from 'lit';
import { customElement, state } from 'lit/decorators.js';
import { guard } from 'lit/directives/guard.js';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import '../common/look/library.ts';
import { isCalm } from '../common/look/reduced-motion.ts';
import '../diagram/stage/stage.ts';
import type { StageDetails } from '../model/view.ts';
import { violated } from '../simulated/texts/player.ts';
import { pathTo } from '../site/address-bar.ts';
import { detailsOf, flightsIn, messagesAfter, pictureAfter } from './frame.ts';
import { describeMistake } from './mistake.ts';
import { membersAfter, type RecordedMessage, type Recording } from './recording.ts';
import { styles } from './styles.ts';
import * as text from './texts/counterexample.ts';

/** The time in which a step's message arrives and its responses leave. */
const STEP_MS = 800;
/** How far each key moves. Includes the keys that presentation remotes send. */
const KEYS: Readonly<Partial<Record<string, number>>> = {
  ArrowRight: 1,
  PageDown: 1,
  ArrowLeft: -1,
  PageUp: -1,
  Home: -Infinity,
  End: Infinity,
};
/** The stage draws the algorithm that its sentence names first. */
const ALGORITHM_NAMES = { raft: 'Raft', abd: 'ABD' } as const;

/** A page that steps through a counterexample on the stage. */
@customElement('tabraft-counterexample')
export class CounterexampleViewer extends LitElement {
  /** The number of steps that have happened. */
  @state() private step = 0;
  /** How much of the step's animation has played, from 0 to 1. */
  @state() private share = 1;
  readonly #details: StageDetails;
  #frame = 0;

  static override readonly styles = [controls, styles];

  constructor(private readonly recording: Recording) {
    super();
    this.#details = detailsOf(recording);
  }

  override connectedCallback(): void {
    super.connectedCallback();
    addEventListener('keydown', this.#onKey);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    removeEventListener('keydown', this.#onKey);
    cancelAnimationFrame(this.#frame);
  }

  override updated(changed: Map<PropertyKey, unknown>): void {
    if (!changed.has('step')) return;
    const list = this.renderRoot.querySelector('ol');
    const current = list?.querySelector<HTMLElement>('[aria-current]');
    if (!list || !current) return;
    if (list.matches(':focus-within')) current.focus({ preventScroll: true });
    // Scroll only the list. On a phone, scrolling the window would move the stage out of view.
    list.scrollTop = current.offsetTop - (list.clientHeight - current.offsetHeight) / 2;
  }

  override render(): unknown {
    const { recording, step } = this;
    const { steps, members, violation } = recording;
    const sentence = steps[step - 1]?.text ?? recording.start;
    return html`<main>
      <header>
        <h1>${text.title(violation.invariant)}</h1>
        <a href=${pathTo(null)}>${text.openLab}</a>
      </header>
      <div class="picture">
        <div class="narration">
          <div role="status" aria-label=${text.whatHappens}>${this.#narration(step)}</div>
          ${[recording.mistake?.step ?? 0, steps.length].map((at) => html`<div class="spacer">${this.#narration(at)}</div>`)}
        </div>
        <tabraft-stage
          told
          .isFixed=${true}
          .view=${guard([step], () => pictureAfter(recording, step))}
          .flights=${flightsIn(recording, step, this.share)}
          .sentence=${`${ALGORITHM_NAMES[members[0]?.algorithm ?? 'raft']}: ${sentence}`}
          .shows=${this.#details}
        ></tabraft-stage>
        ${this.#controls()}
      </div>
      <div class="panel">${guard([step], () => [this.#steps(), this.#disks(), this.#messages()])}</div>
    </main>`;
  }

  #narration(step: number): unknown {
    const { start, steps, mistake, violation } = this.recording;
    const isOver = step === steps.length;
    return html`<p>${steps[step - 1]?.text ?? start}</p>
      ${step === mistake?.step ? html`<p class="mistake">${describeMistake(mistake).join(' ')}</p>` : nothing}
      ${isOver ? html`<p class="bad">${violated(violation.invariant, violation.detail)}</p>` : nothing}
      ${isOver && mistake === null ? html`<p class="mistake">${text.unknownMistake}</p>` : nothing}`;
  }

  /** The buttons stay enabled at both ends, because a disabled button would lose the keyboard focus. */
  #controls(): unknown {
    const { step } = this;
    const { length } = this.recording.steps;
    const isOver = step === length;
    const [target, label] = this.#nextStop();
    return html`<div class="controls row" role="group" aria-label=${text.controls}>
      <wa-button size="s" appearance="outlined" @click=${() => this.#go(step - 1)}>${text.back}</wa-button>
      <wa-button
        size="s"
        variant=${isOver ? 'neutral' : 'brand'}
        appearance=${isOver ? 'outlined' : 'accent'}
        @click=${() => this.#go(step + 1)}
        >${text.next}</wa-button
      >
      <span class="small soft number">${text.progress(step, length)}</span>
      <button class="text-button" @click=${() => this.#go(target)}>${label}</button>
    </div>`;
  }

  /** One button leads to the mistake, then to the violation, and then back to the start. */
  #nextStop(): [step: number, label: string] {
    const { steps, mistake } = this.recording;
    if (this.step === steps.length) return [0, text.toStart];
    if (mistake && this.step < mistake.step && mistake.step < steps.length)
      return [mistake.step, text.toMistake];
    return [steps.length, text.toViolation];
  }

  /** Only the current step is a tab stop. The arrow keys reach the others. */
  #steps(): unknown {
    const lines = [text.start, ...this.recording.steps.map((step) => step.text)];
    const item = (line: string, at: number): unknown => {
      const isLast = at === lines.length - 1;
      const label = html`<b class="doubt">${icon('warning')} ${text.mistake}</b>`;
      return html`<li>
        <button
          class=${isLast ? 'bad' : ''}
          tabindex=${at === this.step ? 0 : -1}
          aria-current=${at === this.step ? 'step' : nothing}
          @click=${() => this.#go(at)}
        >
          <span class="number">${at}</span>
          <span
            >${line} ${at === this.recording.mistake?.step ? label : nothing}
            ${isLast ? icon('failed') : nothing}</span
          >
        </button>
      </li>`;
    };
    return html`<section class="steps" aria-labelledby="steps">
      <h2 id="steps">${text.steps}</h2>
      <ol class="scroller">
        ${lines.map(item)}
      </ol>
    </section>`;
  }

  #disks(): unknown {
    return html`<section aria-labelledby="disks">
      <h2 id="disks">${text.disks}</h2>
      <ul>
        ${membersAfter(this.recording, this.step).map(({ name, disk }) => html`<li><b>${name}</b> ${disk}</li>`)}
      </ul>
    </section>`;
  }

  #messages(): unknown {
    const messages = messagesAfter(this.recording, this.step);
    const item = (message: RecordedMessage): unknown =>
      html`<li>
        <b>${text.route(message.from, message.to)}</b> ${message.text}
        <span class="soft">${this.#fateOf(message)}</span>
      </li>`;
    return html`<section class="messages" aria-labelledby="messages">
      <h2 id="messages">${text.messages}</h2>
      <ul tabindex="0" aria-labelledby="messages">
        ${messages.length === 0 ? html`<li class="soft">${text.noMessages}</li>` : messages.map(item)}
      </ul>
    </section>`;
  }

  #fateOf({ receivedAt }: RecordedMessage): string {
    const arrival = receivedAt.find((at) => at > this.step);
    if (arrival !== undefined) return text.arrivesIn(arrival);
    return this.step === this.recording.steps.length ? '' : text.neverArrives;
  }

  readonly #onKey = (event: KeyboardEvent): void => {
    const distance = KEYS[event.key];
    if (distance === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    this.#go(this.step + distance);
  };

  #go(wanted: number): void {
    const step = Math.max(0, Math.min(this.recording.steps.length, wanted));
    if (step === this.step) return;
    const isAnimated = step === this.step + 1 && !isCalm();
    this.step = step;
    this.share = isAnimated ? 0 : 1;
    cancelAnimationFrame(this.#frame);
    if (isAnimated) this.#animate(performance.now());
  }

  #animate(began: number): void {
    this.#frame = requestAnimationFrame(() => {
      this.share = Math.min(1, (performance.now() - began) / STEP_MS);
      if (this.share < 1) this.#animate(began);
    });
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-counterexample': CounterexampleViewer;
  }
}
