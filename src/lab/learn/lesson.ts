import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { LessonDescription } from '../lessons/catalog.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import type { LessonAct, LessonMoment, LessonView, Said, TimelineSpan } from '../model/view.ts';
import { placeAfter, screensOf, type Screen } from '../lessons/screens.ts';
import * as text from '../texts/learn.ts';

/** Returns to the list of lessons. */
export class CloseLessonEvent extends CustomEvent<null> {
  constructor() {
    super('tabraft-close-lesson', { detail: null });
  }
}

/** Asks the stage to replay a time span in slow motion. Null ends the replay. */
export class ShowAgainEvent extends CustomEvent<TimelineSpan | null> {
  constructor(span: TimelineSpan | null) {
    super('tabraft-show-again', { detail: span, bubbles: true, composed: true });
  }
}

/** Reports which lesson screen is visible, or null if none is. */
export class TurnToEvent extends CustomEvent<(Said & { readonly at: number }) | null> {
  constructor(detail: TurnToEvent['detail']) {
    super('tabraft-turn-to', { detail, bubbles: true, composed: true });
  }
}

const ENDS = {
  done: { mark: 'ok', word: text.done, tone: 'good' },
  missed: { mark: 'warning', word: text.notSeen, tone: 'doubt' },
  left: { mark: 'info', word: text.left, tone: 'calm' },
} as const;

/** A running or finished lesson. It reveals one sentence at a time, and keeps its buttons in place. */
@customElement('tabraft-lesson')
export class Lesson extends LitElement {
  @property({ attribute: false }) lesson: LessonView | null = null;
  @property({ attribute: false }) about: LessonDescription | null = null;
  /** The next lesson, or null if this is the last one. */
  @property({ attribute: false }) next: LessonDescription | null = null;
  /** Whether to focus each new button. Set once the user starts using the buttons. */
  @property({ attribute: false }) follows = false;
  /** The number of students who chose each option of the last question, or null if there is no class. */
  @property({ attribute: false }) tally: readonly number[] | null = null;
  /** The index of the visible screen. */
  @state() private at = 0;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-4);
      }
      .top {
        display: flex;
        align-items: center;
        justify-content: space-between;
        gap: var(--gap-1) var(--gap-4);
      }
      h3 {
        font-size: 1rem;
      }
      /* Earlier sentences fill the remaining space, so that the buttons below stay in place. */
      .screen {
        block-size: clamp(9rem, 100dvh - 21rem, 26rem);
        display: grid;
        grid-template-rows: minmax(0, auto);
        grid-auto-rows: max-content;
        align-content: start;
        gap: var(--gap-3);
        overflow-wrap: anywhere;
      }
      .screen > * {
        scroll-margin-block-end: calc(var(--control) + var(--gap-5));
      }
      /* The reversed direction makes the list start scrolled to the bottom. */
      .earlier {
        display: flex;
        flex-direction: column-reverse;
        overflow-y: auto;
        color: var(--ink-soft);
      }
      .earlier p + p {
        margin-block-start: var(--gap-2);
      }
      .text {
        max-inline-size: 48ch;
        font-size: 1.125rem;
        line-height: 1.45;
      }
      .text .mark {
        display: flex;
        font-size: 1rem;
      }
      .answers {
        display: flex;
        flex-wrap: wrap;
        gap: var(--gap-2);
      }
      /* A long label wraps. */
      wa-button::part(base) {
        block-size: auto;
        min-block-size: var(--control);
        white-space: normal;
        line-height: 1.2;
      }
      .busy,
      .wrong {
        max-inline-size: 58ch;
      }
      .busy {
        display: flex;
        align-items: center;
        gap: var(--gap-2);
        color: var(--ink-soft);
      }
      .busy:focus-visible {
        outline: none;
      }
      .busy .icon {
        animation: turn 1.2s linear infinite;
      }
      @keyframes turn {
        to {
          rotate: 1turn;
        }
      }
      .foot {
        position: sticky;
        inset-block-end: 0;
        display: flex;
        justify-content: space-between;
        gap: var(--gap-4);
        padding-block: var(--gap-3);
        border-block-start: 1px solid var(--line);
        background: var(--surface);
      }
      /* The lesson fills the space below the stage. */
      @media (width < 40rem), (width < 64rem) and (orientation: portrait) {
        :host {
          grid-template-rows: auto 1fr auto;
          gap: var(--gap-2);
        }
        .screen {
          gap: var(--gap-2);
        }
        .foot {
          padding-block: var(--gap-2);
        }
        /* A question, its answers and an explanation must all fit, even in a wide font. */
        .text {
          font-size: 1rem;
          line-height: 1.35;
        }
        .answers {
          row-gap: var(--gap-1);
        }
        .wrong {
          font-size: 0.875rem;
          line-height: 1.35;
        }
      }
      /* Small screens have no space to reserve, so the panel scrolls to the sentence instead. */
      @media (width < 40rem), (width < 64rem) and (orientation: portrait), (max-height: 38rem) {
        .screen {
          block-size: auto;
        }
        .earlier {
          max-block-size: 2lh;
        }
      }
    `,
  ];

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    if (!changed.has('lesson') || this.lesson === null) return;
    this.at = placeAfter(formerIn(changed), this.lesson, this.at);
  }

  override render(): unknown {
    const { lesson, about } = this;
    if (lesson === null || about === null) return nothing;
    const screens = screensOf(lesson);
    const screen = screens[this.at] ?? null;
    const isNewest = this.at >= screens.length - 1;
    return html`
      <div class="top">
        <div>
          <h3>${about.title}</h3>
          <p class="small soft number">
            ${lesson.steps.length === 0 ? about.about : text.step(screen?.step ?? 1, about.steps)}
          </p>
        </div>
        ${
          lesson.now.kind === 'over'
            ? nothing
            : html`<wa-button appearance="outlined" size="s" @click=${() => this.#act({ do: 'leave' })}
                >${text.leave}</wa-button
              >`
        }
      </div>
      <div class="screen">
        ${earlierOf(screens.slice(0, this.at))}
        <p class="text" role="status" aria-label=${text.lesson} aria-atomic="true">
          ${textOf(screen, lesson.now)}
        </p>
        ${screen?.kind === 'seen' ? this.#again(lesson, screen) : nothing}
        ${isNewest ? this.#now(lesson.now) : nothing}
      </div>
      <div class="foot">
        <wa-button
          appearance="outlined"
          data-repeatable
          ?disabled=${this.at === 0}
          @click=${() => this.#turn(-1)}
          >${text.back}</wa-button
        >
        ${isNewest ? this.#forward(lesson.now) : nextButton(text.next, () => this.#turn(1), true)}
      </div>
    `;
  }

  override updated(changed: Map<PropertyKey, unknown>): void {
    if (changed.has('at')) this.#show();
    if (changed.has('at') || changed.has('lesson')) this.dispatchEvent(new TurnToEvent(this.#said()));
    if (!this.follows) return;
    const hasFocus = this.matches(':focus-within');
    const isElsewhere = !hasFocus && document.activeElement !== document.body;
    const isNew = changed.has('lesson') && placeOf(formerIn(changed)) !== placeOf(this.lesson);
    // Move on to the next button, because the update may have removed the one that the user pressed.
    if (!isElsewhere && (isNew || changed.has('at') || !hasFocus)) void this.#focusNext(isNew || !hasFocus);
  }

  /**
   * The current sentence and the cluster state to show with it. While a step plays or after a wrong answer, `picture`
   * is null so that the diagram shows the live cluster.
   */
  #said(): TurnToEvent['detail'] {
    const { lesson, at } = this;
    const screens = lesson === null ? [] : screensOf(lesson);
    const now = at >= screens.length - 1 ? lesson?.now : undefined;
    if (now?.kind === 'asking' && now.wrong !== null)
      return { at, sentence: now.wrong.text, shows: now.wrong.shows, picture: null };
    const { text: sentence = '', picture = null, kind, shows } = screens[at] ?? {};
    return { at, sentence, shows, picture: now?.kind === 'busy' && kind === 'told' ? null : picture };
  }

  /** Scrolls the newest sentence and its buttons into view. */
  async #focusNext(takesFocus: boolean): Promise<void> {
    const target = this.renderRoot.querySelector<HTMLElement & { updateComplete?: Promise<unknown> }>(
      '.next',
    );
    await target?.updateComplete;
    if (takesFocus) target?.focus({ preventScroll: true });
    requestAnimationFrame(() => {
      // Scroll the parts into view from least to most important, in case they do not all fit: the answers, the
      // sentence, and then the explanation of a wrong answer. The buttons are sticky, so they are always visible.
      for (const part of ['.screen > :last-child', '.text', '.wrong'])
        this.renderRoot.querySelector(part)?.scrollIntoView({ block: 'nearest' });
    });
  }

  #turn(screens: 1 | -1): void {
    this.follows = true;
    this.at += screens;
  }

  /** Starts a slow replay of a step when the first sentence about its result appears. */
  #show(): void {
    const { lesson, at } = this;
    const screens = lesson === null ? [] : screensOf(lesson);
    const before = screens[at - 1];
    const screen = screens[at];
    const isFirst = screen?.kind === 'seen' && before?.kind === 'told';
    this.dispatchEvent(new ShowAgainEvent(isFirst ? (lesson?.steps[screen.step - 1]?.span ?? null) : null));
  }

  #again({ steps }: LessonView, { step }: Screen): unknown {
    const span = steps[step - 1]?.span ?? null;
    return html`<div>
      <wa-button appearance="plain" size="s" @click=${() => this.dispatchEvent(new ShowAgainEvent(span))}
        >${text.showAgain}</wa-button
      >
    </div>`;
  }

  /** Renders the user's current choices, or a message that says what the lesson is waiting for. */
  #now(now: LessonMoment): unknown {
    switch (now.kind) {
      case 'ready':
        return nothing;
      case 'busy':
        return html`<p class="busy next" tabindex="-1">${icon('running')}<span>${now.text}</span></p>`;
      case 'asking':
        return this.#question(now);
      case 'over':
        return html`<div class="row">
          ${
            now.end === 'done' && this.next !== null
              ? html`<wa-button
                  appearance="outlined"
                  @click=${() => this.#act({ do: 'begin', name: this.lesson?.name ?? '' })}
                  >${text.onceMore}</wa-button
                >`
              : nothing
          }
          <wa-button appearance="outlined" @click=${() => this.dispatchEvent(new CloseLessonEvent())}
            >${text.allLessons}</wa-button
          >
        </div>`;
    }
  }

  /** The button that continues from the newest screen. */
  #forward(now: LessonMoment): unknown {
    const { next, lesson } = this;
    if (now.kind === 'ready') return nextButton(now.button, () => this.#act({ do: 'go-on' }));
    if (now.kind !== 'over') return nothing;
    return now.end === 'done' && next !== null
      ? nextButton(text.nextLesson(next.title), () => this.#act({ do: 'begin', name: next.name }))
      : nextButton(text.onceMore, () => this.#act({ do: 'begin', name: lesson?.name ?? '' }));
  }

  #question({ options, wrong }: LessonMoment & { kind: 'asking' }): unknown {
    return html`
      <div class="answers" role="group" aria-label=${text.answers}>
        ${options.map(
          (option, at) =>
            html`<wa-button
              class=${at === (wrong?.option ?? 0) ? 'next' : ''}
              appearance="outlined"
              @click=${() => this.#act({ do: 'answer', option: at })}
              >${option}</wa-button
            >`,
        )}
      </div>
      ${
        this.tally === null
          ? nothing
          : html`<p class="small soft" role="status" aria-label=${text.classAnswers}>
              ${text.tally(options, this.tally)}
            </p>`
      }
      ${
        wrong === null
          ? nothing
          : html`<p class="wrong" role="status">
              <strong class="doubt">${options[wrong.option]}</strong>: ${wrong.text} ${text.tryAgain}
            </p>`
      }
    `;
  }

  #act(act: LessonAct): void {
    this.follows = true;
    this.dispatchEvent(new ActionEvent({ kind: 'lesson', act }));
  }
}

/** The previous value of the `lesson` property, from Lit's map of changed properties. */
function formerIn(changed: Map<PropertyKey, unknown>): LessonView | null {
  return (changed.get('lesson') as LessonView | null | undefined) ?? null;
}

/** The transcript so far. Each step has one paragraph for its introduction and one for its result. */
function earlierOf(screens: readonly Screen[]): unknown {
  if (screens.length === 0) return nothing;
  const paragraphs = new Map<string, string>();
  for (const { step, kind, text: sentence } of screens)
    paragraphs.set(`${step} ${kind}`, `${paragraphs.get(`${step} ${kind}`) ?? ''} ${sentence}`);
  return html`<div class="earlier small" role="region" aria-label=${text.earlier} tabindex="0">
    <div>${[...paragraphs.values()].map((paragraph) => html`<p>${paragraph}</p>`)}</div>
  </div>`;
}

function nextButton(label: string, onClick: () => void, isRepeatable = false): unknown {
  return html`<wa-button class="next" variant="brand" ?data-repeatable=${isRepeatable} @click=${onClick}
    >${label}</wa-button
  >`;
}

function textOf(screen: Screen | null, now: LessonMoment): unknown {
  if (screen === null) return nothing;
  if (screen.kind !== 'over' || now.kind !== 'over') return screen.text;
  const { mark, word, tone } = ENDS[now.end];
  return html`<strong class="mark ${tone}">${icon(mark)}${word}</strong> ${screen.text}`;
}

/** Identifies the reader's place in the lesson. It changes with each new button. */
function placeOf(lesson: LessonView | null): string {
  if (lesson === null) return '';
  const { now, steps } = lesson;
  return `${steps.length} ${now.kind} ${now.kind === 'asking' ? (now.wrong?.text ?? '') : ''}`;
}

declare global {
  interface HTMLElementEventMap {
    'tabraft-close-lesson': CloseLessonEvent;
    'tabraft-show-again': ShowAgainEvent;
    'tabraft-turn-to': TurnToEvent;
  }
}
