import { messageOf } from '../../../src/core/common/error-text.ts';
import { LESSONS, whyCannotStart } from '../../../src/lab/lessons/catalog.ts';
import { canHeal } from '../../../src/lab/diagram/stage/can-heal.ts';
import { claimsOf, Judge, KEYS } from './judge.ts';
import type { LabTab } from './lab-tab.ts';
import type { Lab } from './lab.ts';

const STEPS = 8;
const MAX_TABS = 5;
/** After this time, a page has asked the nodes again. */
const ROUND_MS = 500;
const TESTS = ['read-after-write', 'fault-tolerant-linearizability'];

/** Acts at random on what the pages offer. After each step, all their claims must become true. */
export class User {
  readonly #judge: Judge;
  readonly #steps: string[] = [];

  /** `done` counts the kinds of steps. */
  constructor(
    private readonly lab: Lab,
    private readonly done: Map<string, number>,
  ) {
    this.#judge = new Judge(lab);
  }

  async play(): Promise<void> {
    const { lab } = this;
    try {
      for (let left = lab.pick([1, 2, 3, 3, 3, 4, 5]); left > 0; left -= 1) await this.#open();
      await this.#write(lab.pick(lab.tabs));
      for (let step = 0; step < STEPS; step += 1) {
        await this.#check();
        await this.#act(this.#anyTab());
      }
      await this.#check();
      await this.#takeWayOut(this.#anyTab());
    } catch (error) {
      throw new Error(`${messageOf(error)}\nAfter: ${this.#steps.join('; ')}`, { cause: error });
    }
  }

  #anyTab(): LabTab {
    const joined = this.lab.tabs.filter((tab) => claimsOf(tab).members.length > 0);
    return this.lab.pick(joined.length > 0 ? joined : this.lab.tabs);
  }

  async #check(): Promise<void> {
    await this.lab.time.sleep(ROUND_MS);
    await this.lab.settle(() => this.#judge.problems());
  }

  #note(kind: string, tab?: LabTab, detail = ''): void {
    this.done.set(kind, (this.done.get(kind) ?? 0) + 1);
    this.#steps.push(`${kind} ${detail}`.trim() + (tab ? ` in tab ${this.lab.tabs.indexOf(tab)}` : ''));
  }

  async #act(tab: LabTab): Promise<void> {
    const { lab } = this;
    const { view } = tab.controller;
    const choices = [
      () => this.#write(tab),
      () => this.#write(tab),
      () => this.#reload(tab),
      () => this.#reload(tab),
    ];
    if (lab.tabs.length < MAX_TABS)
      choices.push(
        () => this.#open(),
        () => this.#open(),
      );
    if (lab.tabs.length > 1)
      choices.push(
        () => this.#close(tab),
        () => this.#close(tab),
      );
    const running = view.nodes.filter(({ state }) => state === 'running');
    if (running.length > 0)
      for (const kind of ['crash', 'crash', 'pause', 'isolate', 'restart'] as const)
        choices.push(() => this.#break(tab, kind, lab.pick(running).name));
    if (running.length > 1)
      choices.push(() =>
        this.#cut(
          tab,
          running.map(({ name }) => name),
        ),
      );
    if (canHeal(view, false)) choices.push(() => this.#press(tab, 'clear-all-rules'));
    else if (view.canReloadAll === true) choices.push(() => this.#press(tab, 'reload-all'));
    if (whyCannotStart(view) === null)
      choices.push(
        () => this.#learn(tab),
        () => this.#test(tab),
      );
    await lab.pick(choices)();
  }

  async #open(): Promise<void> {
    this.#note('open');
    await this.lab.open();
  }

  async #close(tab: LabTab): Promise<void> {
    this.#note('close', tab);
    this.lab.close(tab);
    await this.lab.time.sleep(ROUND_MS);
  }

  async #reload(tab: LabTab): Promise<void> {
    this.#note('reload', tab);
    await tab.loadAgain();
  }

  async #break(tab: LabTab, kind: 'crash' | 'pause' | 'isolate' | 'restart', name: string): Promise<void> {
    this.#note(kind, tab, name);
    await tab.press({ kind, name });
  }

  async #cut(tab: LabTab, names: readonly string[]): Promise<void> {
    const from = this.lab.pick(names);
    const to = this.lab.pick(names.filter((name) => name !== from));
    this.#note('cut', tab, `${from}→${to}`);
    await tab.press({ kind: 'set-rule', rule: { id: `${from}-${to}`, kind: 'drop', from, to } });
  }

  async #press(tab: LabTab, kind: 'clear-all-rules' | 'reload-all'): Promise<void> {
    this.#note(kind, tab);
    await tab.press({ kind });
    await this.lab.time.sleep(ROUND_MS);
  }

  /** A write also tries out the claim of who can write. */
  async #write(tab: LabTab): Promise<void> {
    const { lab } = this;
    this.#note('write', tab);
    await lab.settle(() =>
      claimsOf(tab).outlook.kind === 'electable' ? ['the promised election does not come'] : [],
    );
    const { outlook, members } = claimsOf(tab);
    if (members.length === 0) return;
    const { rules, paused } = tab.controller.view;
    const isWritable = outlook.kind !== 'no-majority';
    const result = await lab.put(tab, lab.pick(KEYS));
    if (isWritable === (result?.outcome === 'ok')) return;
    // The client stays with a node that is cut off or paused. The leader must take the write then.
    const leader = lab.tabs.find(({ truth }) => truth?.role === 'leader' && !truth.paused);
    if (
      isWritable &&
      (rules.length > 0 || paused) &&
      leader &&
      (await lab.put(leader, 'x'))?.outcome === 'ok'
    )
      return;
    throw new Error(`The outlook was ${outlook.kind}, and a write ended as ${JSON.stringify(result)}.`);
  }

  /** Plays some steps of a lesson, or all, and leaves it. */
  async #learn(tab: LabTab): Promise<void> {
    const { lab } = this;
    const { name } = lab.pick(LESSONS);
    this.#note('lesson', tab, name);
    tab.use((page) => page.lesson({ do: 'begin', name }));
    for (let left = lab.time.draw([2, 16]); left > 0; left -= 1) {
      await this.#check();
      const now = tab.controller.view.lesson?.now;
      if (now?.kind === 'over') break;
      if (now?.kind === 'ready') tab.use((page) => page.lesson({ do: 'go-on' }));
      if (now?.kind === 'asking')
        tab.use((page) => page.lesson({ do: 'answer', option: left % now.options.length }));
    }
    tab.use((page) => page.lesson({ do: 'leave' }));
    await lab.settle(() =>
      tab.controller.view.lesson?.now.kind === 'over' ? [] : ['the lesson does not end'],
    );
  }

  async #test(tab: LabTab): Promise<void> {
    const name = this.lab.pick(TESTS);
    this.#note('test', tab, name);
    const report = await tab.use(({ api }) => api.tests.run(name, { seed: this.lab.options.seed }));
    const isHindered =
      report.inconclusive === true && tab.controller.view.nodes.some(({ state }) => state !== 'running');
    if (!report.passed && !isHindered) throw new Error(`The test has not passed: ${report.error}`);
  }

  /** The stage offers Heal all, and a new tab for each member that is gone. */
  async #takeWayOut(tab: LabTab): Promise<void> {
    const isStuck = (): boolean => claimsOf(tab).outlook.kind === 'no-majority';
    if (canHeal(tab.controller.view, false)) await this.#press(tab, 'clear-all-rules');
    await this.#check();
    for (let left = 2 * MAX_TABS; left > 0 && isStuck(); left -= 1) {
      const { members } = claimsOf(tab);
      if (members.length > 0 && members.every(({ state }) => state !== 'gone')) break;
      await this.#open();
      await this.#check();
    }
    if (isStuck()) throw new Error('The offered way out does not restore writing.');
    await this.#write(tab);
    await this.#check();
  }
}
