import { describe, expect, test } from 'vitest';
import { SLOW_DISK_MS } from '../../../../src/lab/play/steer.ts';
import { SimulatedController } from '../../../../src/lab/simulated/controller.ts';
import { FIRST_SETUP } from '../../../../src/lab/simulated/player.ts';
import { SAFETY_RULES, type SafetyRule } from '../../../../src/lab/simulated/safety-rules.ts';
import type { Setup } from '../../../../src/sim/steered/script.ts';
import { nameOf } from '../../../../src/sim/world/world.ts';
import { runOf } from './support.ts';

const VIOLATED: Readonly<Record<SafetyRule['mutant'], string>> = {
  'vote-before-durable': 'a vote is durable',
  'forgets-vote': 'one vote a term',
  'leader-votes-again': 'one vote a term',
  'counts-vote-twice': 'election safety',
  'length-before-term': 'leader completeness',
  'keeps-tail': 'log matching',
  'ack-before-durable': 'acknowledged is durable',
  'own-write-not-awaited': 'committed is durable on a majority',
  'commit-older-term': 'commits its own term',
  'commit-index-assigned': 'monotonic commit index',
  'half-a-joint-quorum': 'committed is durable on a majority',
  'early-read-index': 'linearizability',
  'read-without-quorum': 'linearizability',
};

/** The virtual time that a user takes for a step while the run plays. At the default speed, that is 1 to 12 seconds. */
const PACES_MS = [250, 1100, 3000];
const COUNTS: Readonly<Record<string, number>> = { a: 1, another: 1, three: 3, five: 5, ten: 10 };

/** Performs a recipe's sentences with the calls that the page's controls make. */
class User {
  readonly controller = new SimulatedController('');
  #isPaused = false;
  #values = 0;

  readonly #steps: readonly (readonly [RegExp, (...words: string[]) => Promise<unknown>])[] = [
    [/^Set Nodes to (\d)$/, (nodes) => this.#start({ nodes: Number(nodes) })],
    [/^Set Client load to Raft$/, () => this.#start({ load: 'raft' })],
    [/^Wait for the first election$/, () => this.#until(() => this.#leader !== undefined)],
    [/^Wait for a new leader$/, () => this.#until(() => (this.#leader ?? 'A') !== 'A')],
    [/^Wait until (.) is the leader$/, (name) => this.#until(() => this.#leader === name)],
    [/^Wait until A steps down$/, () => this.#until(() => this.#leader !== 'A')],
    [
      /^Wait until A replaces C, after 30 seconds$/,
      () =>
        this.#until(() =>
          runOf(this.controller)
            .world.configuration()
            .members.every(({ id, kind }) => kind !== 'voter' || nameOf(id) !== 'C'),
        ),
    ],
    [/^Wait (\d) seconds?$/, (seconds) => this.#wait(1000 * Number(seconds))],
    [/^Skip to the next commit$/, () => this.controller.perform({ do: 'next', until: 'commit' })],
    [/^Make (.) the leader$/, (name) => this.#makeLeader(name)],
    [/^Pause the run$/, () => this.#setPaused(true)],
    [/^Press Run$/, () => this.#setPaused(false)],
    [/^(Crash|Pause|Resume|Wipe) (.)$/, (act, name) => this.#api.node[act.toLowerCase() as 'crash'](name)],
    [/^Force an election on (.)$/, (name) => this.#api.node.campaign(name)],
    [/^Force elections on A until its term is the highest$/, () => this.#outbid()],
    [/^Isolate (.)$/, (name) => this.#api.faults.preset('isolate', name)],
    [/^Heal (.)$/, (name) => this.#api.faults.clear([`isolate:${name}:out`, `isolate:${name}:in`])],
    [
      /^Under Faults, split (.) and (.) from the others$/,
      (...names) => this.#api.faults.preset('split', ...names),
    ],
    [/^Set the link between (.) and (.) to (Duplicate|Reorder)$/, (...words) => this.#setLink(...words)],
    [/^Slow down (.)’s disk$/, (name) => this.controller.player.act(['slow-disk', name, SLOW_DISK_MS])],
    [/^Remove (.)$/, (name) => this.#call('A', () => this.#api.raft.removeMember(name))],
    [/^Put (\w+) values? at (.)$/, (count, name) => this.#put(COUNTS[count] ?? 0, name)],
    [/^Get the value at (.)$/, (name) => this.#call(name, () => this.#api.raft.get('x'))],
  ];

  constructor(private readonly paceMs: number) {}

  /** Stops at the first violation, at which the page pauses. */
  async follow(recipe: string, mutant: string | null): Promise<void> {
    await this.#start({ mutant });
    for (const sentence of recipe.slice(0, -1).split('. ')) {
      await this.#wait(this.paceMs);
      if (this.controller.player.run.violation !== null) {
        expect(sentence, 'a step that would leave the violation behind').not.toBe('Press Run');
        return;
      }
      const [pattern, perform] = this.#steps.find(([one]) => one.test(sentence)) ?? [];
      if (pattern === undefined || perform === undefined) throw new Error(`Unknown step: ${sentence}`);
      await perform(...(pattern.exec(sentence)?.slice(1) ?? []));
    }
    await this.#wait(8000);
  }

  get #api() {
    return this.controller.api;
  }

  get #leader(): string | undefined {
    const leaders = runOf(this.controller)
      .world.members()
      .filter(({ isUp, raft }) => isUp && raft.role === 'leader');
    const [newest] = leaders.sort((one, other) => other.raft.term - one.raft.term);
    return newest && nameOf(newest.id);
  }

  async #start(change: Partial<Setup & { kind: 'free' }>): Promise<void> {
    const setup = { ...FIRST_SETUP, ...this.controller.player.timeline.setup, ...change } as Setup;
    await this.controller.perform({ do: 'start', setup });
    this.controller.player.speed = 1;
  }

  #setPaused(isPaused: boolean): Promise<unknown> {
    this.#isPaused = isPaused;
    return this.controller.perform({ do: isPaused ? 'pause' : 'play' });
  }

  async #makeLeader(name: string): Promise<void> {
    await this.#until(() => this.#leader !== undefined);
    await this.#wait(this.paceMs);
    if (this.#leader !== name) await this.#call('A', () => this.#api.raft.transferLeadership(name));
    await this.#until(() => this.#leader === name);
  }

  async #outbid(): Promise<void> {
    const [own, ...others] = runOf(this.controller).world.members();
    while (others.some(({ raft }) => raft.term >= (own?.raft.term ?? Infinity)))
      await this.#api.node.campaign('A');
  }

  async #setLink(one = '', other = '', fault = ''): Promise<void> {
    const kind = fault.toLowerCase() as 'duplicate';
    await this.#api.faults.set({ id: 'there', kind, from: one, to: other });
    await this.#api.faults.set({ id: 'back', kind, from: other, to: one });
  }

  async #put(count: number, name: string): Promise<void> {
    for (let left = count; left > 0; left -= 1)
      await this.#call(name, () => this.#api.raft.put('x', String((this.#values += 1))));
  }

  /** Sends a request, and waits for its response unless the run is paused. */
  async #call(seat: string, send: () => Promise<unknown>): Promise<void> {
    await this.controller.perform({ do: 'seat', name: seat });
    let isAnswered = false;
    void send().finally(() => (isAnswered = true));
    await new Promise(setImmediate);
    await this.#until(() => isAnswered);
  }

  #wait(ms: number): Promise<void> {
    const endMs = this.controller.player.ms + ms;
    return this.#until(() => this.controller.player.ms >= endMs);
  }

  async #until(holds: () => boolean): Promise<void> {
    const { player } = this.controller;
    const endMs = player.ms + 60_000;
    while (!holds() && !this.#isPaused && !player.isPaused) {
      if (player.ms > endMs) throw new Error('The recipe waits for something that does not happen.');
      await player.onFrame(50);
    }
  }
}

describe.for(SAFETY_RULES)('the recipe for $mutant', ({ mutant, recipe }) => {
  test.for(PACES_MS)('pauses at a violation, at %i ms a step', async (paceMs) => {
    const user = new User(paceMs);
    await user.follow(recipe, mutant);
    const { live, simulated } = user.controller.view;
    expect(live.marks?.invariant).toBe(VIOLATED[mutant]);
    expect(live.firstViolation).toMatchObject({ invariant: VIOLATED[mutant], at: live.marks?.at });
    expect(simulated).toMatchObject({ isPaused: true, notice: { level: 'error' } });
  });

  test.for(PACES_MS)('violates nothing with the rule on, at %i ms a step', async (paceMs) => {
    const user = new User(paceMs);
    await user.follow(`${recipe} Press Run.`, null);
    expect(user.controller.view.simulated).toMatchObject({ isPaused: false, notice: null });
  });
});
