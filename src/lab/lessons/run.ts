import { messageOf } from '../../core/common/error-text.ts';
import type {
  LessonMoment,
  LessonView,
  Picture,
  TimelineSpan,
  StageDetails,
  WrongAnswer,
} from '../model/view.ts';
import { Inconclusive } from '../../harness/cluster/script-driver.ts';
import { LessonStage, type StageDeps } from './stage.ts';
import * as text from '../texts/lessons.ts';

/** The reader has left the lesson. */
class Left extends Error {}

/** Extra details for the diagram to show. They cannot be inferred from a lesson's text, which may be translated. */
interface WithDetails<T> {
  /** The details to show while the step is introduced. */
  readonly shows?: StageDetails;
  /** The details to show with the step's result. */
  readonly thenShows?: (found: T) => StageDetails;
}

/** One lesson step, consisting of an introduction, an action and a description of the result. */
export interface LessonStep<T> extends WithDetails<T> {
  /** The step's introduction, written for a beginner. */
  readonly tell: string;
  /** The label of the button that starts the step. */
  readonly button: string;
  /** Performs the step, and waits until its result is observed. */
  readonly play: () => Promise<T>;
  /** Describes what was seen, with the real values. */
  readonly seen: (found: T) => string;
}

export interface Option {
  readonly label: string;
  /** Why this option is wrong. Absent for the expected answer; if that proves wrong, the actual result is shown. */
  readonly no?: string;
  /** The details to show with the explanation in `no`. */
  readonly shows?: StageDetails;
}

/** A question that asks the reader for a prediction, which is then tested on the cluster. */
export interface LessonQuestion<T> extends WithDetails<T> {
  readonly ask: string;
  readonly options: readonly Option[];
  /** Runs the experiment. Called once, after the reader's first answer. */
  readonly play: () => Promise<T>;
  /** Determines the correct option from the observed result. */
  readonly judge: (found: T) => { readonly right: number; readonly seen: string };
}

export type LessonScript = (run: LessonRun) => Promise<void>;

interface Played<T> {
  readonly found: T;
  readonly span: TimelineSpan;
  /** The cluster's state at the end of the step. */
  readonly picture: Picture;
}

/** The user input that the lesson is waiting for, or null if it is not waiting for any. */
type Awaited = { readonly kind: 'go-on' | 'answer'; readonly done: (option: number) => void } | null;

/** One lesson, told step by step at the reader's pace. */
export class LessonRun {
  readonly stage: LessonStage;
  #view: LessonView;
  #awaited: Awaited = null;
  readonly #end = new AbortController();
  /** Rejects when the lesson ends early. */
  readonly #aborted = new Promise<never>((_, reject) => this.#end.signal.addEventListener('abort', reject));

  constructor(
    readonly name: string,
    deps: StageDeps,
    private readonly onView: (view: LessonView) => void,
  ) {
    this.#view = { name, steps: [], now: { kind: 'busy', text: '' } };
    this.stage = new LessonStage(deps, {
      signal: this.#end.signal,
      narrate: (what) => this.#moment({ kind: 'busy', text: text.waitingFor(what) }),
      onEnd: (reason) => this.#end.abort(reason),
    });
  }

  /** Plays the lesson to its end, and heals what it broke. */
  async play(script: LessonScript): Promise<void> {
    const end = await this.#play(script);
    this.#show({ now: { kind: 'busy', text: text.healing } });
    const problems = [...(await this.stage.heal()), ...(await this.stage.restore())];
    const isWhole = problems.length === 0 && this.#view.steps.length > 0;
    const said = [end.text, ...(isWhole ? [text.healed] : problems)].join(' ');
    this.#show({ now: { kind: 'over', ...end, text: said } });
  }

  async #play(script: LessonScript): Promise<{ end: 'done' | 'missed' | 'left'; text: string }> {
    const playing = (async (): Promise<void> => {
      await this.stage.gather();
      await script(this);
    })();
    try {
      // Race the script against the signal, so that the user can leave even if a step hangs.
      await Promise.race([playing, this.#aborted]);
      return { end: 'done', text: text.thatWasIt };
    } catch (thrown) {
      playing.catch(() => undefined); // reported here, or ended by the reader
      this.#end.abort(thrown);
      // The first reason counts, because an aborted script only throws `Cancelled`.
      const error: unknown = this.#end.signal.reason;
      if (error instanceof Left) return { end: 'left', text: text.youLeft };
      if (error instanceof Inconclusive) return { end: 'missed', text: error.message };
      return { end: 'missed', text: text.failed(messageOf(error)) };
    }
  }

  async step<T>({ tell, button, play, seen, shows, thenShows }: LessonStep<T>): Promise<T> {
    this.#add(tell, shows);
    await this.#reader('go-on', { kind: 'ready', button });
    this.#moment({ kind: 'busy', text: text.happens });
    const played = await this.#timed(play);
    this.#seen(seen(played.found), thenShows?.(played.found), played);
    return played.found;
  }

  async ask<T>({ ask, options, play, judge, shows, thenShows }: LessonQuestion<T>): Promise<T> {
    this.#add(ask, shows);
    const labels = options.map(({ label }) => label);
    let played: Played<T> | null = null;
    let wrong: WrongAnswer | null = null;
    for (;;) {
      const option = await this.#reader('answer', { kind: 'asking', options: labels, wrong });
      // Disable the options while the experiment runs.
      this.#moment({ kind: 'busy', text: text.clusterAnswers });
      played ??= await this.#timed(play);
      const { right, seen } = judge(played.found);
      const details = thenShows?.(played.found);
      if (option === right) {
        this.#seen(text.right(seen), details, played);
        return played.found;
      }
      const chosen = options[option];
      wrong =
        chosen?.no === undefined
          ? { option, text: text.wrong(seen), shows: details }
          : { option, text: text.wrong(chosen.no), shows: chosen.shows };
    }
  }

  goOn(): void {
    if (this.#awaited?.kind === 'go-on') this.#awaited.done(0);
  }

  answer(option: number): void {
    if (this.#awaited?.kind === 'answer') this.#awaited.done(option);
  }

  /** Ends the lesson once its faults are healed. */
  leave(): void {
    this.#end.abort(new Left());
  }

  async #reader(kind: 'go-on' | 'answer', moment: LessonMoment): Promise<number> {
    this.#end.signal.throwIfAborted();
    this.#moment(moment);
    const answered = new Promise<number>((done) => {
      this.#awaited = { kind, done };
    });
    const option = await Promise.race([answered, this.#aborted]);
    this.#awaited = null;
    return option;
  }

  async #timed<T>(play: () => Promise<T>): Promise<Played<T>> {
    const from = this.stage.scene.now;
    const found = await play();
    this.#end.signal.throwIfAborted();
    return { found, span: { from, to: this.stage.scene.now }, picture: this.stage.picture };
  }

  #add(tell: string, shows: StageDetails | undefined): void {
    this.#end.signal.throwIfAborted();
    this.#show({
      steps: [...this.#view.steps, { tell, shows, seen: null, span: null, toldIn: this.stage.picture }],
    });
  }

  #seen(seen: string, thenShows: StageDetails | undefined, played: Played<unknown>): void {
    const { steps } = this.#view;
    const seenIn = played.picture;
    const isNewest = (at: number): boolean => at === steps.length - 1;
    this.#show({
      steps: steps.map((step, at) =>
        isNewest(at) ? { ...step, seen, thenShows, span: played.span, seenIn } : step,
      ),
    });
  }

  /** Shows the next moment, unless the lesson has ended early. */
  #moment(now: LessonMoment): void {
    if (!this.#end.signal.aborted) this.#show({ now });
  }

  #show(change: Partial<LessonView>): void {
    this.#view = { ...this.#view, ...change };
    this.onView(this.#view);
  }
}
