import { ALGORITHM_IDS, hasLog } from './algorithms.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import type { Algorithm } from './api.ts';
import type { ClusterPort, MemberAction } from './cluster-port.ts';
import { endpointOf, type Endpoint } from './endpoint.ts';

/** The script could not stage or observe what it needs. This says nothing about the cluster's correctness. */
export class Inconclusive extends Error {}

/** The script's signal was aborted. */
export class Cancelled extends Error {}

export interface DriverDeps {
  readonly port: ClusterPort;
  readonly clock: Pick<Clock, 'now' | 'after'>;
  readonly signal: AbortSignal;
  /** Distinguishes the script's fault rules from the user's. */
  readonly rulePrefix: string;
  /** Tells the user what the script is waiting for. */
  readonly narrate?: (what: string) => void;
}

/** How long `until` waits. */
export const STEP_MS = 20_000;
/** The sum of the timeouts for deleting one key at each member. */
const DELETE_MS = 10_000;
const WAYS_BACK = { pause: 'resume', crash: 'restart' } as const;

/**
 * Drives a cluster for a lesson or a consistency test. It injects faults, waits for their effects, and remembers the
 * faults and keys that must be removed at the end. A subclass decides how the cluster's `State` is observed.
 */
export abstract class ScriptDriver<State> {
  /** The ids of the script's active rules. */
  protected rules: readonly string[] = [];
  /** The members that the script has paused or crashed, each with the action that brings it back. */
  protected readonly down = new Map<string, MemberAction>();
  readonly #keys = new Map(ALGORITHM_IDS.map((algorithm) => [algorithm, new Set<string>()]));

  constructor(private readonly driver: DriverDeps) {}

  /** Returns the current state. A read must have its own deadline, and must end when the signal is aborted. */
  protected abstract look(): State | Promise<State>;

  /** Resolves when the state may have changed. */
  protected abstract changed(): Promise<void>;

  /** The message for a wait that has timed out. */
  protected abstract describeTimeout(what: string): string;

  protected beforeFault(): void {
    this.checkCancelled();
  }

  get signal(): AbortSignal {
    return this.driver.signal;
  }

  get clock(): DriverDeps['clock'] {
    return this.driver.clock;
  }

  at(member: string): Endpoint {
    return endpointOf(this.driver.port, member);
  }

  checkCancelled(signal = this.signal): void {
    if (signal.aborted) throw new Cancelled('Cancelled.');
  }

  /** Waits until `find` returns something other than false, null or undefined. Cleanup passes its own `signal`. */
  async until<T>(
    what: string,
    find: (state: State) => T | false | null | undefined,
    signal = this.signal,
  ): Promise<T> {
    this.driver.narrate?.(what);
    const wait = new AbortController();
    const over = new Promise((resolve) => wait.signal.addEventListener('abort', resolve));
    const cancelTimer = this.clock.after(STEP_MS, () => wait.abort());
    signal.addEventListener('abort', () => wait.abort(), { signal: wait.signal });
    try {
      for (;;) {
        const state = await this.look();
        this.checkCancelled(signal);
        const found = find(state);
        if (found !== false && found !== null && found !== undefined) return found;
        if (wait.signal.aborted) throw new Inconclusive(this.describeTimeout(what));
        await Promise.race([this.changed(), over]);
      }
    } finally {
      cancelTimer();
      wait.abort();
    }
  }

  /** Sets the rules in all tabs. Returns their ids. */
  async setRules(rules: readonly FaultRule[]): Promise<string[]> {
    this.beforeFault();
    const own = rules.map((rule) => ({ ...rule, id: this.driver.rulePrefix + rule.id }));
    const ids = own.map(({ id }) => id);
    // Record the ids first, so that `heal` clears the rules even if setting them fails halfway.
    this.rules = [...new Set([...this.rules, ...ids])];
    await this.driver.port.setRules(own);
    return ids;
  }

  async clearRules(ids = this.rules): Promise<void> {
    // Forget the ids first, or the rules would seem to have been cleared by the user.
    this.rules = this.rules.filter((id) => !ids.includes(id));
    try {
      await this.driver.port.clearRules(ids);
    } catch (error) {
      this.rules = [...this.rules, ...ids];
      throw error;
    }
  }

  /** Pauses or crashes the member until `bringBack` or `heal`. A paused leader's timers stop, so it stays leader. */
  async takeDown(member: string, how: keyof typeof WAYS_BACK): Promise<void> {
    this.beforeFault();
    this.down.set(member, WAYS_BACK[how]);
    await this.driver.port.act(how, member);
  }

  async bringBack(member: string): Promise<void> {
    const action = this.down.get(member);
    this.down.delete(member);
    if (action !== undefined) await this.driver.port.act(action, member);
  }

  /** Makes the member start an election. */
  async campaign(member: string): Promise<void> {
    this.checkCancelled();
    await this.driver.port.act('campaign', member);
  }

  /** Heals all faults concurrently, because a closing page cannot wait. Resolves with any error messages. */
  async heal(): Promise<string[]> {
    const members = [...this.down.keys()];
    const all = await Promise.allSettled([this.clearRules(), ...members.map((one) => this.bringBack(one))]);
    return all.flatMap((one) => (one.status === 'rejected' ? [messageOf(one.reason)] : []));
  }

  /** Registers a key for `deleteKeys`, and returns it. */
  ownKey(algorithm: Algorithm, key: string): string {
    this.#keys.get(algorithm)?.add(key);
    return key;
  }

  /** Deletes the script's keys, moving on to the next member after a failure. Resolves with the keys that remain. */
  protected async deleteKeys(members: readonly string[]): Promise<string[]> {
    const timeoutMs = Math.ceil(DELETE_MS / members.length);
    for (const member of members)
      for (const [algorithm, keys] of this.#keys)
        for (const key of keys) {
          const endpoint = this.at(member);
          const deleting = hasLog(algorithm)
            ? endpoint[algorithm].transact([{ op: 'SET', key, val: null }], { timeoutMs })
            : endpoint[algorithm].put(key, null, { timeoutMs });
          if ((await deleting.catch(() => null))?.outcome !== 'ok') break;
          keys.delete(key);
        }
    return [...new Set([...this.#keys.values()].flatMap((keys) => [...keys]))];
  }
}
