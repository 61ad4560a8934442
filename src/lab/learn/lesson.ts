import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { LessonDescription } from './lessons/catalog.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/controls.ts';
import { icon } from '../common/icons.ts';
import type { LessonAct, LessonMoment, LessonView, Span } from '../view.ts';
import { placeAfter, screensOf, type Screen } from './lessons/screens.ts';
import * as text from './texts/lessons/lesson.ts';

/** Returns to the list of lessons. */
export class CloseLessonEvent extends CustomEvent<null> {
  constructor() {
    super('tabraft-close-lesson', { detail: null });
  }
}

/** The reader looks at what has happened. The picture plays it slowly. Null: the reader goes on. */
export class ShowAgainEvent extends CustomEvent<Span | null> {
  constructor(span: Span | null) {
    super('tabraft-show-again', { detail: span, bubbles: true, composed: true });
  }
}

/** The reader looks at this screen now. */
export class TurnToEvent extends CustomEvent<number> {
  constructor(at: number) {
    super('tabraft-turn-to', { detail: at, bubbles: true, composed: true });
  }
}

const ENDS = {
  done: { mark: 'ok', word: text.done, tone: 'good' },
  missed: { mark: 'warning', word: text.notSeen, tone: 'doubt' },
  left: { mark: 'info', word: text.left, tone: 'calm' },
} as const;

/** A lesson, running or over. It says one sentence at a time, and its buttons stay where they are. */
@customElement('tabraft-lesson')
export class Lesson extends LitElement {
  @property({ attribute: false }) lesson: LessonView | null = null;
  @property({ attribute: false }) about: LessonDescription | null = null;
  /** The next lesson. Null: this is the last one. */
  @property({ attribute: false }) next: LessonDescription | null = null;
  /** The reader uses the buttons, so each new one gets the focus. */
  @property({ attribute: false }) follows = false;
  /** How a class has answered the last question. Null: there is no class. */
  @property({ attribute: false }) tally: readonly number[] | null = null;
  /** The screen that the reader looks at. */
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
      /* Room for the longest sentence with its answers, so that the buttons below stay where they are. */
      .screen {
        min-block-size: min(15rem, 36dvh);
        display: grid;
        align-content: start;
        gap: var(--gap-4);
        overflow-wrap: anywhere;
      }
      .text {
        max-inline-size: 48ch;
        font-size: 1.25rem;
        line-height: 1.45;
      }
      .text .mark {
        display: flex;
        font-size: 1rem;
      }
      .answers {
        display: grid;
        justify-items: start;
        gap: var(--gap-2);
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
        display: flex;
        justify-content: space-between;
        gap: var(--gap-4);
        padding-block: var(--gap-3);
        border-block-start: 1px solid var(--line);
        background: var(--surface);
      }
      @media (max-width: 40rem) {
        .screen {
          min-block-size: 0;
        }
        .text {
          font-size: 1.0625rem;
        }
        /* Above the views, where the thumb is. */
        .foot {
          position: sticky;
          inset-block-end: calc(var(--control) + var(--gap-3));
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
        <p class="text" role="status" aria-label=${text.lesson} aria-atomic="true">
          ${textOf(screen, lesson.now)}
        </p>
        ${screen?.kind === 'seen' ? this.#again(lesson, screen) : nothing}
        ${isNewest ? this.#now(lesson.now) : nothing}
      </div>
      <div class="foot">
        <wa-button appearance="outlined" ?disabled=${this.at === 0} @click=${() => this.#turn(-1)}
          >${text.back}</wa-button
        >
        ${isNewest ? this.#forward(lesson.now) : nextButton(text.next, () => this.#turn(1))}
      </div>
    `;
  }

  override updated(changed: Map<PropertyKey, unknown>): void {
    if (changed.has('at')) this.#show();
    if (changed.has('at') || changed.has('lesson')) this.dispatchEvent(new TurnToEvent(this.at));
    if (!this.follows) return;
    const hasFocus = this.matches(':focus-within');
    const isElsewhere = !hasFocus && document.activeElement !== document.body;
    const isNew = changed.has('lesson') && placeOf(formerIn(changed)) !== placeOf(this.lesson);
    // The pressed button may be gone.
    if (!isElsewhere && (isNew || !hasFocus)) void this.#focusNext();
  }

  async #focusNext(): Promise<void> {
    const target = this.renderRoot.querySelector<HTMLElement & { updateComplete?: Promise<unknown> }>(
      '.next',
    );
    await target?.updateComplete;
    target?.focus();
  }

  #turn(screens: 1 | -1): void {
    this.follows = true;
    this.at += screens;
  }

  /** Plays slowly what has just happened, with the first sentence about it. */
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

  /** What the reader may choose now, or what the lesson waits for. */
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

  /** The button at the end of what was said so far. */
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

/** The lesson before an update. */
function formerIn(changed: Map<PropertyKey, unknown>): LessonView | null {
  return (changed.get('lesson') as LessonView | null | undefined) ?? null;
}

function nextButton(label: string, onClick: () => void): unknown {
  return html`<wa-button class="next" variant="brand" @click=${onClick}>${label}</wa-button>`;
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
  interface HTMLElementTagNameMap {
    'tabraft-lesson': Lesson;
  }
  interface HTMLElementEventMap {
    'tabraft-close-lesson': CloseLessonEvent;
    'tabraft-show-again': ShowAgainEvent;
    'tabraft-turn-to': TurnToEvent;
  }
}
