import { messageOf } from '../../core/common/error-text.ts';
import { scriptOf } from '../../shared/base/script-keys.ts';
import type { LessonRun } from './run.ts';
import type { StageDeps } from './stage.ts';
import type { ClientCall, LessonAct, LessonView, PageView } from '../model/view.ts';
import * as text from '../texts/shell.ts';

export interface LessonsDeps {
  readonly stage: StageDeps;
  view(): PageView;
  /** The names of other members whose tabs run a test or a lesson. */
  testers(): readonly string[];
  onChange(): void;
  /** Called when a lesson starts or ends, so that the other tabs can be notified immediately. */
  onRunning(): void;
}

/** Plays lessons in this page, one at a time. */
export class LessonPlayer {
  /** The most recent lesson, whether running or finished. */
  view: LessonView | null = null;
  #run: LessonRun | null = null;
  #isBusy = false;

  constructor(private readonly deps: LessonsDeps) {}

  /** Heals the lesson's faults on unload. Other tabs could clear its rules, but don't know which nodes it stopped. */
  readonly onPageHide = (): void => void this.#run?.stage.heal();

  get running(): string | null {
    return this.#run?.name ?? null;
  }

  act(act: LessonAct): void {
    switch (act.do) {
      case 'begin':
        void this.#begin(act.name);
        return;
      case 'go-on':
        this.#run?.goOn();
        return;
      case 'answer':
        this.#run?.answer(act.option);
        return;
      case 'leave':
        this.#run?.leave();
    }
  }

  async #begin(name: string): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      await this.#play(name);
    } catch (error) {
      this.#end(name, text.lessonNotLoaded(messageOf(error)));
    } finally {
      this.#isBusy = false;
      this.#run = null;
      this.deps.onRunning();
    }
  }

  async #play(name: string): Promise<void> {
    const { findScript, whyCannotStart, LessonRun } = await import('./play.ts');
    const script = findScript(name);
    const [other] = this.deps.testers();
    const obstacle = other === undefined ? whyCannotStart(this.deps.view()) : text.otherRuns(other);
    if (obstacle !== null) {
      this.#end(name, obstacle);
      return;
    }
    const run = new LessonRun(name, this.deps.stage, (view) => this.#show(view));
    this.#run = run;
    this.deps.onRunning();
    await run.play(script);
  }

  #end(name: string, reason: string): void {
    this.#show({ name, steps: [], now: { kind: 'over', end: 'missed', text: reason } });
  }

  #show(view: LessonView): void {
    this.view = view;
    this.deps.onChange();
  }
}

/** Marks the calls of a lesson that ended at `at`. A replay of the lesson still shows them. */
export function afterLesson(calls: readonly ClientCall[], at: number): ClientCall[] {
  return calls.map((call) => (scriptOf(call.key) === 'lesson' ? { outdatedAt: at, ...call } : call));
}
