import type { ReactiveControllerHost } from 'lit';
import type { Classroom, ClassView } from '../model/classroom.ts';
import type { PageController } from '../model/page-controller.ts';
import { questionOf, sceneOf, type ClassQuestion } from './scene.ts';
import type { PageView } from '../model/view.ts';

/** Broadcasts this page to a class. Loaded when the user opens one. */
export class ClassHost {
  /** The last question of the lesson. */
  #question: ClassQuestion | null = null;

  private constructor(private readonly classroom: Classroom) {}

  static async open(controller: PageController, host: ReactiveControllerHost): Promise<ClassHost> {
    return new ClassHost(await controller.openClass(() => host.requestUpdate()));
  }

  get view(): ClassView {
    return this.classroom.view;
  }

  /** How often each option of the last question was chosen. Null: none was asked. */
  get tally(): readonly number[] | null {
    return this.#question && this.classroom.tally(this.#question.id, this.#question.options.length);
  }

  close(): void {
    this.classroom.close();
  }

  formGroups(): number {
    return this.classroom.formGroups();
  }

  /** Call this with each new view. `at` is the index of the visible lesson screen. */
  show(view: PageView, at: number): void {
    if (view.lesson !== null) this.#question = questionOf(view.lesson) ?? this.#question;
    const tally = this.tally ?? [];
    this.classroom.show(sceneOf(view, at, this.#question && { ...this.#question, tally }));
  }
}
