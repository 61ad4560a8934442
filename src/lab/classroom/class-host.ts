import type { ReactiveControllerHost } from 'lit';
import type { Classroom, ClassView } from '../model/classroom.ts';
import type { PageController } from '../model/page-controller.ts';
import { questionOf, sceneOf, type ClassQuestion } from './scene.ts';
import type { PageView } from '../model/view.ts';

/** Broadcasts this page to a class of students. This module is loaded when the user opens a class. */
export class ClassHost {
  /** The question that the lesson asked most recently. */
  #question: ClassQuestion | null = null;

  private constructor(private readonly classroom: Classroom) {}

  static async open(controller: PageController, host: ReactiveControllerHost): Promise<ClassHost> {
    return new ClassHost(await controller.openClass(() => host.requestUpdate()));
  }

  get view(): ClassView {
    return this.classroom.view;
  }

  /** The number of students who chose each option of the latest question, or null if no question has been asked. */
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
