import type { StageDetails } from '../model/view.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import { findNode } from '../../sim/steered/actor.ts';
import type { Act } from '../../sim/steered/script.ts';
import type { SteeredRun } from '../../sim/steered/steered-run.ts';

/**
 * One action in a story: a fault, a timeout, a client call, or a wait in virtual milliseconds. Cues never depend on
 * node state, so any difference between a story's two runs is caused by the disabled safety rule. The schedule is
 * fixed, because runs from random seeds are too noisy to teach from.
 */
type Cue = number | ((run: SteeredRun) => Promise<void>);

/** The duration of a disk write. All waits in the stories derive from this and the message delay of 100 ms. */
export const DISK_MS = 20;
/** The time from an election timeout until the candidate has won, but no follower has its no-op yet. */
export const VOTES_MS = 300;
/** The time from an election timeout until all followers know that the new leader's no-op is committed. */
export const ELECTION_MS = 700;
/** The time from a write until the leader has committed it, but no follower has learned of the commit. */
export const COMMIT_MS = 250;
/** The time from a call until the client has its response and the followers have learned of the commit. */
export const CALL_MS = 450;
/** Long enough for a node to receive a heartbeat, repair its log and finish its calls. */
export const REPAIR_MS = 1100;
/** Long enough to see a crash or a restart. */
export const GLANCE_MS = 150;
/** A duration longer than any story, for timeouts and disk writes that must never finish. */
const NEVER_MS = 60_000;

type Fault = Omit<FaultRule, 'id'>;

function act(what: Act): Cue {
  return (run) => run.perform(what);
}

export const timeOut = (name: string): Cue => act(['campaign', name]);
export const crash = (name: string): Cue => act(['crash', name]);
export const restart = (name: string): Cue => act(['restart', name]);
export const read = (at: string): Cue => act(['read', at, ['x'], NEVER_MS]);
export const localRead = (at: string): Cue => act(['local-read', at, ['x']]);

export function write(at: string, key: string, value: number, timeoutMs = NEVER_MS): Cue {
  return act(['write', at, [{ op: 'SET', key, val: String(value) }], timeoutMs]);
}

/** Replaces all faults of the network. Without arguments, it heals the network. */
export function network(...faults: (Fault | Fault[])[]): Cue {
  const rules = faults.flat().map((fault, place) => ({ ...fault, id: `story:${place}` }));
  return async (run) => {
    await run.perform(['clear-rules', run.actor.rules.map(({ id }) => id)]);
    await run.perform(['set-rules', rules]);
  };
}

/** Drops all messages between two groups. Each letter names a member, as in `cut('AB', 'C')`. */
export function cut(group: string, others: string): Fault[] {
  return [drop(group, others), drop(others, group)];
}

export function drop(from: string, to: string, ...messages: string[]): Fault {
  return { kind: 'drop', from: from.split(''), to: to.split(''), ...(messages.length > 0 && { messages }) };
}

/** Drops a member's in-flight messages, which would still be delivered if it only crashed. */
export function loseMessagesOf(name: string): Cue {
  return async (run) => {
    const sender = nodeOf(run, name).id;
    const flights = [...run.world.network.flights.values()].filter(({ message }) => message.from === sender);
    for (const { id } of flights) await run.perform(['drop', id]);
  };
}

/** Sets a member's disk speed. A write that starts on a slow disk does not finish during the story. */
export function disk(name: string, speed: 'slow' | 'normal'): Cue {
  return act(['slow-disk', name, speed === 'slow' ? NEVER_MS : 0]);
}

/** Requests one configuration change that demotes `from` and promotes `to`. Each letter is a member. */
export function moveVotes(at: string, from: string, to: string): Cue {
  return (run) => {
    const { process, driver } = nodeOf(run, at);
    const each = (names: string, kind: 'promote' | 'demote') =>
      names.split('').map((name) => ({ kind, id: nodeOf(run, name).id }));
    const changes = [...each(to, 'promote'), ...each(from, 'demote')];
    process.run(() => driver.request({ kind: 'change', changes }, NEVER_MS, () => undefined));
    return run.world.settle();
  };
}

function nodeOf({ world }: SteeredRun, name: string): NonNullable<ReturnType<typeof findNode>> {
  const node = findNode(world, name);
  if (node === undefined) throw new Error(`The story has no member ${name}.`);
  return node;
}

/**
 * A step's text. A story runs side by side with its rule on and off. `tell` applies to both sides, and each caption
 * describes one side at the end of the step.
 */
export interface StoryWords {
  readonly tell: string;
  /** The caption for the side with the rule on. */
  readonly on?: string;
  readonly off?: string;
}

export interface StoryCluster {
  readonly nodes: number;
  readonly learners?: number;
  /** Sends each entry in a separate append. */
  readonly hasSingleAppends?: true;
}

export interface StoryStep {
  readonly words: StoryWords;
  /** The step's actions. They run at the same virtual times with the rule on and with it off. */
  readonly cues: readonly Cue[];
  /** Where the step starts: in a new cluster, or after an earlier step. Defaults to the previous step. */
  readonly from?: StoryCluster | StoryStep;
}

interface FirstStep extends StoryStep {
  readonly from: StoryCluster;
  /** The details that any step talks about. The stage shows them throughout the story. */
  readonly shows?: StageDetails;
}

export type Story = readonly [FirstStep, ...StoryStep[]];
