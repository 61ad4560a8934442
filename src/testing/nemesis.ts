import { createRandom, drawOne, type Random } from '../core/random.ts';
import { COMMON_FAULTS, type FaultKind, type MemberAction, type Undo } from '../faults/kinds.ts';
import { runNemesis, type NemesisTarget } from '../faults/nemesis.ts';
import { presetRules } from '../faults/presets.ts';
import type { FaultRule } from '../faults/rule.ts';
import type { DirectBlock } from './contract.ts';
import type { BookedFault } from './fault-book.ts';
import type { Session } from './session.ts';

/** A test must ask for these faults. Two stop the app's own code, and the third would change what existing seeds do. */
const ON_REQUEST = ['freeze', 'reload', 'block-direct'];
const OF_NODES: readonly MemberAction[] = ['pause', 'resume', 'crash', 'restart', 'campaign'];
const NEED_THREE = ['majorities-ring', 'bridge'];
/** How soon a waiting nemesis notices that it must stop. */
const POLL_MS = 100;

type TabTarget = NemesisTarget & Pick<TabNemesis, 'block'>;
type TabFaultKind = FaultKind<TabTarget>;

/** Blocks the victim's direct paths: to all others, or to one. */
const BLOCK_DIRECT: TabFaultKind = {
  name: 'block-direct',
  needs: [],
  async inject(run, victim) {
    const other = run.pick([true, false]) ? null : run.pick(run.members.filter((name) => name !== victim));
    const ids = await run.block({ one: [victim], other: other === null ? null : [other] });
    const what = other === null ? `of ${victim}` : `between ${victim} and ${other}`;
    return { what: `block-direct ${what}`, undo: () => run.clearRules(ids) };
  },
};

/** The kinds with these names. Absent: the default ones. `actions`: what the kit can do to a tab. */
export function faultKindsOf(
  names: readonly string[] | undefined,
  actions: readonly MemberAction[],
): TabFaultKind[] {
  const possible = [...COMMON_FAULTS, BLOCK_DIRECT].filter(({ needs }) =>
    needs.every((action) => OF_NODES.includes(action) || actions.includes(action)),
  );
  if (names === undefined) return possible.filter(({ name }) => !ON_REQUEST.includes(name));
  const known = possible.map(({ name }) => name);
  if (!Array.isArray(names) || names.length === 0 || names.some((name: string) => !known.includes(name)))
    throw new TypeError(
      `faults: expected a list of some of ${known.join(', ')}, received ${JSON.stringify(names)}`,
    );
  return possible.filter(({ name }) => names.includes(name));
}

/** The lab's nemesis, with the tabs of a test as its members. */
export class TabNemesis implements NemesisTarget {
  readonly random: Random;
  members: readonly string[] = [];
  /** A description of each fault so far. */
  readonly injected: string[] = [];
  readonly #booked: BookedFault[] = [];
  readonly #undos: Undo[] = [];
  #hasActed = false;
  /** `soon`: stop once a fault has had an effect, or else at the end of the current one. */
  #stops: 'now' | 'soon' | null = null;
  #running: Promise<void> = Promise.resolve();

  constructor(
    private readonly session: Session,
    private readonly kinds: readonly TabFaultKind[],
    readonly seed: number,
  ) {
    this.random = createRandom(seed);
  }

  get voters(): readonly string[] {
    return this.members;
  }

  get isStopped(): boolean {
    return this.#stops !== null;
  }

  get hasHadEffect(): boolean {
    return this.#hasActed || this.#booked.some((fault) => this.session.book.hasHit(fault));
  }

  /** Resolves once the first fault is in force. Rejects if there are too few tabs. */
  async start(): Promise<void> {
    await this.#findMembers();
    if (this.#possibleKinds().length === 0)
      throw new Error(`The nemesis needs more tabs with an open cluster: there are ${this.members.length}.`);
    await new Promise<void>((resolve, reject) => {
      this.#running = runNemesis<TabTarget>(this, {
        isOver: () => this.isStopped,
        nextKinds: () => this.#possibleKinds(),
        onInjected: (_, what) => {
          this.injected.push(what);
          resolve();
        },
      }).finally(() => this.repair());
      // After the first fault, `stop` reports an error.
      this.#running.then(resolve, reject);
    });
  }

  /** Resolves once all its faults are healed. */
  async stop(when: 'now' | 'soon'): Promise<void> {
    if (this.#stops !== 'now') this.#stops = when;
    await this.#running;
  }

  pick<T>(choices: readonly T[]): T {
    return drawOne(this.random, choices) as T;
  }

  preset(name: string, ...names: string[]): FaultRule[] {
    const rules = presetRules(name, { names, members: this.members });
    if (typeof rules === 'string') throw new Error(rules);
    return rules;
  }

  async setRules(rules: readonly FaultRule[]): Promise<string[]> {
    return this.#book(this.session.book.add('nemesis', rules));
  }

  /** Returns the ids that `clearRules` takes. */
  async block(ends: Omit<DirectBlock, 'id'>): Promise<string[]> {
    return this.#book(this.session.book.block('nemesis', ends));
  }

  async clearRules(ids: readonly string[]): Promise<void> {
    this.session.book.remove(ids);
    await this.session.publish();
  }

  async act(action: MemberAction, member: string): Promise<void> {
    const tab = this.session.openTabs.find(({ name }) => name === member);
    if (tab === undefined) return;
    await this.session.act(action, tab);
    this.#hasActed = true;
  }

  async pause(delayMs: number): Promise<void> {
    const isDone = (): boolean => this.#stops === 'now' || (this.#stops === 'soon' && this.hasHadEffect);
    for (let leftMs = delayMs; leftMs > 0 && !isDone(); leftMs -= POLL_MS)
      await this.session.deps.sleep(Math.min(leftMs, POLL_MS));
  }

  nap(delayMs: number): Promise<void> {
    return this.pause(delayMs);
  }

  async leader(): Promise<string | null> {
    await this.#findMembers();
    const tabs = this.session.openTabs.filter(({ name }) => this.members.includes(name));
    return (await this.session.leaderAmong(tabs))?.name ?? null;
  }

  onBroken(undo: Undo): void {
    this.#undos.push(undo);
  }

  async repair(): Promise<void> {
    for (let undo = this.#undos.pop(); undo !== undefined; undo = this.#undos.pop()) await undo();
  }

  async #book(fault: BookedFault): Promise<string[]> {
    this.#booked.push(fault);
    await this.session.publish();
    return [...fault.ids];
  }

  /** Closed tabs stay in the list if the chosen kinds of faults need that many tabs. */
  async #findMembers(): Promise<void> {
    const { session } = this;
    const found = await Promise.all(
      session.openTabs.map(async (tab) => ((await session.statusesOf(tab)).length > 0 ? [tab.name] : [])),
    );
    if (found.flat().length >= Math.min(3, this.members.length)) this.members = found.flat();
  }

  #possibleKinds(): TabFaultKind[] {
    const least = ({ name, needs }: TabFaultKind): number =>
      NEED_THREE.includes(name) ? 3 : needs.length === 0 ? 2 : 1;
    return this.kinds.filter((kind) => least(kind) <= this.members.length);
  }
}
