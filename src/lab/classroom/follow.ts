import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import type { ClassScene } from '../model/classroom.ts';
import type { Trouble } from '../real/viewers/follower.ts';
import { pictureOf } from './scene.ts';
import * as text from '../texts/classroom.ts';
import { controls } from '../common/look/controls.ts';
import '../common/look/library.ts';
import '../diagram/stage/stage.ts';

/** Reports the answer that the student selected. */
export class AnswerEvent extends CustomEvent<{ readonly question: string; readonly option: number }> {
  constructor(question: string, option: number) {
    super('tabraft-answer', { detail: { question, option } });
  }
}

/** The student's page in a class: the teacher's diagram, sentence and current question. */
@customElement('tabraft-follow')
export class FollowPage extends LitElement {
  /** Null until the first scene arrives from the teacher's page. */
  @property({ attribute: false }) scene: ClassScene | null = null;
  @property({ attribute: false }) answer: { readonly question: string; readonly option: number } | null =
    null;
  /** Whether the teacher's page is connected now. */
  @property({ attribute: false }) isHeard = false;
  /** Why the class cannot be reached through the signaling server. */
  @property({ attribute: false }) trouble: Trouble | null = null;

  static override readonly styles = [
    controls,
    css`
      :host {
        --accent: var(--calm);
        --on-accent: var(--surface);
      }
      main {
        max-inline-size: 34rem;
        margin-inline: auto;
        padding: var(--gap-4);
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-4);
      }
      h1 {
        margin: 0;
        font: 650 0.9375rem/1 var(--mono);
      }
      .text {
        font-size: 1.25rem;
        line-height: 1.45;
        overflow-wrap: anywhere;
      }
      .answers {
        display: grid;
        justify-items: start;
        gap: var(--gap-2);
      }
    `,
  ];

  override render(): unknown {
    const { scene } = this;
    return html`<main>
      <h1>tabraft</h1>
      ${this.isHeard ? nothing : html`<p role="status">${this.#lookingFor(scene)}</p>`}
      ${scene === null ? nothing : html`<tabraft-stage .isFixed=${true} .view=${pictureOf(scene)} .sentence=${scene.lesson?.text ?? ''} .shows=${scene.lesson?.shows}></tabraft-stage>`}
      ${scene?.lesson ? this.#lesson(scene.lesson) : nothing}
      ${scene?.lesson === null ? html`<p class="text">${text.noLesson}</p>` : nothing}
    </main>`;
  }

  #lookingFor(scene: ClassScene | null): string {
    if (this.trouble !== null) return text.troubles[this.trouble];
    return scene === null ? text.looking : text.teacherGone;
  }

  #lesson({ title, step, steps, text: sentence, question }: NonNullable<ClassScene['lesson']>): unknown {
    return html`<section aria-labelledby="title">
      <header>
        <h2 id="title">${title}</h2>
        <span class="small soft number">${text.step(step, steps)}</span>
      </header>
      <p class="text" role="status" aria-label=${text.lesson} aria-atomic="true">${sentence}</p>
      ${question === null ? nothing : question.tally === null ? this.#question(question) : tallyOf(question, this.answer)}
    </section>`;
  }

  #question({ id, options }: NonNullable<NonNullable<ClassScene['lesson']>['question']>): unknown {
    const chosen = this.answer?.question === id ? this.answer.option : null;
    return html`<div class="answers" role="group" aria-label=${text.answers}>
        ${options.map(
          (option, at) =>
            html`<wa-button
              variant=${at === chosen ? 'brand' : 'neutral'}
              appearance=${at === chosen ? 'accent' : 'outlined'}
              @click=${() => this.dispatchEvent(new AnswerEvent(id, at))}
              >${option}${at === chosen ? html`<span class="hidden-text">${text.yourAnswer}</span>` : nothing}</wa-button
            >`,
        )}
      </div>
      <p class="small soft">${chosen === null ? text.choose : text.mayChange}</p>`;
  }
}

/** Renders how many students chose each option. */
function tallyOf(
  { id, options, tally }: NonNullable<NonNullable<ClassScene['lesson']>['question']>,
  answer: FollowPage['answer'],
): unknown {
  return html`<ul class="small" aria-label=${text.answersOfClass}>
    ${options.map(
      (option, at) =>
        html`<li>
          ${text.tally(option, tally?.[at] ?? 0, answer?.question === id && answer.option === at)}
        </li>`,
    )}
  </ul>`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-follow': FollowPage;
  }
  interface HTMLElementEventMap {
    'tabraft-answer': AnswerEvent;
  }
}
