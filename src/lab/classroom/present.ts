import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { messageOf } from '../../core/common/error-text.ts';
import { screensOf, type Screen } from '../lessons/screens.ts';
import type { ClassView } from '../model/classroom.ts';
import type { OperationRecord } from '../model/operation.ts';
import { pageTime } from '../model/page-time.ts';
import { observedLeader } from '../real/tabs/observed.ts';
import * as text from '../texts/classroom.ts';
import type { PageView } from '../model/view.ts';
import { ActionEvent, type Action } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { withoutAbsentLearners } from '../diagram/layout/places.ts';
import { momentOf, type Moments } from '../playback/moments.ts';
import type { Playback } from '../playback/playback.ts';
import { drawQrCode, pictureOf, type QrCode } from '../invite/qr-code.ts';
import '../diagram/stage/stage.ts';

const KEY = 'presented';
/** How long a write's result stays in the headline. */
const ANSWER_MS = 8000;
/**
 * Heights in em of the stage's font: the parts that are always shown, one member's row, and the extra space for a
 * lesson's longer headline.
 */
const HEIGHT = { fixed: 31, row: 2, lesson: 4 };
/** The stage scales to fit three to nine rows. A cluster of more than nine members shows only voters' rows. */
const ROWS = { least: 3, most: 9 };

interface Deed {
  readonly key: string;
  readonly label: string;
  readonly act: () => void;
}

/** A full-screen view of the stage and one sentence, for use with a projector. */
@customElement('tabraft-present')
export class PresentView extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) playback: Playback | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  /** The most recent operation started from this page. */
  @property({ attribute: false }) latest: OperationRecord | null = null;
  /** The class that follows this page, if any. */
  @property({ attribute: false }) classroom: ClassView | null = null;
  @state() private code: QrCode | null = null;
  @state() private isCodeShown = false;
  @state() private problem: string | null = null;
  @query('dialog') private readonly dialog!: HTMLDialogElement;
  #written = 0;
  #situation = '';
  /** The write whose result is older than the last change of the leader, the nodes or the faults. */
  #outdated: number | null = null;

  static override readonly styles = [
    controls,
    css`
      dialog {
        inline-size: 100%;
        block-size: 100dvh;
        max-inline-size: none;
        max-block-size: none;
        margin: 0;
        padding: 2vmin 4vmin 1vmin;
        border: 0;
        background: var(--ground);
        color: var(--ink);
        overflow: auto;
      }
      dialog[open] {
        display: grid;
        grid-template-rows: 1fr auto;
        gap: 1vmin;
      }
      dialog:focus-visible {
        outline: none;
      }
      .sentence {
        min-block-size: 2.4em;
        font-size: clamp(1.25rem, 2.3vw, 4rem);
        line-height: 1.2;
        text-align: center;
        text-wrap: balance;
      }
      tabraft-stage {
        --stage-em: clamp(11px, min(2.6cqi, 100dvh / var(--height-em)), 60px);
        --stage-small: 0.97em;
        --stage-ring: 12;
        --stage-row: 2;
      }
      .invitation {
        display: grid;
        grid-template-rows: auto minmax(0, 1fr);
        contain: size;
        justify-items: center;
      }
      .code {
        block-size: 100%;
        aspect-ratio: 1;
      }
      .keys {
        display: flex;
        flex-wrap: wrap;
        justify-content: center;
        gap: 0.4em 1em;
        font-size: clamp(0.8125rem, 1.46vw, 2.4rem);
      }
      .keys button {
        min-block-size: 1.75rem;
        border: 0;
        border-radius: var(--radius-small);
        background: none;
        color: var(--ink-soft);
        font: inherit;
        cursor: pointer;
      }
      kbd {
        padding: 0 0.35em;
        border: 1px solid var(--line-strong);
        border-radius: var(--radius-small);
        color: var(--ink);
        font: 650 0.9em var(--mono);
      }
    `,
  ];

  readonly #deeds: readonly Deed[] = [
    { key: ' ', label: text.deeds.freeze, act: () => this.#freeze() },
    { key: 'c', label: text.deeds.write, act: () => this.#write() },
    { key: 'k', label: text.deeds.kill, act: () => this.#kill() },
    { key: 'a', label: text.deeds.splitVote, act: () => this.#ask({ kind: 'split-vote' }) },
    { key: 'h', label: text.deeds.heal, act: () => this.#ask({ kind: 'clear-all-rules' }) },
    { key: 'q', label: text.deeds.code, act: () => this.#toggleCode() },
    { key: 'Escape', label: text.deeds.end, act: () => this.dialog.close() },
  ];

  override firstUpdated(): void {
    this.dialog.showModal();
    this.dialog.focus();
  }

  override render(): unknown {
    const { view, code, classroom } = this;
    if (view === null) return nothing;
    const scan = text.scan(classroom?.followers ?? 0);
    const screen = lessonScreenOf(view);
    const answer = this.latest?.id === this.#outdated ? null : answerOf(this.latest);
    const told = this.problem ?? (this.isCodeShown ? scan : (screen?.text ?? answer));
    return html`<dialog
      tabindex="-1"
      aria-label=${text.presentation}
      @keydown=${this.#onKey}
      @close=${() => this.dispatchEvent(new Event('close'))}
    >
      <p class="hidden-text" role="status" aria-label=${text.whatHappens}>${told ?? leadOf(view)}</p>
      ${
        !this.isCodeShown || code === null
          ? html`<tabraft-stage
              style="--height-em: ${heightOf(view, screen !== null)}"
              .headline=${told}
              .sentence=${screen?.text ?? ''}
              .shows=${screen?.shows}
              .view=${view}
              .playback=${this.playback}
              .moments=${this.moments}
            ></tabraft-stage>`
          : html`<div class="invitation">
              <p class="sentence" aria-hidden="true">${told}</p>
              <div class="code">${pictureOf(code, text.codeOf(classroom?.link ?? ''))}</div>
            </div>`
      }
      <div class="keys">
        ${this.#deeds.map(
          ({ key, label, act }) =>
            html`<button @click=${act}><kbd>${text.keys[key] ?? key.toUpperCase()}</kbd> ${label}</button>`,
        )}
      </div>
    </dialog>`;
  }

  readonly #onKey = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.repeat) return;
    const [target] = event.composedPath();
    // Ignore keys that the browser already handles: Space activates a focused button, and Escape closes the dialog.
    const isTaken = event.key === 'Escape' || (event.key === ' ' && target instanceof HTMLButtonElement);
    const deed = isTaken ? undefined : this.#deeds.find(({ key }) => key === event.key.toLowerCase());
    if (deed === undefined) return;
    event.preventDefault();
    deed.act();
  };

  #freeze(): void {
    if (this.playback?.mode === 'live') this.playback.pause();
    else this.playback?.live();
  }

  #write(): void {
    this.#written += 1;
    const value = String(this.#written);
    this.#ask({ kind: 'operation', operation: { kind: 'put', algorithm: 'raft', key: KEY, value } });
  }

  #kill(): void {
    const leader = this.view && (observedLeader(this.view)?.leader ?? this.view.status.leader);
    if (leader !== null) this.#ask({ kind: 'crash', name: leader });
  }

  /** Shows or hides the QR code of the class link. Also opens a class if none is open yet. */
  #toggleCode(): void {
    this.isCodeShown = !this.isCodeShown;
    if (this.classroom === null) this.#ask({ kind: 'open-class' });
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    const situation = this.view === null ? '' : situationOf(this.view);
    if (situation !== this.#situation && this.latest?.result && !changed.has('latest'))
      this.#outdated = this.latest.id;
    this.#situation = situation;
    const before = changed.get('classroom') as ClassView | null | undefined;
    if (this.classroom !== null && this.classroom.link !== before?.link && this.code === null)
      void this.#draw(this.classroom.link);
  }

  async #draw(link: string): Promise<void> {
    try {
      this.code = await drawQrCode(link);
    } catch (error) {
      this.problem = text.notDrawn(messageOf(error));
    }
  }

  #ask(action: Action): void {
    this.dispatchEvent(new ActionEvent(action));
  }
}

/** The height that the presentation needs, in the stage's em. The stage is scaled so that this fits the window. */
function heightOf(view: PageView, hasLesson: boolean): number {
  const { members } = withoutAbsentLearners(momentOf(view, pageTime()));
  const rows = Math.min(ROWS.most, Math.max(ROWS.least, members.length));
  return HEIGHT.fixed + HEIGHT.row * rows + (hasLesson ? HEIGHT.lesson : 0);
}

/** The latest screen of the running lesson, or null if no lesson is running. */
function lessonScreenOf({ lesson }: PageView): Pick<Screen, 'text' | 'shows'> | null {
  return lesson === null || lesson.now.kind === 'over' ? null : (screensOf(lesson).at(-1) ?? { text: '' });
}

/** Changes when the stage has newer news than a write's result. */
function situationOf({ status, nodes, rules }: PageView): string {
  return String([status.leader, nodes.map(({ state }) => state), rules.map(({ id }) => id)]);
}

/** The status of the last write. Null after `ANSWER_MS`, so that the stage shows its own summary again. */
function answerOf(latest: OperationRecord | null): string | null {
  if (latest === null) return null;
  if (latest.result === null) return text.writing;
  const isNews = latest.startedAt + latest.result.durationMs + ANSWER_MS > pageTime();
  return isNews ? text.writeAnswers[latest.result.outcome.outcome] : null;
}

/** The default screen reader text, which changes only when the leader does. */
function leadOf({ status }: PageView): string {
  return status.leader === null ? text.noLeader : text.leads(status.leader);
}
