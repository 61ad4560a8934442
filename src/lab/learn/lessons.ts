import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import * as text from '../texts/learn.ts';
import * as views from '../texts/views.ts';
import { LESSONS, whyCannotStart, type LessonDescription } from '../lessons/catalog.ts';
import { ActionEvent, type Action } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { label } from '../common/look/label.ts';
import type { LessonView, PageView } from '../model/view.ts';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import { TurnToEvent } from './lesson.ts';
import { openingLink } from './opening-link.ts';

/** Stores the lessons that the user has completed, shared by all tabs of this origin. */
const SEEN_KEY = STORAGE_KEYS.labLessons.key();

function seenLessons(): readonly string[] {
  try {
    const stored: unknown = JSON.parse(localStorage.getItem(SEEN_KEY) ?? '[]');
    return Array.isArray(stored) ? stored.filter((name) => typeof name === 'string') : [];
  } catch {
    return []; // storage is unavailable, or the value is not valid JSON
  }
}

function rememberLesson(name: string): void {
  const seen = seenLessons();
  if (seen.includes(name)) return;
  try {
    localStorage.setItem(SEEN_KEY, JSON.stringify([...seen, name]));
  } catch {
    // Storage is unavailable, so the lesson is marked as seen only until the page closes.
  }
}

const COURSES = [
  { course: 1, title: text.firstCourse },
  { course: 2, title: text.secondCourse },
] as const;

const BUTTON_LABELS = [text.begin, text.again, text.simulate].join('\n');

const PAPER = 'https://raft.github.io/raft.pdf';

/** The panel that lists and plays lessons, which teach consensus by injecting faults into the running cluster. */
@customElement('tabraft-lessons')
export class Lessons extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  /** The number of students who chose each option of the last question, or null if there is no class. */
  @property({ attribute: false }) tally: readonly number[] | null = null;
  @state() private seen: readonly string[] = [];
  /** A finished lesson that the reader has closed. */
  @state() private closed: LessonView | null = null;
  /** True if the user started the lesson from this list. The lesson then takes focus, because it replaces the list. */
  #isFollowed = false;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-4);
      }
      .intro {
        display: grid;
        justify-items: start;
        gap: var(--gap-1);
        margin-block-start: calc(var(--gap-2) * -1);
      }
      /* Reserves two lines, to avoid a layout shift when lessons become unavailable. */
      .state {
        min-block-size: 2lh;
      }
      /* A running lesson has its own heading, and a phone has no room for two. */
      @media (width < 40rem), (width < 64rem) and (orientation: portrait) {
        section:has(tabraft-lesson) > header {
          display: none;
        }
      }
      /* Sizes a button for its widest label in any font, so that the adjacent text does not reflow. */
      [data-labels]::after {
        content: attr(data-labels);
        display: block;
        block-size: 0;
        overflow: hidden;
        visibility: hidden;
        white-space: pre;
      }
      .course {
        display: flex;
        align-items: center;
        justify-content: space-between;
        gap: var(--gap-3);
      }
      ol {
        counter-reset: lesson;
        margin-block: calc(var(--gap-2) * -1);
      }
      li {
        counter-increment: lesson;
        display: grid;
        grid-template-columns: 1rem minmax(0, 1fr) auto;
        align-items: center;
        gap: var(--gap-2);
        padding-block: var(--gap-2);
      }
      li + li {
        border-block-start: 1px solid var(--line);
      }
      li::before {
        content: counter(lesson);
        align-self: start;
        font: 600 0.8125rem/1.7 var(--font);
        color: var(--ink-soft);
      }
      .title {
        display: flex;
        flex-wrap: wrap;
        align-items: baseline;
        gap: 0 var(--gap-2);
      }
      strong {
        font-weight: 600;
      }
      .source {
        display: block;
      }
      a {
        color: inherit;
      }
    `,
  ];

  override connectedCallback(): void {
    super.connectedCallback();
    this.seen = seenLessons();
    // Pick up lessons that are completed in other tabs.
    window.addEventListener('storage', this.#onSeen);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    window.removeEventListener('storage', this.#onSeen);
  }

  readonly #onSeen = ({ key }: StorageEvent): void => {
    if (key === SEEN_KEY || key === null) this.seen = seenLessons();
  };

  override willUpdate(): void {
    const lesson = this.view?.lesson ?? null;
    if (lesson?.now.kind !== 'over' || lesson.now.end !== 'done' || this.seen.includes(lesson.name)) return;
    rememberLesson(lesson.name);
    this.seen = [...this.seen, lesson.name];
  }

  override render(): unknown {
    const { view } = this;
    if (view === null) return nothing;
    const { lesson } = view;
    const count = LESSONS.filter(({ name }) => this.seen.includes(name)).length;
    const isListed = lesson === null || lesson === this.closed;
    // A simulated cluster is reset for each lesson, so a lesson can always start.
    const obstacle = view.simulated ? null : whyCannotStart(view);
    return html`
      <section aria-labelledby="heading">
        <header>
          <h2 id="heading">${views.lessons}</h2>
          <span class="small soft">${text.seenOf(count, LESSONS.length)}</span>
        </header>
        ${isListed ? this.#intro(view, obstacle) : nothing}
        ${isListed ? this.#list(obstacle) : this.#lesson(lesson)}
      </section>
    `;
  }

  #lesson(lesson: LessonView): unknown {
    const at = LESSONS.findIndex(({ name }) => name === lesson.name);
    return html`<tabraft-lesson
      .lesson=${lesson}
      .about=${LESSONS[at] ?? null}
      .next=${LESSONS[at + 1] ?? null}
      .follows=${this.#isFollowed || this.view?.simulated !== undefined}
      .tally=${this.tally}
      @tabraft-close-lesson=${() => void this.#close(lesson)}
    ></tabraft-lesson>`;
  }

  async #close(lesson: LessonView): Promise<void> {
    this.closed = lesson;
    this.dispatchEvent(new TurnToEvent(null));
    await this.updateComplete;
    // The pressed button is gone, so focus the first lesson in the list.
    this.renderRoot.querySelector<HTMLElement>('li wa-button')?.focus({ preventScroll: true });
  }

  /** The opening story, and whether a lesson can begin. */
  #intro({ simulated }: PageView, obstacle: string | null): unknown {
    return html`<div class="intro">
      <p class="state small soft">${simulated ? text.aboutSimulated : (obstacle ?? text.ready)}</p>
      ${openingLink()}
    </div>`;
  }

  #ask(action: Action): () => void {
    return () => this.dispatchEvent(new ActionEvent(action));
  }

  #list(obstacle: string | null): unknown {
    const elsewhere = (title: string, button: string, place: string): unknown =>
      html`<div class="course">
        <h3>${title}</h3>
        <wa-button appearance="outlined" size="s" @click=${this.#ask({ kind: 'simulate', place })}
          >${button}</wa-button
        >
      </div>`;
    return html`
      ${COURSES.map(({ course, title }) => {
        const lessons = LESSONS.filter((lesson) => lesson.course === course);
        const minutes = lessons.reduce((sum, lesson) => sum + lesson.minutes, 0);
        return html`
          <div class="course">
            <h3 id="course-${course}">${title}</h3>
            <span class="small soft">${text.courseMinutes(minutes)}</span>
          </div>
          <ol aria-labelledby="course-${course}">
            ${lessons.map((lesson) => this.#row(lesson, obstacle !== null))}
          </ol>
        `;
      })}
      ${elsewhere(views.whyRules, text.switchOff, 'rules')}
      ${elsewhere(text.challenges, text.solve, 'challenges')}
      <div>
        <h3>${text.exercise}</h3>
        <p class="small soft">${text.aboutExercise}</p>
      </div>
      <p class="small soft">${text.sections(PAPER)}</p>
    `;
  }

  #row({ name, title, about, source, minutes }: LessonDescription, isHindered: boolean): unknown {
    const isSeen = this.seen.includes(name);
    const begin = isHindered ? text.simulate : isSeen ? text.again : text.begin;
    return html`<li>
      <div>
        <div class="title">
          <strong>${title}</strong>
          ${isSeen ? html`<span class="mark small good">${icon('ok')}${text.seen}</span>` : nothing}
        </div>
        <p class="small soft">${about} <span class="source">${text.lessonMinutes(minutes, source)}</span></p>
      </div>
      <wa-button
        appearance="outlined"
        size="s"
        @click=${() => {
          this.#isFollowed = true;
          this.dispatchEvent(
            new ActionEvent(
              isHindered
                ? { kind: 'simulate', lesson: name }
                : { kind: 'lesson', act: { do: 'begin', name } },
            ),
          );
        }}
        ><span
          >${label(begin, `${begin}: ${title}`)}<span
            aria-hidden="true"
            data-labels=${BUTTON_LABELS}
          ></span></span
      ></wa-button>
    </li>`;
  }
}

/** The Learn view, loaded after the first paint. */
