import { LitElement, html, nothing } from 'lit';
import { customElement } from 'lit/decorators.js';
import { guard } from 'lit/directives/guard.js';
import { ALGORITHMS } from '../model/algorithms.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { ShowPlayer, stageOf } from '../diagram/show-player.ts';
import { whatHappens } from '../texts/narration.ts';
import type { StageDetails } from '../model/view.ts';
import { violated } from '../texts/simulated.ts';
import { pathTo } from '../site/address-bar.ts';
import { clipsOf, detailsOf, messagesAfter } from './frame.ts';
import { describeMistake } from './mistake.ts';
import { membersAfter, type RecordedMessage, type Recording } from './recording.ts';
import { styles } from './styles.ts';
import * as text from '../texts/counterexample.ts';

/** A page that steps through a counterexample on the stage. */
@customElement('tabraft-counterexample')
export class CounterexampleViewer extends LitElement {
  readonly #player: ShowPlayer;
  readonly #details: StageDetails;
  /** The step to which the list has scrolled. */
  #listed = 0;

  static override readonly styles = [controls, styles];

  constructor(private readonly recording: Recording) {
    super();
    this.#details = detailsOf(recording);
    this.#player = new ShowPlayer(this, clipsOf(recording), { isNarrated: false });
  }

  /** The number of steps that have happened. */
  private get step(): number {
    return this.#player.show.step;
  }

  override connectedCallback(): void {
    super.connectedCallback();
    addEventListener('keydown', this.#player.onKey);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    removeEventListener('keydown', this.#player.onKey);
  }

  override updated(): void {
    if (this.#listed === this.step) return;
    this.#listed = this.step;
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
    const { show } = this.#player;
    // The stage draws the algorithm that its sentence names first.
    const sentence = `${ALGORITHMS[members[0]?.algorithm ?? 'raft'].name}: ${show.clip.sentence}`;
    return html`<main>
      <header>
        <h1>${text.title(violation.invariant)}</h1>
        <a href=${pathTo(null)}>${text.openLab}</a>
      </header>
      <div class="picture">
        <div class="narration">
          <div role="status" aria-label=${whatHappens}>${this.#narration(step)}</div>
          ${[recording.mistake?.step ?? 0, steps.length].map((at) => html`<div class="spacer">${this.#narration(at)}</div>`)}
        </div>
        ${show.frames().map((frame) => stageOf(frame, sentence, this.#details))} ${this.#controls()}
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

  #controls(): unknown {
    const [target, label] = this.#nextStop();
    return html`<div class="controls row" role="group" aria-label=${text.controls}>
      ${this.#player.buttons()}
      <span class="small soft number">${text.progress(this.step, this.recording.steps.length)}</span>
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

  #go(step: number): void {
    this.#player.perform((show) => show.goTo(step));
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-counterexample': CounterexampleViewer;
  }
}
