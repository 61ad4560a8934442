import { LitElement, html, nothing } from 'lit';
import { customElement, property, query } from 'lit/decorators.js';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { ShowPlayer, stageOf } from '../diagram/show-player.ts';
import { whatHappens } from '../texts/narration.ts';
import type { Frame, Show } from '../playback/show.ts';
import { STORIES } from './catalog.ts';
import { clipsOf, record, type Take } from './record.ts';
import { styles } from './styles.ts';
import * as text from '../texts/stories.ts';

/** The option that the user chose at the end of the opening story. */
export type StoryChoice = 'lessons' | 'tab';

/** Plays a story in the whole window. Sends `close` when the reader leaves it. */
@customElement('tabraft-story')
export class StoryDialog extends LitElement {
  @property({ attribute: false }) name = '';
  /** True if this tab runs a real node, so that another tab could join its cluster. */
  @property({ attribute: false }) hasNode = true;
  choice: StoryChoice | null = null;
  @query('dialog') private readonly dialog!: HTMLDialogElement;
  #player: ShowPlayer | null = null;
  /** The takes with the rule on, and those with it off, if the story has a rule. */
  #sides: Take[][] = [];

  static override readonly styles = [controls, styles];

  /** Records the story. Call it before the dialog is shown. */
  async load(name: string): Promise<void> {
    this.name = name;
    const listing = STORIES.get(name);
    if (listing === undefined) return;
    const { story, rule } = listing;
    this.#sides = [await record(story, null)];
    if (rule !== null) this.#sides.push(await record(story, rule.mutant));
    this.#player = new ShowPlayer(this, clipsOf(story, this.#sides), { isNarrated: true });
  }

  override firstUpdated(): void {
    this.dialog.showModal();
    this.dialog.focus();
  }

  override render(): unknown {
    const listing = STORIES.get(this.name);
    return html`<dialog
      tabindex="-1"
      aria-labelledby="title"
      @keydown=${this.#player?.onKey}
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
      ${this.#player === null ? this.#missing() : this.#story(this.#player)}
    </dialog>`;
  }

  #missing(): unknown {
    return html`<p class="sentence" role="alert">${text.missing(this.name)}</p>
      <ul>
        ${[...STORIES].map(([name, { title }]) => html`<li><a href="#story=${name}">${title}</a></li>`)}
      </ul>`;
  }

  #story(player: ShowPlayer): unknown {
    const { show } = player;
    return html`<p class="sentence" role="status" aria-label=${whatHappens}>${show.clip.sentence}</p>
      <div class="sides" role="group" tabindex="0" aria-label=${text.pictures}>
        ${show.frames().map((frame, place) => this.#side(show, frame, place))}
      </div>
      <footer class="row">
        ${player.buttons()}
        <span class="progress soft number">${text.progress(show.step + 1, show.clips.length)}</span>
        ${this.#sides.length === 1 && show.isOver ? this.#offers() : nothing}
      </footer>`;
  }

  /** Renders the run with the rule on or off, or a story's only run. */
  #side(show: Show, frame: Frame, place: number): unknown {
    const story = STORIES.get(this.name)?.story;
    const side = this.#sides.length === 1 ? null : place === 0 ? 'on' : 'off';
    const caption = side !== null && show.hasSettled ? story?.[show.step]?.words[side] : undefined;
    const last = show.isOver ? this.#sides[place]?.at(-1) : undefined;
    return html`<div class="side ${side ?? ''}">
      ${
        side === null
          ? nothing
          : html`<div class="caption" aria-live="polite" aria-atomic="true">
              <h3 class=${side === 'on' ? 'good' : 'bad'}>${side === 'on' ? text.ruleOn : text.ruleOff}</h3>
              <p>${caption}</p>
            </div>`
      }
      ${stageOf(frame, caption ?? show.clip.sentence, story?.[0].shows)}
      ${side === null ? nothing : html`<div class="end">${last && verdictOf(last)}</div>`}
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
