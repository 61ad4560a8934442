import { LitElement, html, nothing } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { isCalm } from '../common/look/reduced-motion.ts';
import { flightsOf } from '../playback/flights.ts';
import '../diagram/stage/stage.ts';
import '../common/look/library.ts';
import { STORIES } from './catalog.ts';
import { record, type Take } from './record.ts';
import { Show, type StoryScene } from './show.ts';
import { styles } from './styles.ts';
import * as text from './texts/story-dialog.ts';

/** Caps the elapsed time per frame, so that the story does not skip ahead while the page is hidden. */
const MAX_FRAME_MS = 250;
/** Includes the keys that presentation remotes send. */
const KEYS: Readonly<Partial<Record<string, 'next' | 'back' | 'toggle'>>> = {
  ArrowRight: 'next',
  PageDown: 'next',
  ArrowLeft: 'back',
  PageUp: 'back',
  ' ': 'toggle',
};

/** The option that the user chose at the end of the opening story. */
export type StoryChoice = 'lessons' | 'tab';

/** Plays a story in the whole window. Sends `close` when the reader leaves it. */
@customElement('tabraft-story')
export class StoryDialog extends LitElement {
  @property({ attribute: false }) name = '';
  /** True if this tab runs a real node, so that another tab could join its cluster. */
  @property({ attribute: false }) hasNode = true;
  choice: StoryChoice | null = null;
  @state() private show: Show | null = null;
  @query('dialog') private readonly dialog!: HTMLDialogElement;
  #frame: number | null = null;

  static override readonly styles = [controls, styles];

  /** Records the story. Call it before the dialog is shown. */
  async load(name: string): Promise<void> {
    this.name = name;
    const listing = STORIES.get(name);
    if (listing === undefined) return;
    const { story, rule } = listing;
    const sides = [await record(story, null)];
    if (rule !== null) sides.push(await record(story, rule.mutant));
    this.show = new Show(story, sides, isCalm());
  }

  override firstUpdated(): void {
    this.dialog.showModal();
    this.dialog.focus();
    this.#run();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    if (this.#frame !== null) cancelAnimationFrame(this.#frame);
  }

  override render(): unknown {
    const { show } = this;
    const listing = STORIES.get(this.name);
    return html`<dialog
      tabindex="-1"
      aria-labelledby="title"
      @keydown=${this.#onKey}
      @close=${() => this.dispatchEvent(new Event('close'))}
    >
      <header>
        <h2 id="title">
          ${listing?.title ?? text.missingTitle}
          <span class="soft">${listing?.rule?.source}</span>
        </h2>
        <wa-button size="s" appearance="outlined" @click=${() => this.dialog.close()}
          >${text.close}</wa-button
        >
      </header>
      ${show === null ? this.#missing() : this.#story(show)}
    </dialog>`;
  }

  #missing(): unknown {
    return html`<p class="sentence" role="alert">${text.missing(this.name)}</p>
      <ul>
        ${[...STORIES].map(([name, { title }]) => html`<li><a href="#story=${name}">${title}</a></li>`)}
      </ul>`;
  }

  #story(show: Show): unknown {
    const scenes = show.scenes();
    const isAlone = scenes.length === 1;
    const button = (deed: 'next' | 'back' | 'toggle', label: string, isMain = false): unknown =>
      html`<wa-button
        size="s"
        variant=${isMain ? 'brand' : 'neutral'}
        appearance=${isMain ? 'accent' : 'outlined'}
        ?data-repeatable=${deed !== 'toggle'}
        @click=${() => this.#do(deed)}
        >${label}</wa-button
      >`;
    const toggle = show.isOver ? text.again : show.isPlaying ? text.pause : text.play;
    return html`<p class="sentence" role="status" aria-label=${text.whatHappens}>${show.words.tell}</p>
      <div class="sides" role="group" tabindex="0" aria-label=${text.pictures}>
        ${scenes.map((scene, place) => this.#side(show, scene, isAlone ? null : place === 0 ? 'on' : 'off'))}
      </div>
      <footer class="row">
        ${button('back', text.back)} ${button('toggle', toggle)} ${button('next', text.next, !show.isOver)}
        <span class="progress soft number">${text.progress(show.step + 1, show.story.length)}</span>
        ${isAlone && show.isOver ? this.#offers() : nothing}
      </footer>`;
  }

  /** Renders the run with the rule on or off. `side` is null if the story has only one run. */
  #side(show: Show, { frame, at, take }: StoryScene, side: 'on' | 'off' | null): unknown {
    const caption = side !== null && show.hasSettled ? show.words[side] : undefined;
    return html`<div class="side ${side ?? ''}">
      ${
        side === null
          ? nothing
          : html`<div class="caption" aria-live="polite" aria-atomic="true">
              <h3 class=${side === 'on' ? 'good' : 'bad'}>${side === 'on' ? text.ruleOn : text.ruleOff}</h3>
              <p>${caption}</p>
            </div>`
      }
      <tabraft-stage
        told
        .isFixed=${true}
        .view=${frame.picture}
        .flights=${flightsOf(frame.transits, at)}
        .sentence=${caption ?? show.words.tell}
        .shows=${show.story[0].shows}
      ></tabraft-stage>
      ${side === null ? nothing : html`<div class="end">${show.isOver ? verdictOf(take) : nothing}</div>`}
    </div>`;
  }

  #offers(): unknown {
    const choose = (choice: StoryChoice) => (): void => {
      this.choice = choice;
      this.dialog.close();
    };
    return html`<div class="offers row">
      <wa-button size="s" variant="brand" @click=${choose('lessons')}>${text.lessons}</wa-button>
      <wa-button size="s" variant="brand" @click=${choose('tab')}>
        ${this.hasNode ? text.openTab : text.startNode}
      </wa-button>
    </div>`;
  }

  readonly #onKey = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey || this.show === null) return;
    const [target] = event.composedPath();
    // Let Space activate a focused button.
    const deed = event.key === ' ' && target instanceof HTMLButtonElement ? undefined : KEYS[event.key];
    if (deed === undefined) return;
    event.preventDefault();
    this.#do(deed);
  };

  #do(deed: 'next' | 'back' | 'toggle'): void {
    this.show?.[deed]();
    this.requestUpdate();
    this.#run();
  }

  #run(last = performance.now()): void {
    const { show } = this;
    if (show?.isRunning !== true) return;
    this.#frame ??= requestAnimationFrame((now) => {
      this.#frame = null;
      const { hasSettled, step } = show;
      show.pass(Math.min(MAX_FRAME_MS, Math.max(0, now - last)));
      if (!hasSettled || show.step !== step) this.requestUpdate();
      this.#run(now);
    });
  }
}

function verdictOf({ isLinearizable, violated }: Take): unknown {
  return html`<p class="verdict ${isLinearizable ? 'good' : 'bad'}" role="status">
    ${icon(isLinearizable ? 'ok' : 'failed')} ${isLinearizable ? text.linearizable : text.notLinearizable}
    ${violated === null ? nothing : text.violated(violated)}
  </p>`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-story': StoryDialog;
  }
}
