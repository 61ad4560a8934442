import type { ReactiveController, ReactiveControllerHost } from 'lit';
import type { TestRunOptions } from '../model/api.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { Action } from '../common/action.ts';
import { isAsked, type PageCommand } from '../model/commands.ts';
import type { ClassHost } from '../classroom/class-host.ts';
import { NEWS_MS } from '../notices/news.ts';
import type { PageController } from '../model/page-controller.ts';
import type { Confirmation } from '../texts/confirmation.ts';
import type { LockRequests } from '../use/lock-requests.ts';
import { OperationRecords } from '../use/operation-records.ts';
import type * as Later from './later.ts';
import { whenVisible } from '../common/visibility.ts';
import type { BarReport } from './frame/report-bar.ts';
import type { Question } from '../common/reveal.ts';
import * as text from '../texts/shell.ts';

interface ActionDeps {
  controller(): PageController | null;
  readonly isSimulated: boolean;
  /** Asks the user for confirmation. */
  ask(question: Confirmation): Promise<boolean>;
}

/** Runs the actions that components dispatch, and reports their results. */
export class PageActions implements ReactiveController {
  /** The message in the report bar. */
  report: BarReport | null = null;
  /** The class that this tab hosts, if any. */
  class: ClassHost | null = null;
  readonly operations: OperationRecords;
  #isToReload = false;
  /** The kinds of action that are in flight, and of which only one can run at a time. */
  readonly #running = new Set<Action['kind']>();
  #later: Promise<typeof Later> | null = null;

  constructor(
    private readonly host: ReactiveControllerHost,
    private readonly locks: LockRequests,
    private readonly deps: ActionDeps,
  ) {
    this.operations = new OperationRecords(host, !deps.isSimulated);
    host.addController(this);
    // Ignore load failures here: the app reports them, and the first command retries.
    whenVisible(() => void this.#loadLater().catch(() => undefined));
  }

  /** All commands wait for one promise, so they start in order, and in the task of their click once it has resolved. */
  #loadLater(): Promise<typeof Later> {
    return (this.#later ??= import('./later.ts').catch((error: unknown) => {
      this.#later = null;
      throw error;
    }));
  }

  hostUpdated(): void {
    if (!this.#isToReload || this.operations.isRunning) return;
    this.#isToReload = false;
    location.reload();
  }

  tell(report: BarReport | null): void {
    this.report = report;
    this.host.requestUpdate();
    if (report?.level !== 'done') return;
    setTimeout(() => {
      if (this.report === report) this.tell(null);
    }, NEWS_MS);
  }

  /** Drops what was said about the previous cluster. The command that led here may still be reporting. */
  enter(cluster: string): void {
    this.operations.enter(cluster);
    this.locks.forget();
    if (this.report?.level === 'error') this.report = null;
  }

  get #controller(): PageController | null {
    return this.deps.controller();
  }

  run(action: Action): void {
    switch (action.kind) {
      case 'operation':
        if (this.#controller !== null) void this.operations.run(action.operation, this.#controller);
        return;
      case 'explain':
        void this.#explain(action.id);
        return;
      case 'take-lock':
        void this.locks.request(action.name);
        return;
      case 'release-lock':
        this.locks.release(action.name);
        return;
      case 'run-tests':
        void this.#once(action.kind, () => this.#runTests(action.runs));
        return;
      case 'lesson':
        this.#controller?.lesson(action.act);
        return;
      case 'steer':
        this.#controller?.steer?.(action.steer);
        return;
      case 'simulate':
      case 'story':
      case 'show-real':
        return; // `main.ts` shows the other page.
      case 'open-class':
        void this.#once(action.kind, () => this.#openClass());
        return;
      case 'close-class':
        this.class?.close();
        this.class = null;
        this.host.requestUpdate();
        return;
      case 'form-groups':
        this.tell({ level: 'done', text: text.groupsFormed(this.class?.formGroups() ?? 0) });
        return;
      case 'open-tab':
        // `noopener` stops the new tab from inheriting this tab's session storage, and with it this tab's member.
        window.open(this.#controller?.tabLink, '_blank', 'noopener');
        return;
      case 'follow-link':
        location.hash = action.fragment; // the page reloads itself
        return;
      case 'reload':
        this.#isToReload = true;
        this.tell({ level: 'running', text: text.waitingToReload });
        return;
      case 'dismiss-discarded':
        this.#controller?.dismissDiscarded();
        return;
      default:
        void this.#command(action);
    }
  }

  /** Ignores a repeated request. A busy page may get a second key press or tap before it has redrawn the button. */
  async #once(kind: Action['kind'], run: () => Promise<void>): Promise<void> {
    if (this.#running.has(kind)) return;
    this.#running.add(kind);
    await run().finally(() => this.#running.delete(kind));
  }

  async #openClass(): Promise<void> {
    try {
      const { ClassHost: Host } = await import('../classroom/class-host.ts');
      if (this.#controller !== null) this.class ??= await Host.open(this.#controller, this.host);
      this.host.requestUpdate();
    } catch (error) {
      this.tell({ level: 'error', text: text.noClass(messageOf(error)) });
    }
  }

  async #explain(id: number): Promise<void> {
    try {
      if (this.#controller !== null) await this.operations.explain(id, this.#controller);
    } catch (error) {
      this.tell({ level: 'error', text: text.noStory(messageOf(error)) });
    }
  }

  async tellStory({ operation, answer }: Question): Promise<void> {
    try {
      const { storyOfTested } = await import('../use/explain.ts');
      if (this.#controller !== null) answer(await storyOfTested(operation, this.#controller));
    } catch (error) {
      answer(null);
      this.tell({ level: 'error', text: text.noStory(messageOf(error)) });
    }
  }

  /** Test failures appear in the Tests section. The report bar shows only errors that stop a test from running. */
  async #runTests(runs: readonly { name: string; options: TestRunOptions }[]): Promise<void> {
    for (const { name, options } of runs) {
      try {
        const report = await this.#controller?.api.tests.run(name, options);
        if (report?.passed !== true && report?.inconclusive !== true) return;
      } catch (error) {
        this.tell({ level: 'error', text: text.noTest(name, messageOf(error)) });
        return;
      }
    }
  }

  async #command(command: PageCommand): Promise<void> {
    const controller = this.#controller;
    if (controller === null || !(await this.#isConfirmed(command))) return;
    const running: BarReport = { level: 'running', text: text.running(command) };
    this.tell(running);
    const report = await this.#perform(command, controller);
    // Do not overwrite a later command's report, unless this command failed.
    if (this.report === running || report?.level === 'error') this.tell(report);
  }

  async #isConfirmed(command: PageCommand): Promise<boolean> {
    if (!isAsked(command)) return true;
    const { confirmationOf, startOver } = await this.#loadLater();
    // Use a separate string for `start-over`, because older translations of `confirmationOf` do not handle it.
    return this.deps.ask(command.kind === 'start-over' ? startOver : confirmationOf(command));
  }

  async #perform(command: PageCommand, controller: PageController): Promise<BarReport | null> {
    try {
      const { perform } = await this.#loadLater();
      const done = await perform(command, controller);
      return done === null ? null : { level: 'done', text: done };
    } catch (error) {
      return { level: 'error', text: text.failed(command, messageOf(error)) };
    }
  }
}
