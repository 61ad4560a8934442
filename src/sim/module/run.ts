import { FaultPlan, type Link } from '../../harness/faults/plan.ts';
import { WORKLOADS, type WorkloadName } from '../../harness/workloads/all.ts';
import {
  PROGRESS_LIMIT_MS,
  type Finding,
  type Generator,
  type Operation,
} from '../../harness/workloads/workload.ts';
import { Dice } from './dice.ts';
import {
  ModuleWorld,
  type Act,
  type LoadedModule,
  type Platform,
  type Setup,
  type WorldEvent,
} from './world.ts';

/** What a first run without faults has shown about a module. */
export interface Traits {
  readonly workload: WorkloadName;
  readonly methods: readonly string[];
  readonly hasInvariant: boolean;
  /** How long its first write took. Faults last in proportion, so that a slow algorithm meets the same situations. */
  readonly paceMs: number;
}

export interface Subject {
  readonly module: LoadedModule;
  readonly traits: Traits;
  readonly platform: Platform;
}

export interface Step {
  readonly atMs: number;
  readonly act: Act;
}

/** A run's faults and calls. They end at `endMs`, and the workload's final calls follow. */
export interface Script {
  readonly setup: Setup;
  readonly steps: readonly Step[];
  readonly endMs: number;
}

export interface Run {
  readonly world: ModuleWorld;
  readonly script: Script;
  readonly finding: Finding | null;
}

const PACE_MS = { least: 500, most: 10_000 };
/** Steps and the end of the faults have instants of their own, so a replay orders them as the first run did. */
const STEP_OFFSET_MS = 0.5;
const END_OFFSET_MS = 0.75;
/** Starts the keys and values that the final calls write. */
export const FINAL_PREFIX = 'last-';

/** Returns the reason if the module cannot be tested. */
export async function traitsOf(
  module: LoadedModule,
  nodes: number | null,
  platform: Platform,
): Promise<Traits | string> {
  const world = new ModuleWorld(
    module,
    { seed: 0, nodes, latencyMs: 5, hasFaults: false, progressLimitMs: PACE_MS.most },
    platform,
  );
  await world.start();
  const instance = [...world.nodes.values()][0]?.instance;
  const started = await settle(world, instance?.starting, PROGRESS_LIMIT_MS);
  const endless = `The module’s start has not returned within ${PROGRESS_LIMIT_MS / 1000} simulated seconds. It must not await a background loop.`;
  if (typeof started !== 'object') return started ?? world.finding?.text ?? endless;
  const { workload, methods, operations } = started;
  const { hasInvariant } = world;
  if (hasInvariant && typeof operations['state'] !== 'function')
    return 'The module exports an invariant, so its start must return a function state as well.';
  const generate = WORKLOADS[workload].generator({ random: new Dice(0, 'calls').at(0), prefix: '', methods });
  await settle(world, world.clients.expectAnswers(generate, ['write'], ''));
  const paceMs = Math.min(Math.max(PACE_MS.least, Math.floor(world.clock.now())), PACE_MS.most);
  return { workload, methods, hasInvariant, paceMs };
}

/** Runs a seed, whose plan decides on faults and calls as the run unfolds. The result has them as a script. */
export async function runSeed(subject: Subject, setup: Setup): Promise<Run> {
  const { paceMs } = subject.traits;
  const world = new ModuleWorld(subject.module, setup, subject.platform);
  const { members, clock, clients, hopMs } = world;
  const steps: Step[] = [];
  const generate = generatorOf(subject, setup, '');
  const asStep = (step: (atMs: number) => void): void => {
    const atMs = Math.floor(clock.now());
    world.at(atMs + STEP_OFFSET_MS, () => step(atMs));
  };
  const plan = new FaultPlan(
    {
      members,
      clock,
      paceMs,
      hopMs,
      inject: (act) =>
        asStep((atMs) => {
          steps.push({ atMs, act });
          world.inject(act);
        }),
      call: (member, kind) =>
        new Promise((resolve) =>
          asStep((atMs) => {
            const call = generate(kind, clients.history);
            steps.push({ atMs, act: { kind: 'call', member, ...call } });
            void clients.call(member, call).then(({ outcome }) => resolve(outcome === 'ok'));
          }),
        ),
    },
    new Dice(setup.seed, 'plan').at(0),
    setup.hasFaults,
  );
  world.network.onSent = (from, type, isResponse) => plan.onSent(from, type, isResponse);
  const script = { setup, steps, endMs: plan.durationMs };
  world.at(script.endMs + END_OFFSET_MS, () => plan.stop());
  return complete(subject, world, script);
}

export function replay(
  subject: Subject,
  script: Script,
  observe?: (event: WorldEvent, atMs: number) => void,
): Promise<Run> {
  const world = new ModuleWorld(subject.module, script.setup, subject.platform, observe);
  scheduleSteps(world, script.steps);
  return complete(subject, world, script);
}

export function scheduleSteps(world: ModuleWorld, steps: readonly Step[]): void {
  for (const { atMs, act } of steps) world.at(atMs + STEP_OFFSET_MS, () => world.perform(act));
}

/** Ends the faults at `endMs`, and makes the final calls. Resolves with what these find to be lacking. */
export function scheduleEnd(subject: Subject, world: ModuleWorld, endMs: number): Promise<Finding | null> {
  return new Promise((resolve) => {
    world.at(endMs + END_OFFSET_MS, () => resolve(finalCalls(subject, world)));
  });
}

async function complete(subject: Subject, world: ModuleWorld, script: Script): Promise<Run> {
  const lack = scheduleEnd(subject, world, script.endMs);
  await world.start();
  const unmet = await settle(world, lack);
  // A wrong result says more than a lack of progress, which it may have caused.
  const history: readonly Operation[] = world.clients.history;
  const judged = world.finding ?? WORKLOADS[subject.traits.workload].check(history, subject.platform.onWork);
  return {
    world,
    script,
    finding: judged?.isUndecided === true ? (unmet ?? judged) : (judged ?? unmet ?? null),
  };
}

async function finalCalls(subject: Subject, world: ModuleWorld): Promise<Finding | null> {
  const { members, clients } = world;
  const workload = WORKLOADS[subject.traits.workload];
  const generate = generatorOf(subject, world.setup, FINAL_PREFIX);
  world.heal();
  if (workload.isAvailable && world.setup.hasFaults) {
    const links = members.flatMap((from) =>
      members.filter((to) => to !== from).map((to): Link => [from, to]),
    );
    world.inject({ kind: 'cut', links });
    const lack = await clients.expectAnswers(
      generate,
      ['write', 'read'],
      'while it was cut off from the others',
    );
    if (lack !== null) return lack;
    world.heal();
  }
  return clients.finish(workload, generate);
}

function generatorOf({ traits: { workload, methods } }: Subject, { seed }: Setup, prefix: string): Generator {
  return WORKLOADS[workload].generator({ random: new Dice(seed, `${prefix}calls`).at(0), prefix, methods });
}

/** Runs the world until the promise has settled. Undefined if the world has ended or reached `untilMs` first. */
async function settle<T>(
  world: ModuleWorld,
  work: Promise<T> | undefined,
  untilMs?: number,
): Promise<T | undefined> {
  let isSettled = false;
  const note = (): boolean => (isSettled = true);
  work?.then(note, note);
  await world.advance(() => isSettled, untilMs);
  return (isSettled as boolean) ? work : undefined;
}
