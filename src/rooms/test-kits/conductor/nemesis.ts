import { createRandom, drawOne, mixSeed, type Random } from '../../../core/common/random.ts';
import { FaultsInForce } from '../../../instruments/proxy/faults-in-force.ts';
import {
  COMMON_FAULTS,
  type NemesisKind,
  type MemberAction,
  type Undo,
} from '../../../instruments/proxy/kinds.ts';
import { runNemesis, type NemesisTarget } from '../../../instruments/proxy/nemesis.ts';
import { presetRules } from '../../../instruments/proxy/presets.ts';
import type { FaultRule } from '../../../shared/config/fault-rule.ts';
import type { DirectBlock } from '../contract/contract.ts';
import type { BookedFault } from './fault-book.ts';
import type { TestSession } from './session.ts';

/** Opt-in faults. `freeze` and `reload` stop the app's own code, and `block-direct` would change existing seeds. */
const ON_REQUEST = ['freeze', 'reload', 'block-direct'];
const OF_NODES: readonly MemberAction[] = ['pause', 'resume', 'crash', 'restart', 'campaign'];
const MOMENTARY = ['restart', 'campaign', 'reload'];
const NEED_THREE = ['majorities-ring', 'bridge'];
/** The fault kinds that never involve guests. */
const OF_VOTERS = ['majorities-ring', 'swizzle'];
/** How often a waiting nemesis checks whether it must stop. */
const POLL_MS = 100;

type TabTarget = NemesisTarget & Pick<TabNemesis, 'block' | 'leave' | 'appTabs'>;
type TabFaultKind = NemesisKind<TabTarget>;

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

/**
 * Faults that close or crash a page and reopen it later. They affect only tabs whose app the kit can restart, because
 * the test would otherwise wait forever.
 */
const PAGE_ENDS = (['close-tab', 'crash-tab'] as const).map((name): TabFaultKind => ({
  name,
  needs: ['open-tab'],
  async inject(run, victim) {
    const { appTabs } = run;
    const tab = appTabs.length === 0 || appTabs.includes(victim) ? victim : run.pick(appTabs);
    return { what: `${name} of ${tab}`, undo: await run.leave(tab, name === 'close-tab') };
  },
}));

/** A fault that a nemesis has injected. */
export interface NemesisRecord {
  /** The fault's sequence number, starting at 1. Faults that a replay skips are counted too. */
  readonly number: number;
  readonly what: string;
  /** The links to which its rules apply. */
  readonly links: readonly string[];
  readonly atMs: number;
  endedAtMs: number | null;
}

/** Returns the named fault kinds, or the default ones. `actions` lists the tab actions that the kit supports. */
export function faultKindsOf(
  names: readonly string[] | undefined,
  actions: readonly MemberAction[],
): TabFaultKind[] {
  const possible = [...COMMON_FAULTS, BLOCK_DIRECT, ...PAGE_ENDS].filter(({ needs }) =>
    needs.every((action) => OF_NODES.includes(action) || actions.includes(action)),
  );
  if (names === undefined) return possible.filter(({ name }) => !ON_REQUEST.includes(name));
  const known = possible.map(({ name }) => name);
  if (!Array.isArray(names) || names.length === 0 || names.some((name: string) => !known.includes(name)))
    throw new TypeError(
      `faults: expected a list of values from ${known.join(', ')}, received ${JSON.stringify(names)}`,
    );
  return possible.filter(({ name }) => names.includes(name));
}

/** The lab's nemesis, with the tabs of a test as its members. */
export class TabNemesis implements NemesisTarget {
  readonly random: Random;
  members: readonly string[] = [];
  readonly records: NemesisRecord[] = [];
  readonly faultsInForce = new FaultsInForce();
  /** The names in `members` that belong to guests, which run no Raft node. */
  #guests: readonly string[] = [];
  readonly #booked: BookedFault[] = [];
  #hasActed = false;
  #lastNumber = 0;
  /**
   * The replay settings, or null if this nemesis is not replayable. `keep` lists the numbers of the faults to inject,
   * or is null for all.
   */
  #replay: { readonly keep: readonly number[] | null } | null = null;
  /** Whether a replay skips the current fault. A skipped fault takes as long as usual, but has no effect. */
  #isLeftOut = false;
  #links = new Set<string>();
  /** The pending stop request, if any. `soon` waits until a fault has had an effect or the current fault ends. */
  #stops: 'now' | 'soon' | null = null;
  #running: Promise<void> = Promise.resolve();

  constructor(
    private readonly session: TestSession,
    private readonly kinds: readonly TabFaultKind[],
    readonly seed: number,
  ) {
    this.random = createRandom(seed);
  }

  get voters(): readonly string[] {
    return this.members.filter((name) => !this.#guests.includes(name));
  }

  /** A description of each fault so far. */
  get injected(): string[] {
    return this.records.map(({ what }) => what);
  }

  /** The tabs that run an app. */
  get appTabs(): string[] {
    return this.session.openTabs.filter((tab) => tab.hasApp?.() === true).map(({ name }) => name);
  }

  get isStopped(): boolean {
    return this.#stops !== null;
  }

  get hasHadEffect(): boolean {
    return this.#hasActed || this.#booked.some((fault) => this.session.book.hasHit(fault));
  }

  /** Makes the kind and the duration of each fault independent of the earlier faults, so that a replay can leave some out. */
  makeReplayable(keep: readonly number[] | null): void {
    this.#replay = { keep };
  }

  /** Resolves once the first fault is in force. Rejects if there are too few tabs. */
  async start(): Promise<void> {
    await this.#findMembers();
    if (this.appTabs.length === 0 && this.kinds.every((kind) => PAGE_ENDS.includes(kind)))
      throw new Error('The nemesis closes and crashes only tabs whose app was started with tab.run.');
    if (this.#possibleKinds().length === 0)
      throw new Error(`The nemesis needs more tabs with an open cluster: there are ${this.members.length}.`);
    await new Promise<void>((resolve, reject) => {
      this.#running = runNemesis<TabTarget>(this, {
        isOver: () => this.isStopped,
        nextKinds: () => this.#possibleKinds().map((kind) => this.#recorded(kind)),
        onInjected: () => resolve(),
      }).finally(() => this.repair());
      // Errors after the first fault are reported by `stop` instead.
      this.#running.then(resolve, reject);
    });
  }

  /** Stops the nemesis, and resolves once all its faults are healed. */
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
    const named = (end: FaultRule['from']): string => [end ?? 'all'].flat().join(' + ');
    for (const { from, to } of rules) this.#links.add(`${named(from)} → ${named(to)}`);
    return this.#isLeftOut ? [] : this.#book(this.session.book.add('nemesis', rules));
  }

  /** Blocks direct paths. Returns the ids to pass to `clearRules` to unblock them. */
  async block(ends: Omit<DirectBlock, 'id'>): Promise<string[]> {
    return this.#isLeftOut ? [] : this.#book(this.session.book.block('nemesis', ends));
  }

  async clearRules(ids: readonly string[]): Promise<void> {
    this.session.book.remove(ids);
    await this.session.publish();
  }

  async act(action: MemberAction, member: string): Promise<void> {
    const tab = this.session.openTabs.find(({ name }) => name === member);
    if (tab === undefined || this.#isLeftOut) return;
    await this.session.act(action, tab);
    this.#hasActed = true;
  }

  /** Ends a tab's page, and returns the function that opens it again. */
  async leave(member: string, saysGoodbye: boolean): Promise<Undo> {
    const tab = this.session.openTabs.find(({ name }) => name === member);
    if (tab?.leave === undefined || tab.hasApp?.() !== true || this.#isLeftOut)
      return () => Promise.resolve();
    this.#hasActed = true;
    return tab.leave(saysGoodbye);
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

  repair(): Promise<void> {
    return this.faultsInForce.repair();
  }

  /** Wraps a fault kind so that each injection is numbered and added to `records`. */
  #recorded(kind: TabFaultKind): TabFaultKind {
    const { deps } = this.session;
    const inject: TabFaultKind['inject'] = async (run, voter) => {
      const mayHitGuest =
        this.#guests.length > 0 &&
        kind !== BLOCK_DIRECT &&
        !kind.needs.some((action) => OF_NODES.includes(action));
      const victim = mayHitGuest ? this.pick([voter, voter, this.pick(this.#guests)]) : voter;
      const number = (this.#lastNumber += 1);
      const isLeftOut = this.#replay?.keep?.includes(number) === false;
      const record = {
        number,
        what: kind.name,
        links: [] as string[],
        atMs: deps.now(),
        endedAtMs: null as number | null,
      };
      // Record the fault before injecting it, because the run may fail during the injection.
      if (!isLeftOut) this.records.push(record);
      this.#isLeftOut = isLeftOut;
      this.#links = new Set();
      const { what, undo } = await kind.inject(run, victim);
      Object.assign(record, { what, links: [...this.#links] });
      if (this.#replay !== null) Object.assign(this.random, createRandom(mixSeed(this.seed, `${number}`)));
      const end = async (): Promise<void> => {
        this.#isLeftOut = isLeftOut;
        if (!MOMENTARY.includes(kind.name)) record.endedAtMs = deps.now();
        await undo();
      };
      return { what, undo: end };
    };
    return { ...kind, inject };
  }

  async #book(fault: BookedFault): Promise<string[]> {
    this.#booked.push(fault);
    await this.session.publish();
    return [...fault.ids];
  }

  /** Updates the member list, unless it would shrink below three members or voters, which some faults need. */
  async #findMembers(): Promise<void> {
    const { session } = this;
    const found = await Promise.all(
      session.openTabs.map(async (tab) => ({ name: tab.name, statuses: await session.statusesOf(tab) })),
    );
    const open = found.filter(({ statuses }) => statuses.length > 0);
    const guests = open.filter(({ statuses }) => statuses.every(({ guest }) => guest !== null));
    if (open.length < Math.min(3, this.members.length)) return;
    if (open.length - guests.length < Math.min(3, this.voters.length)) return;
    this.members = open.map(({ name }) => name);
    this.#guests = guests.map(({ name }) => name);
  }

  #possibleKinds(): TabFaultKind[] {
    const least = ({ name, needs }: TabFaultKind): number =>
      NEED_THREE.includes(name) ? 3 : needs.length === 0 ? 2 : 1;
    const { voters, members } = this;
    const count = ({ name }: TabFaultKind): number => (OF_VOTERS.includes(name) ? voters : members).length;
    const possible = this.kinds.filter((kind) => voters.length > 0 && least(kind) <= count(kind));
    const others = possible.filter((kind) => !PAGE_ENDS.includes(kind));
    return this.appTabs.length > 0 || others.length === 0 ? possible : others;
  }
}
