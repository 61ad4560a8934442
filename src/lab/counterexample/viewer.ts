import { LitElement, html, nothing, css } from 'lit';
import { customElement } from 'lit/decorators.js';
import { guard } from 'lit/directives/guard.js';
import { algorithmName } from '../common/names.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { ShowPlayer, stageOf } from '../diagram/show-player.ts';
import { whatHappens } from '../texts/narration.ts';
import type { StageDetails } from '../model/view.ts';
import { violated } from '../texts/simulated.ts';
import { pathTo } from '../site/address-bar.ts';
import { clipsOf, detailsOf, messagesAfter } from './frame.ts';
import { describeMistake, membersAfter, type RecordedMessage, type Recording } from './recording.ts';
import * as text from '../texts/counterexample.ts';

const styles = css`
  main {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) clamp(18rem, 30vw, 36rem);
    gap: var(--gap-2) var(--gap-5);
    block-size: 100dvh;
    padding: var(--gap-3) clamp(0.75rem, 2vw, 2rem);
    overflow-wrap: anywhere;
  }
  header {
    display: flex;
    grid-column: 1 / -1;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--gap-4);
  }
  h1 {
    margin: 0;
    font-size: 1rem;
  }
  h2 {
    font-size: 0.875rem;
  }
  a {
    flex: none;
    color: inherit;
    font-size: 0.875rem;
  }
  .picture,
  .panel {
    display: flex;
    flex-direction: column;
    gap: var(--gap-3);
    min-block-size: 0;
  }
  .picture {
    position: relative;
    overflow: hidden auto;
  }
  /* Hidden copies reserve space for the mistake and the violation, so that the stage stays in place. */
  .narration {
    display: grid;
    flex: none;
    min-block-size: 4lh;
    font-size: clamp(0.9375rem, 1.4vw, 1.75rem);
    line-height: 1.3;
  }
  .narration > div {
    grid-area: 1 / 1;
  }
  .spacer {
    visibility: hidden;
  }
  .mistake {
    margin-block: var(--gap-1);
    padding-inline-start: var(--gap-2);
    border-inline-start: 3px solid currentColor;
    color: var(--doubt);
  }
  .narration .bad {
    font-weight: 650;
  }
  tabraft-stage {
    --stage-ring: 14;
    flex: 1 0 auto;
    padding-inline: var(--gap-2);
  }
  .controls {
    position: sticky;
    inset-block-end: 0;
    z-index: 10;
    padding: var(--gap-1);
    background: var(--ground);
  }
  .text-button {
    margin-inline-start: auto;
  }
  section {
    gap: var(--gap-1);
    font-size: 0.8125rem;
    line-height: 1.4;
  }
  .steps {
    flex: 1;
    grid-template-rows: auto minmax(0, 1fr);
    min-block-size: 6rem;
  }
  ol {
    position: relative;
  }
  ol button {
    display: grid;
    grid-template-columns: minmax(2ch, auto) minmax(0, 1fr);
    gap: var(--gap-2);
    inline-size: 100%;
    padding: var(--gap-1) var(--gap-2);
    border: 0;
    border-inline-start: 3px solid transparent;
    background: none;
    font: inherit;
    text-align: start;
    cursor: pointer;
  }
  ol b {
    white-space: nowrap;
  }
  ol button:not(.bad) {
    color: inherit;
  }
  ol button:focus-visible {
    outline-offset: -2px;
  }
  ol button:is(:hover, [aria-current]) {
    background: var(--surface);
  }
  ol button[aria-current] {
    border-color: currentColor;
  }
  .messages ul {
    block-size: 6lh;
    overflow-y: auto;
  }
  @media (width < 52rem) {
    main {
      grid-template: none / minmax(0, 1fr);
      block-size: auto;
    }
    .picture {
      overflow: visible;
    }
    .narration {
      min-block-size: 6lh;
    }
    tabraft-stage {
      --stage-ring: 18.6;
      padding-inline: 0;
    }
    .steps {
      flex: none;
      order: 1;
      max-block-size: 70dvh;
    }
  }
`;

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
    const sentence = `${algorithmName(members[0]?.algorithm ?? 'raft')}: ${show.clip.sentence}`;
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
