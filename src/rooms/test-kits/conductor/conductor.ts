import { checkNames } from '../../../shared/config/option-names.ts';
import type { MemberAction } from '../../../instruments/proxy/kinds.ts';
import { presetRules } from '../../../instruments/proxy/presets.ts';
import type { FaultKind, FaultRule } from '../../../shared/config/fault-rule.ts';
import type { OpeningStatus } from '../contract/contract.ts';
import type { BookedFault } from './fault-book.ts';
import { whyNoFork, type TabOpenings } from './fork-problem.ts';
import { problemOf } from '../history/verdict.ts';
import { faultKindsOf, TabNemesis } from './nemesis.ts';
import type { TestSession, SessionTab } from './session.ts';
import type * as T from '../contract/types.ts';

const POLL_MS = 20;
/** How long `verify` waits for a pending call if none has succeeded. A crashed tab's call stays pending forever. */
const FIRST_CALL_MS = 5000;
/** The timeout of `leader` and `ready`. */
const MAX_WAIT_MS = 60_000;

/** Fails to compile unless the kits have a method for every fault kind. */
type RuleMethods<H> = Pick<T.Faults<H>, FaultKind>;

/**
 * Injects faults and verifies the history, for both the simulated and the Playwright kit. `H` is a test's tab handle.
 */
export abstract class Conductor<H extends object, S extends SessionTab = SessionTab>
  implements T.Faults<H>, RuleMethods<H>
{
  /** Stops Vue from wrapping this object in a proxy, which could not access its private fields. */
  readonly [Symbol.toStringTag] = 'TestKit';
  /** Every nemesis of this test, including those that have ended. */
  readonly nemesisRuns: TabNemesis[] = [];
  protected readonly handles = new Map<H, S>();
  readonly #faults: BookedFault[] = [];
  readonly #nemeses = new Set<TabNemesis>();

  /** `actions` lists the operations that this kit can perform on a tab, such as a reload. */
  constructor(
    readonly session: TestSession,
    private readonly actions: readonly MemberAction[],
  ) {}

  async partition(...given: (H | readonly H[])[]): Promise<T.Fault> {
    const groups = given.map((group) => this.#namesOf(group));
    const named = groups.flat();
    if (groups.length === 1) groups.push(this.#openNames().filter((name) => !named.includes(name)));
    if (groups.length < 2 || groups.some(({ length }) => length === 0))
      throw new TypeError('partition: expected at least two groups, each with a tab');
    if (new Set(named).size < named.length) throw new TypeError('partition: expected each tab in one group');
    const rules = groups.map((from) => {
      const to = groups.filter((other) => other !== from).flat();
      return { kind: 'drop', from, to } as const;
    });
    return this.#inject(`partition(${groups.map((group) => group.join(', ')).join(' | ')})`, rules);
  }

  isolate(...tabs: H[]): Promise<T.Fault> {
    return this.preset('isolate', ...tabs);
  }

  drop(filter?: T.MessageFilter<H>): Promise<T.Fault> {
    return this.#rule('drop', filter);
  }

  delay(delayMs: T.Milliseconds, filter?: T.MessageFilter<H>): Promise<T.Fault> {
    return this.#rule('delay', filter, typeof delayMs === 'number' ? [delayMs, delayMs] : delayMs);
  }

  hold(filter?: T.MessageFilter<H>): Promise<T.Fault> {
    return this.#rule('hold', filter);
  }

  duplicate(filter?: T.MessageFilter<H>): Promise<T.Fault> {
    return this.#rule('duplicate', filter);
  }

  reorder(filter?: T.MessageFilter<H>): Promise<T.Fault> {
    return this.#rule('reorder', filter);
  }

  async preset(name: T.PresetName, ...tabs: H[]): Promise<T.Fault> {
    const names = this.#namesOf(tabs);
    const rules = presetRules(name, { names, members: [...new Set([...this.#openNames(), ...names])] });
    if (typeof rules === 'string') throw new TypeError(rules);
    return this.#inject(`${name}(${names.join(', ')})`, rules);
  }

  async blockDirect(...given: H[] | [T.Between<H>]): Promise<T.Fault> {
    const { book } = this.session;
    const [first] = given;
    if (given.length === 1 && isBetween<H>(first)) {
      checkOptions('blockDirect', first, ['between']);
      const names = [...new Set(this.#namesOf(first.between))];
      if (names.length < 2) throw new TypeError('blockDirect: between: expected at least two tabs');
      return this.#start(
        book.block(`blockDirect(between ${names.join(', ')})`, { one: names, other: names }),
      );
    }
    // Reject `[a, b]`: it looks like one pair, but would block all direct paths of both tabs.
    if (given.some((each) => Array.isArray(each)))
      throw new TypeError('blockDirect: expected tabs, or { between: [a, b] } for one pair');
    const names = this.#namesOf(given as H[]);
    const ends = { one: names.length === 0 ? null : names, other: null };
    return this.#start(book.block(`blockDirect(${names.join(', ')})`, ends));
  }

  stopSignaling(): Promise<T.Fault> {
    return this.#start(this.session.book.stopSignaling());
  }

  async heal(): Promise<void> {
    await this.stopNemeses();
    this.session.book.remove();
    await this.session.publish();
  }

  async crashWorker(tab: H): Promise<void> {
    const found = this.tabOf(tab);
    const statuses = await this.session.statusesOf(found);
    if (statuses.length === 0) throw new Error(`crashWorker: ${found.name} has no open cluster.`);
    if (statuses.every(({ guest }) => guest !== null))
      throw new Error(`crashWorker: ${found.name} is a guest, and has no worker.`);
    await this.session.act('restart', found);
  }

  async stageFork(handle: H): Promise<void> {
    const tab = this.tabOf(handle);
    const others = await this.#fellowsOf(tab);
    const room = [tab, ...others];
    // Wait for a stable set of voters before checking whether the others have a quorum without this tab.
    if ((await this.session.statusesOf(tab)).some(({ isForked }) => !isForked)) await this.#ready(room, true);
    const openingsOf = async (one: SessionTab): Promise<TabOpenings> => ({
      name: one.name,
      browser: one.browser,
      statuses: await this.session.statusesOf(one),
    });
    const problem = whyNoFork(await openingsOf(tab), await Promise.all(others.map(openingsOf)));
    if (problem !== null) throw new Error(`stageFork: ${problem}`);
    const fault = await this.isolate(handle);
    try {
      await this.#untilAll('The tab has not lost its majority', [tab], ({ lacksMajority }) => lacksMajority);
      await Promise.all(tab.agents().map((agent) => agent.startApart()));
    } finally {
      await fault.heal();
    }
    await this.#untilAll(
      'The tabs have not reported the fork',
      room,
      (status) => status.isForked && status.isReady,
    );
  }

  async nemesis(work: (round: number) => unknown, options: T.NemesisOptions = {}): Promise<string[]> {
    if (typeof work !== 'function') throw new TypeError('nemesis: expected a function');
    checkOptions('nemesis', options, ['faults', 'durationMs', 'seed']);
    const { deps } = this.session;
    const endsAt = deps.now() + countOf('durationMs', options.durationMs ?? 0);
    const nemesis = this.createNemesis(options);
    await nemesis.start();
    try {
      for (let round = 0; round === 0 || (deps.now() < endsAt && this.#nemeses.has(nemesis)); round += 1) {
        await work(round);
        // Sleep between rounds, so that virtual time advances even if `work` never waits.
        await deps.sleep(1);
      }
    } catch (error) {
      await nemesis.stop('now');
      throw error;
    }
    await nemesis.stop('soon');
    await this.session.flush();
    if (!nemesis.hasHadEffect)
      throw new Error(`The nemesis hit no message with ${nemesis.injected.join(', ')}.`);
    return nemesis.injected;
  }

  /** Creates a nemesis without starting it. `heal` stops it. */
  createNemesis({ faults, seed }: T.NemesisOptions): TabNemesis {
    const kinds = faultKindsOf(faults, this.actions);
    const chosen =
      seed === undefined ? this.session.deps.seed + this.nemesisRuns.length : countOf('seed', seed);
    const nemesis = new TabNemesis(this.session, kinds, chosen);
    this.nemesisRuns.push(nemesis);
    this.#nemeses.add(nemesis);
    return nemesis;
  }

  async stopNemeses(): Promise<void> {
    const all = [...this.#nemeses];
    this.#nemeses.clear();
    await Promise.all(all.map((nemesis) => nemesis.stop('now')));
  }

  async leader(among?: readonly H[]): Promise<H> {
    const tabs = this.#tabsOf(among);
    return this.poll('No tab has become the leader', tabs, async () => {
      const leader = await this.session.leaderAmong(tabs);
      return [...this.handles].find(([, tab]) => tab === leader)?.[0];
    });
  }

  async ready(given?: readonly H[]): Promise<void> {
    await this.#ready(this.#tabsOf(given), given !== undefined);
  }

  async #ready(tabs: readonly SessionTab[], awaitsRevoked: boolean): Promise<void> {
    if (tabs.length === 0) throw new Error('ready: there is no open tab.');
    await this.poll('The tabs have not become ready', tabs, async () => {
      const statuses = await Promise.all(tabs.map((tab) => this.session.statusesOf(tab)));
      const all = tabs.flatMap(({ browser }, at) =>
        (statuses[at] ?? []).map((status) => ({ ...status, browser })),
      );
      const awaited = all.filter(({ guest }) => awaitsRevoked || guest !== 'revoked');
      return (
        (statuses.every(({ length }) => length > 0) && awaited.every((one) => isFormed(one, all))) ||
        undefined
      );
    });
  }

  async verify(): Promise<T.Verified> {
    const { session } = this;
    await session.flush();
    await this.#awaitFirstCall();
    const problems = this.#faults
      .filter((fault) => !session.book.hasHit(fault))
      .map(({ what }) => `The fault ${what} hit no message, so it has tested nothing.`);
    const { hasAppCall } = session.log;
    if (hasAppCall) await session.observeFinalState();
    const histories = session.histories();
    if (!hasAppCall || histories.length === 0)
      problems.push(session.traces.size === 0 ? NO_CLUSTER : EMPTY_HISTORY);
    problems.unshift(...histories.flatMap((history) => problemOf(history) ?? []));
    if (problems.length > 0) throw new Error(problems.join('\n'));
    return { operations: histories.reduce((sum, { result }) => sum + (result?.operations ?? 0), 0) };
  }

  /** Another tab can show a write before its caller has the answer, so the app's first call may be about to succeed. */
  async #awaitFirstCall(): Promise<void> {
    const { log, deps } = this.session;
    const deadline = deps.now() + FIRST_CALL_MS;
    while (!log.hasAppCall && log.hasPendingAppCall && deps.now() < deadline) {
      await deps.sleep(POLL_MS);
      await this.session.flush();
    }
  }

  async trace(): Promise<string> {
    await this.session.flush();
    return this.session.mergedTrace();
  }

  protected add(handle: H, tab: S): void {
    this.handles.set(handle, tab);
    this.session.tabs.push(tab);
  }

  protected tabOf(handle: H): S {
    const tab = this.handles.get(handle);
    if (tab === undefined) throw new TypeError('Expected a tab of this test.');
    return tab;
  }

  #tabsOf(handles: readonly H[] | undefined): SessionTab[] {
    return handles === undefined ? this.session.openTabs : [handles].flat().map((each) => this.tabOf(each));
  }

  /** The other tabs that run a member of the tab's room. */
  async #fellowsOf(tab: SessionTab): Promise<SessionTab[]> {
    const { session } = this;
    const [own] = await session.statusesOf(tab);
    const others = session.openTabs.filter((other) => other !== tab && other.isSuspended?.() !== true);
    const statuses = await Promise.all(others.map((other) => session.statusesOf(other)));
    return others.filter((_, at) =>
      statuses[at]?.some(({ cluster, guest }) => cluster === own?.cluster && guest === null),
    );
  }

  /** Waits until each tab has an open cluster for which the condition holds. */
  async #untilAll(
    failure: string,
    tabs: readonly SessionTab[],
    holds: (status: OpeningStatus) => boolean,
  ): Promise<void> {
    await this.poll(failure, tabs, async () => {
      const statuses = await Promise.all(tabs.map((tab) => this.session.statusesOf(tab)));
      return statuses.every((ofTab) => ofTab.some(holds)) || undefined;
    });
  }

  #namesOf(handles: H | readonly H[]): string[] {
    return this.#tabsOf([handles].flat() as H[]).map(({ name }) => name);
  }

  #openNames(): string[] {
    return this.session.openTabs.map(({ name }) => name);
  }

  async #rule(
    kind: FaultKind,
    filter: T.MessageFilter<H> = {},
    delayMs?: readonly [number, number],
  ): Promise<T.Fault> {
    checkOptions(kind, filter, ['from', 'to', 'messages', 'probability']);
    const { from, to, ...rest } = filter;
    const ends = { ...(from && { from: this.#namesOf(from) }), ...(to && { to: this.#namesOf(to) }) };
    // Reject an undefined or empty `from` or `to`, which would otherwise select all tabs by mistake.
    for (const end of ['from', 'to'] as const)
      if (end in filter && !ends[end]?.length)
        throw new TypeError(`${kind}: ${end}: expected at least one tab`);
    const rule = { kind, ...rest, ...ends, ...(delayMs !== undefined && { delayMs }) };
    return this.#inject(`${kind}(${JSON.stringify({ ...ends, ...rest })})`, [rule as Omit<FaultRule, 'id'>]);
  }

  #inject(what: string, rules: readonly Omit<FaultRule, 'id'>[]): Promise<T.Fault> {
    return this.#start(this.session.book.add(what, rules));
  }

  async #start(fault: BookedFault): Promise<T.Fault> {
    const { session } = this;
    this.#faults.push(fault);
    await session.publish();
    return {
      heal: async () => {
        session.book.remove(fault.ids);
        await session.publish();
      },
    };
  }

  /** Polls until `find` returns a value. On timeout, throws an error that includes each tab's status. */
  protected async poll<R>(
    failure: string,
    tabs: readonly SessionTab[],
    find: () => Promise<R | undefined>,
  ): Promise<R> {
    const { session } = this;
    const deadline = session.deps.now() + MAX_WAIT_MS;
    while (session.deps.now() < deadline) {
      const found = await find();
      if (found !== undefined) return found;
      await session.deps.sleep(POLL_MS);
    }
    const lines = tabs.map(async (tab) => {
      const statuses = await session.statusesOf(tab);
      const messages = statuses.map(({ message }) => message ?? 'It reports no trouble.');
      return `  ${tab.name}: ${messages.join(' ') || 'It has no open cluster.'}`;
    });
    throw new Error([`${failure} within ${MAX_WAIT_MS / 1000} s.`, ...(await Promise.all(lines))].join('\n'));
  }
}

const EMPTY_HISTORY =
  'The history is empty: no write, action, linearizable read or lock request has succeeded, so there is nothing to check.';
const NO_CLUSTER =
  'The history is empty: no tab has opened a cluster. The app must use the same release of tabraft as the test.';

/**
 * Whether a tab is ready, reaches its peers and sees the expected number of voters. That is one per keeper, or per
 * browser if there is no keeper, capped at `maxVoters` and rounded down to an odd number.
 */
function isFormed(own: OpeningStatus, all: readonly (OpeningStatus & { browser: object })[]): boolean {
  if (own.guest !== null) return own.isReady;
  const peers = all.filter(({ cluster }) => cluster === own.cluster);
  const keepers = peers.filter(({ isKeeper }) => isKeeper);
  if (keepers.length > 0 && !own.onlyKeepersVote) return false;
  const eligible = own.onlyKeepersVote ? keepers : peers;
  const most = Math.min(own.maxVoters, new Set(eligible.map(({ browser }) => browser)).size);
  const hearsAll = peers.every(({ member }) => member !== null && !own.unreachable.includes(member));
  return own.isReady && hearsAll && own.voters >= most - ((most + 1) % 2);
}

function isBetween<H>(given: unknown): given is T.Between<H> {
  return typeof given === 'object' && given !== null && 'between' in given;
}

export function checkOptions(call: string, options: unknown, names: readonly string[]): void {
  const problem = checkNames(options, names, 'option');
  if (problem !== null) throw new TypeError(`${call}: ${problem}`);
}

export function countOf(name: string, value: unknown, least = 0): number {
  if (Number.isSafeInteger(value) && Number(value) >= least) return Number(value);
  throw new TypeError(`${name}: expected an integer of at least ${least}, received ${String(value)}`);
}
