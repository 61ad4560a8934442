import { isDeepStrictEqual } from 'node:util';
import type {
  Recording,
  RecordedMessage,
  RecordedMistake,
} from '../../../src/lab/counterexample/recording.ts';
import type { Protocol } from '../explore.ts';
import type { Replay } from '../search/counterexample.ts';
import { Violation, withNames, type Event, type Model, type StoringNode } from '../search/model.ts';
import { EndlessExchange, MAX_CHAIN } from '../search/transitions.ts';
import { AbdObserver } from './abd.ts';
import { condense } from './condense.ts';
import type { MessageEvent, Observer } from './observer.ts';
import { RaftObserver } from './raft.ts';

type Run = Pick<Replay, 'lines' | 'events'> & { readonly start: readonly StoringNode[] };

/** Runs a replay's steps once more, and records the members, messages and calls. `start` describes its first state. */
export function record(
  model: Model,
  protocol: Protocol,
  start: string,
  replay: Replay,
  violation: Violation,
  mistake: RecordedMistake | null,
): Recording {
  const run = replay.start === null ? failedSetup(model) : { ...replay, start: replay.start };
  const observer = (protocol === 'abd' ? new AbdObserver() : new RaftObserver()) as Observer;
  const members = run.start.flatMap((node) => observer.memberOf(node) ?? []);
  const faultsEnd = replay.start === null ? 0 : (replay.healsAfter ?? Infinity);
  const messages: RecordedMessage[] = [];
  let sent: { readonly event: MessageEvent; readonly message: RecordedMessage }[] = [];
  const steps = run.events.map((event, at) => {
    const step = at + 1;
    // When the faults end, the messages in flight are lost. Later ones arrive only once.
    if (at === faultsEnd) sent = sent.filter((each) => model.isReliable(each.event));
    const copies = sent.filter((each) => isDeepStrictEqual(each.event, event));
    const received = copies.find(({ message }) => message.receivedAt.length === 0) ?? copies.at(-1);
    received?.message.receivedAt.push(step);
    if (at >= faultsEnd) sent = sent.filter((each) => each !== received);
    const node = nodeOf(model, run.start, event);
    const { events, facts } = model.run(node, event);
    observer.onStep(step, node, event, facts);
    for (const each of events.filter((output) => output.kind === 'message')) {
      const route = { from: withNames(each.from), to: withNames(each.at) };
      const message = { ...route, ...observer.messageOf(node, each), sentAt: step, receivedAt: [] };
      sent.push({ event: each, message });
      messages.push(message);
    }
    return { text: run.lines[at] ?? '', member: observer.memberOf(node) };
  });
  const named = members
    .map(({ name }) => name)
    .filter((name) => violation.message.split(/\W/).includes(name));
  const isStuck = violation.invariant === 'liveness';
  const last = isStuck ? undefined : steps.at(-1)?.member?.name;
  const recording = {
    start,
    members,
    steps,
    messages,
    calls: observer.calls,
    mistake,
    violation: {
      invariant: violation.invariant,
      detail: violation.message,
      members: named.length > 0 || last === undefined ? named : [last],
      index: violation.about.index ?? null,
      term: violation.about.term ?? null,
    },
  };
  return isStuck ? condense(recording, run.events, Math.min(faultsEnd, steps.length)) : recording;
}

/** The steps of a setup that violates an invariant, up to that violation. */
function failedSetup(model: Model): Run {
  const createNodes = (): StoringNode[] => model.ids.map((id) => model.createNode(id));
  const nodes = createNodes();
  // Narrating an event also runs it, so it needs its own nodes.
  const narrated = createNodes();
  const history = structuredClone(model.emptyHistory);
  const events: Event[] = [];
  const lines: string[] = [];
  try {
    for (const first of model.setup) {
      const queue = [first];
      for (const event of queue) {
        const line = model.narrate(nodeOf(model, narrated, event), event);
        events.push(event);
        // The setup starts each node with a crash.
        lines.push(line.replace('crashes and restarts', 'starts'));
        const output = model.run(nodeOf(model, nodes, event), event);
        queue.push(...output.events);
        if (queue.length > MAX_CHAIN) throw new EndlessExchange();
        for (const fact of output.facts) model.record(history, fact);
        const disks = nodes.map(({ disk }) => disk);
        model.checkDisks(disks, history);
      }
    }
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
  }
  return { start: createNodes(), events, lines };
}

function nodeOf({ ids }: Model, nodes: readonly StoringNode[], { at }: Event): StoringNode {
  const node = nodes[ids.indexOf(at)];
  if (node === undefined) throw new Error(`The model has no node ${at}.`);
  return node;
}
