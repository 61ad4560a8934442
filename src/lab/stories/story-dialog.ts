import { LitElement, html, nothing, css } from 'lit';
import { customElement, property, query } from 'lit/decorators.js';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { ShowPlayer, stageOf } from '../diagram/show-player.ts';
import { whatHappens } from '../texts/narration.ts';
import type { Frame, Show } from '../playback/show.ts';
import { STORIES } from './catalog.ts';
import { clipsOf, record, type Take } from './record.ts';
import * as text from '../texts/stories.ts';

const styles = css`
  dialog {
    inline-size: 100%;
    block-size: 100dvh;
    max-inline-size: none;
    max-block-size: none;
    margin: 0;
    padding: var(--gap-2) clamp(0.5rem, 2vw, 2rem);
    border: 0;
    background: var(--ground);
    color: var(--ink);
    font-size: clamp(0.8125rem, 1.3vw, 2rem);
    line-height: 1.25;
  }
  dialog[open] {
    display: flex;
    flex-direction: column;
    gap: 0.4em;
  }
  dialog:focus-visible {
    outline: none;
  }
  header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--gap-2);
  }
  h2,
  h3 {
    font-size: 1em;
  }
  h2 span {
    font-weight: 400;
  }
  .sentence {
    display: grid;
    place-content: center;
    flex: none;
    min-block-size: 2.5em;
    font-size: clamp(0.9375rem, 2vw, 3rem);
    text-align: center;
    text-wrap: balance;
  }
  .sides {
    display: grid;
    flex: 1;
    grid-auto-flow: column;
    grid-auto-columns: minmax(0, 1fr);
    gap: 0.5em;
    min-block-size: 0;
    overflow-y: auto;
  }
  .side {
    display: flex;
    flex-direction: column;
    gap: 0.2em;
    inline-size: min(100%, 150dvh);
    margin-inline: auto;
    padding: 0.4em;
  }
  .on,
  .off {
    padding: 0.5em 0.8em 0;
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }
  .side.off {
    border-color: var(--bad);
  }
  .caption {
    min-block-size: 2.5em;
    font-size: max(1em, 1.5vw);
  }
  .caption h3,
  .caption p {
    display: inline;
  }
  .caption h3 {
    margin-inline-end: 0.4em;
  }
  /* The stage scales with the window, so that a story plays without scrolling. */
  tabraft-stage {
    --stage-em: clamp(11px, min(2.6cqi, 2.3dvh), 28px);
    --stage-ring: 9;
    --stage-row: 2.1;
    flex: 1;
  }
  :is(.on, .off) tabraft-stage {
    --stage-em: clamp(10px, min(2.3cqi, 1.7dvh), 26px);
  }
  .end {
    min-block-size: 2.7em;
    align-content: center;
  }
  .verdict {
    font-weight: 600;
  }
  footer,
  .offers {
    justify-content: center;
  }
  .progress {
    min-inline-size: 3.5em;
    text-align: center;
  }
  ul {
    display: grid;
    gap: var(--gap-2);
    justify-content: center;
    overflow-y: auto;
  }
  a {
    display: block;
    padding: var(--gap-1);
    color: var(--focus);
  }
  @media (max-width: 44rem) and (orientation: portrait) {
    .sides {
      grid-auto-flow: row;
      grid-auto-rows: 1fr;
    }
    .sentence {
      min-block-size: 3.75em;
    }
    tabraft-stage {
      --stage-em: 13px;
    }
    :is(.on, .off) tabraft-stage {
      --stage-em: 10px;
      --stage-row: 1.65;
    }
    .on,
    .off {
      padding: 0.3em 0.4em 0;
    }
    .end {
      min-block-size: 2.5em;
      font-size: 0.85em;
    }
  }
`;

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
